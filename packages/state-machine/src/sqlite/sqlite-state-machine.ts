/** The state machine on SQLite, with a memtable in front of the file. SPEC.md has its invariants, MQ1 to MQ10. */
import type {
  ChangePage,
  CommandResult,
  KeyDeadline,
  KeyValueEntry,
  KeyValueStateMachine,
  LeaseId,
  LeaseKeys,
  Revision,
  ScanPage,
  ScanQuery,
  SqlReader,
  StoredLease,
} from "@aspenjs/kv";
import { SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import { scanTable, type KeyBounds, type SavedLease } from "@aspenjs/kv-rules";
import {
  isSameLogId,
  type AppliedState,
  type ApplyOutcome,
  type FlushOutcome,
  type LogEntry,
  type SnapshotInstallOutcome,
  type SnapshotMeta,
  type SnapshotReader,
  type SnapshotSink,
  type SnapshotSource,
  type StorageFault,
  type TakeSnapshotOutcome,
} from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { assert, SerialQueue } from "@aspenjs/runtime/internal";
import { decodeEntries, type DecodedEntry } from "../decoded-entry.ts";
import { scanSystem } from "../scan-system.ts";
import { snapshotOrderProblem } from "../snapshots/snapshot-meta.ts";
import { storageFaultError } from "../storage-fault-error.ts";
import { swapState } from "./database/state-files.ts";
import { FileReaders } from "./file-readers.ts";
import { isExpensive } from "./flushing/flush-plan.ts";
import { Flusher } from "./flushing/flusher.ts";
import { isExpiry, LiveState } from "./flushing/live-state.ts";
import { BUG, committedOf, faultedPhase, liveIn, refusalIn } from "./machine-parts.ts";
import type { Committed, Faulted, MachineParts, Phase } from "./machine-parts.ts";
import { InlineMaintenance } from "./maintenance/inline-maintenance.ts";
import type { Maintenance, MaintenanceOutcome, MaintenanceTask } from "./maintenance/maintenance.ts";
import { RetryingMaintenance, reopenWithRetries } from "./maintenance/retrying-maintenance.ts";
import type { CachePart } from "./memtable/cache-layout.ts";
import type { CachingMachine } from "./memtable/share-cache.ts";
import { SharedCache } from "./memtable/shared-cache.ts";
import { checkIncoming, openLatest, rejectIncoming, verifyLatest, type CheckedMachine } from "./snapshot-checks.ts";
import { SnapshotFileSink } from "./snapshots/snapshot-file-sink.ts";
import { logFieldsOf } from "./snapshots/snapshot-meta-file.ts";
import { isDamagedPart } from "./sqlite-fault.ts";
import { storageFaultOf } from "./state-fault.ts";
import { prepareState } from "./prepare-state.ts";

export class SqliteStateMachine implements CachingMachine {
  readonly appliesBatches = true;
  readonly #parts: Omit<MachineParts, "live">;
  readonly #maintenance: Maintenance;
  readonly #flusher: Flusher;
  readonly #readers: FileReaders;
  /** Runs the work on snapshots one task after the other. */
  readonly #exclusive = new SerialQueue();
  readonly #receiving = new SerialQueue();
  readonly #checked: CheckedMachine = {
    isOpen: () => this.#phase.kind === "open",
    endWith: (fault) => this.#endWith(fault),
    fail: (error) => this.#fail(error),
  };
  readonly #verifyLatest = (): Promise<boolean> => verifyLatest(this.#parts, this.#checked, this.#maintenance);
  #phase: Phase;
  #committed: Committed;
  /** Whether an entry or a flush has needed a damaged part of the file. No more entries are applied then (MQ7). */
  #isStuck = false;
  #sink: SnapshotFileSink | undefined;
  #shared: SharedCache | undefined;

  constructor({ live, ...parts }: MachineParts) {
    this.#parts = parts;
    this.#maintenance = parts.newMaintenance();
    this.#phase = { kind: "open", live };
    this.#committed = committedOf(live.state);
    const inline = new RetryingMaintenance(new InlineMaintenance(), { ...parts, signal: parts.closing?.signal });
    this.#flusher = new Flusher({
      ...parts,
      write: async (task, isSmall) => {
        const outcome = await this.#maintain(task, isSmall ? inline : parts.writing);
        return outcome.kind === "done" ? outcome.result : undefined;
      },
      live: () => (this.#phase.kind === "open" ? this.#phase.live : undefined),
      onLongWal: (walBytes) => void this.#readers.makeWayForCheckpoint(walBytes, this.space?.usedBytes ?? 0),
      onDamage: (fault) => {
        this.#isStuck = true;
        this.#noteDamage(fault);
      },
      onError: (error) => this.#fail(error),
    });
    const assertUsable = (): LiveState => {
      const usable = liveIn(this.#phase);
      if (this.#blocked !== undefined) throw storageFaultError(this.#blocked);
      return usable;
    };
    const onDamage = (fault: StorageFault): void => parts.damage.note(fault);
    this.#readers = new FileReaders({ ...parts, flusher: this.#flusher, assertUsable, onDamage }, this.revision === 0);
  }

  get appliedState(): AppliedState {
    return { lastApplied: this.#committed.lastApplied, membership: this.#committed.membership };
  }

  get damage(): KeyValueStateMachine["damage"] {
    return this.#parts.damage.fault;
  }

  get fault(): StorageFault | undefined {
    return this.#phase.kind === "faulted" ? this.#phase.fault : undefined;
  }

  get revision(): Revision {
    return this.#committed.revision;
  }

  get logTimeMs(): number {
    return this.#committed.logTimeMs;
  }

  get firstRevision(): Revision {
    return this.#committed.firstRevision;
  }

  get sql(): SqlReader | undefined {
    const processes = this.#parts.sqlProcesses;
    if (processes === undefined) return undefined;
    const read: SqlReader["read"] = async (reading) => {
      liveIn(this.#phase);
      if (this.damage !== undefined) throw storageFaultError(this.damage);
      const result = await this.#readers.query(processes, reading);
      liveIn(this.#phase);
      return result;
    };
    return { read };
  }

  get space(): KeyValueStateMachine["space"] {
    return this.#phase.kind === "open" ? this.#phase.live.space : undefined;
  }

  /** The damage that keeps entries from being applied. */
  get #blocked(): StorageFault | undefined {
    return this.#isStuck || this.#parts.damage.isTotal ? this.damage : undefined;
  }

  get latestSnapshot(): SnapshotMeta | undefined {
    return this.#parts.snapshots.latest?.meta;
  }

  async apply(entries: readonly LogEntry[]): Promise<ApplyOutcome<CommandResult>> {
    while (this.#flusher.room !== undefined) await this.#flusher.room;
    assert(this.#phase.kind !== "installing", "nothing is applied while a snapshot is installed");
    if (this.#phase.kind !== "open") return refusalIn(this.#phase);
    if (entries.length === 0) return { kind: "applied", results: [] };
    if (this.#blocked !== undefined) return { kind: "damaged", fault: this.#blocked };
    const { live } = this.#phase;
    const decoded = decodeEntries(entries, true);
    if (decoded.kind === "fault") return this.#endWith(decoded.fault);
    // Block the shared cache's reader for the whole batch, so that it never sees half of one (MSC2).
    this.#shared?.beginChange();
    try {
      const results = live.apply(entries, decoded.entries);
      this.#committed = committedOf(live.state);
      this.#flusher.noteApplied();
      return { kind: "applied", results };
    } catch (error) {
      return isDamagedPart(error) ? this.#stopApplying(live, decoded.entries, error) : this.#fail(error);
    } finally {
      this.#tellReaders();
      this.#shared?.endChange();
    }
  }

  shareCache(send: (part: CachePart) => void): SharedCache {
    const { cache } = liveIn(this.#phase);
    this.#shared = new SharedCache(cache.pieceBytes, send);
    cache.moveTo(this.#shared);
    this.#parts.damage.onChange = () => this.#tellReaders();
    this.#tellReaders();
    return this.#shared;
  }

  async flush(): Promise<FlushOutcome> {
    if (this.#phase.kind === "installing") return this.#exclusive.run(() => this.flush());
    await this.#flusher.flush();
    return this.sync();
  }

  async sync(): Promise<FlushOutcome> {
    if (this.#phase.kind === "installing") return this.#exclusive.run(() => this.sync());
    if (this.#phase.kind !== "open") return refusalIn(this.#phase);
    const { live } = this.#phase;
    // The position is read before the sync, because a flush that ends during the sync may not be durable (MQ2).
    const durable = live.storedThrough;
    try {
      await live.sync();
      return { kind: "flushed", durable, ...(isExpensive(live.backlog) ? { isFlushPostponed: true } : {}) };
    } catch (error) {
      return this.#fail(error);
    }
  }

  reclaimSpace(): Promise<FlushOutcome> {
    return this.#exclusive.run(async () => {
      try {
        await this.#flusher.flush();
        await this.#flusher.afterCheckpoint(async () => {});
        const synced = await this.sync();
        if (synced.kind === "flushed") await this.#parts.snapshots.dropOlderThan(synced.durable.index);
        return synced;
      } catch (error) {
        return this.#fail(error);
      }
    });
  }

  get(key: string): KeyValueEntry | undefined {
    // System keys are readable even in a damaged state, because the node needs them to admit the peer that repairs it.
    return this.#read((live) => live.get(key), key.startsWith(SYSTEM_KEY_PREFIX));
  }

  scan(query: ScanQuery): ScanPage {
    return this.#read(({ state, table }) => scanTable(state.keysIn(table, query.logTimeMs), query));
  }

  firstDeadlines(countMax: number, byMs: number): readonly KeyDeadline[] {
    return this.#read(({ table }) => table.firstDeadlines(countMax, byMs));
  }

  scanSystem(bounds: KeyBounds, limit: number): ScanPage {
    return this.#read(({ table }) => scanSystem(table, bounds, limit), true);
  }

  lease(leaseId: LeaseId): StoredLease | undefined {
    return this.#read(({ leases }) => leases.status(leaseId));
  }

  savedLease(leaseId: LeaseId): SavedLease | undefined {
    return this.#read(({ leases }) => leases.find(leaseId));
  }

  leases(after: LeaseId, limit: number): readonly StoredLease[] {
    return this.#read(({ state }) => state.leases.page(after, limit));
  }

  leasesDueBy(logTimeMs: number, limit: number): readonly LeaseId[] {
    return this.#read(({ state }) => state.leases.dueBy(logTimeMs, limit));
  }

  leaseKeys(leaseId: LeaseId, limit: number): LeaseKeys {
    return this.#read((live) => live.leaseKeys(leaseId, limit));
  }

  changesFrom(revision: Revision, bytesMax: number): ChangePage {
    return this.#read(({ state }) => state.history.changesFrom(revision, bytesMax));
  }

  /** Reads the whole state, and forgets damage that an earlier process has recorded if the state is intact now. */
  async verify(): Promise<void> {
    const [outcome] = await Promise.allSettled([this.checksum()]);
    if (outcome.status === "fulfilled" && this.#blocked === undefined) this.#parts.damage.clear();
  }

  markDamaged(message: string): void {
    this.#parts.damage.noteTotal(message);
  }

  checksum(): Promise<string> {
    return this.#readers.checksum();
  }

  takeSnapshot(): Promise<TakeSnapshotOutcome> {
    const { snapshots, databasePath, logger } = this.#parts;
    return this.#exclusive.run(async () => {
      await this.#flusher.flush();
      if (this.#phase.kind !== "open") return refusalIn(this.#phase);
      if (this.#blocked !== undefined) return { kind: "fault", fault: this.#blocked };
      const { live } = this.#phase;
      const { latest, takingPath: targetPath } = snapshots;
      const isCurrent = latest !== undefined && isSameLogId(latest.meta.lastIncluded, live.storedThrough);
      // Reuse a current snapshot only after verifying it: the caller may be asking because a follower has refused it.
      if (isCurrent && (await this.#verifyLatest())) return { kind: "taken", meta: latest.meta };
      const { historyBytes } = live.space;
      const copy = await this.#maintain({ kind: "copy", databasePath, targetPath, historyBytes });
      try {
        if (copy.kind === "fault") {
          // Remove the old snapshot, so that the next attempt may find enough room.
          if (copy.fault.code === "disk_full") await snapshots.dropOlderThan(live.storedThrough.index);
          return copy;
        }
        // Sync first. The node may purge the log up to the snapshot, so a power cut must not leave the state behind it.
        await live.sync();
        await snapshots.promote(targetPath, copy.result);
        logger.log("info", "a snapshot was taken", logFieldsOf(copy.result));
        return { kind: "taken", meta: copy.result };
      } catch (error) {
        return this.#fail(error);
      }
    });
  }

  openReader(): Promise<SnapshotReader> {
    return this.#readers.export().catch(async (error: unknown) => {
      if (!AspenError.isCode(error, "disk_full")) throw error;
      // The export may fit once the memtable is flushed, the WAL is emptied and an old snapshot is removed.
      await this.reclaimSpace();
      return this.#readers.export();
    });
  }

  async openSnapshot(): Promise<SnapshotSource | undefined> {
    liveIn(this.#phase);
    if (this.#parts.damage.isTotal) return undefined;
    return openLatest(this.#parts, {
      assertOpen: () => void liveIn(this.#phase),
      verify: () => this.#exclusive.run(this.#verifyLatest),
      fail: (error) => this.#fail(error),
    });
  }

  receiveSnapshot(meta: SnapshotMeta): Promise<SnapshotSink> {
    return this.#receiving.run(async () => {
      await this.#sink?.close();
      liveIn(this.#phase);
      try {
        const receivedBytes = await this.#parts.snapshots.beginIncoming(meta);
        const sink = await SnapshotFileSink.open(meta, this.#parts.snapshots.incomingPath, receivedBytes, {
          install: () => this.#exclusive.run(() => this.#install(meta)),
          discard: () => this.#parts.snapshots.dropIncoming(),
          fault: () => (this.#phase.kind === "open" ? undefined : refusalIn(this.#phase).fault),
          fail: (error) => this.#fail(error),
        });
        this.#sink = sink;
        return sink;
      } catch (error) {
        throw storageFaultError(this.#fail(error).fault);
      }
    });
  }

  async close(): Promise<void> {
    this.#parts.closing?.abort();
    await this.#receiving.run(async () => this.#sink?.close());
    await this.#exclusive.run(async () => {
      if (this.#phase.kind === "open") {
        await (this.#phase.live.isLeftToLog ? this.#flusher.settled() : this.#flusher.flush());
      }
      const phase = this.#phase;
      this.#enter({ kind: "closed" });
      await this.#readers.cancelPinned();
      await this.#flusher.settled();
      const { sqlProcesses, writing, damage, lock } = this.#parts;
      for (const part of [sqlProcesses, this.#maintenance, writing, damage]) await part?.close();
      if (phase.kind === "open" || phase.kind === "faulted") await phase.live?.close();
      lock.release();
    });
  }

  async #install(meta: SnapshotMeta): Promise<SnapshotInstallOutcome> {
    const { snapshots, databasePath, logger } = this.#parts;
    const path = snapshots.incomingPath;
    const early = snapshotOrderProblem(meta, this.#committed.lastApplied);
    if (early !== undefined) return rejectIncoming(this.#parts, early);
    if (this.#phase.kind !== "open") return refusalIn(this.#phase);
    const staging = this.#maintain({ kind: "stage", path, meta, databasePath });
    const refusal = await checkIncoming(this.#parts, this.#checked, meta, staging);
    if (refusal !== undefined) return refusal;
    try {
      const problem = await this.#flusher.afterCheckpoint(() => this.#replaceState(meta));
      if (problem !== undefined) return await rejectIncoming(this.#parts, problem);
      if (this.#phase.kind !== "open") return refusalIn(this.#phase);
      await snapshots.dropIncoming();
      logger.log("info", "a snapshot was installed", logFieldsOf(meta));
      return { kind: "installed" };
    } catch (error) {
      return this.#fail(error);
    }
  }

  /**
   * Replaces the state file by the snapshot's, atomically (MQ5). Unflushed changes are dropped, because they are older
   * than the snapshot. Returns the reason if the snapshot must be refused after all.
   */
  async #replaceState(meta: SnapshotMeta): Promise<string | undefined> {
    const { snapshots, databasePath, sqlProcesses, damage } = this.#parts;
    const late = snapshotOrderProblem(meta, this.#committed.lastApplied);
    if (late !== undefined || this.#phase.kind !== "open") return late;
    const { live } = this.#phase;
    // The snapshot is saved before the swap, because a start accepts a state ahead of the log only if a snapshot
    // explains it.
    await snapshots.promote(snapshots.incomingPath, meta);
    this.#enter({ kind: "installing" });
    await Promise.all([this.#readers.cancelPinned(), this.#flusher.reset()]);
    const details = { outcome: "not_applied" };
    await sqlProcesses?.suspend(new AspenError("unavailable", "a snapshot is being installed", { details }));
    live.emptyWal();
    await live.close();
    await swapState(databasePath);
    const reopen = async () => LiveState.open((await prepareState(databasePath, {})).database, live.options);
    const installed = await reopenWithRetries(databasePath, reopen, this.#parts);
    this.#committed = committedOf(installed.state);
    this.#readers.noteReplaced();
    damage.clear();
    this.#isStuck = false;
    if (this.#shared !== undefined) installed.cache.moveTo(this.#shared);
    this.#enter({ kind: "open", live: installed });
    sqlProcesses?.resume();
    return undefined;
  }

  async #maintain<Kind extends MaintenanceTask["kind"]>(
    task: Extract<MaintenanceTask, { kind: Kind }>,
    maintenance: Maintenance = this.#maintenance,
  ): Promise<MaintenanceOutcome<Kind>> {
    const outcome = await maintenance.run<Kind>(task);
    if (outcome.kind !== "fault") return outcome;
    // A snapshot's copy that does not fit on the disk was removed again. The state is unharmed, so the machine
    // continues.
    if ((task.kind === "copy" || task.kind === "stage") && outcome.fault.code === "disk_full") return outcome;
    const isDamage = task.kind === "copy" && outcome.fault.code === "corrupt";
    return isDamage ? this.#noteDamage(outcome.fault) : this.#endWith(outcome.fault);
  }

  #read<Result>(read: (live: LiveState) => Result, isNeededForRepair = false): Result {
    const live = liveIn(this.#phase);
    if (this.#parts.damage.isTotal && !isNeededForRepair) throw storageFaultError(this.damage ?? BUG);
    try {
      return read(live);
    } catch (error) {
      const fault = storageFaultOf(error);
      throw storageFaultError((isDamagedPart(error) ? this.#noteDamage(fault) : this.#endWith(fault)).fault);
    }
  }

  #noteDamage(fault: StorageFault): Faulted {
    this.#parts.damage.note(fault);
    return { kind: "fault", fault };
  }

  /** Handles a batch that needed a damaged part of the file: undoes the batch, and applies no more entries (MQ7). */
  #stopApplying(live: LiveState, entries: readonly DecodedEntry[], error: unknown): ApplyOutcome<CommandResult> {
    const { index } = live.state.lastApplied;
    try {
      live.restore(this.#committed.lastApplied.index);
    } catch (loadError) {
      return this.#fail(loadError);
    }
    this.#isStuck = true;
    const { fault } = this.#noteDamage(storageFaultOf(error));
    // An entry that expires keys is never reported as one that may be rejected, because no client can be told
    // and the leader would propose it again.
    if (entries.some((entry) => entry.index === index && isExpiry(entry))) return { kind: "damaged", fault };
    const prepare = (): Promise<void> => {
      this.#isStuck = false;
      return this.#parts.damage.makeFinal();
    };
    return { kind: "damaged", fault, refusable: { index, prepare } };
  }

  /** Stops the machine at its first fault (MQ3). An error that is no disk fault is a bug, and is thrown again. */
  #fail(error: unknown): Faulted {
    this.#endWith(BUG);
    const fault = storageFaultOf(error);
    if (this.#phase.kind === "faulted" && this.#phase.fault === BUG) this.#phase = { ...this.#phase, fault };
    return refusalIn(this.#phase);
  }

  #endWith(fault: StorageFault): Faulted {
    this.#enter(faultedPhase(this.#phase, fault));
    return refusalIn(this.#phase);
  }

  #enter(phase: Phase): void {
    this.#phase = phase;
    this.#tellReaders();
  }

  /**
   * Publishes the position to the shared cache's reader, or blocks it unless the state is open and undamaged (MSC3).
   */
  #tellReaders(): void {
    this.#shared?.setPosition(this.#phase.kind === "open" && this.damage === undefined ? this.#committed : undefined);
  }
}
