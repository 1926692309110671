/**
 * The key-value state machine on SQLite.
 *
 * `apply` changes the memory alone: the log has the entries durably. Flushes store the changes in SQLite, many entries
 * in one transaction, on a thread of their own, or save them in a file beside it until a merge stores many at once. Reads
 * see the changes in memory in front of the file. Everything else that reads the file (SQL, snapshots, checksums) merges
 * all changes first, and so does an orderly stop. After a crash, the node applies the entries behind the last flush again
 * from its log.
 *
 * A lock allows one machine per directory. Checkpoints, snapshots, checksums and verification take long, and run on a
 * maintenance thread. Each task has a connection of its own.
 *
 * Invariants
 * MQ1  Entries, sessions, leases, the history and the applied position of one flush change at once, in a transaction or in
 *      a file of changes. One `apply` changes all of it in memory or nothing.
 * MQ2  A crash or a power cut leaves the state as it was after some `apply`, and not before the last `flush`. The node
 *      applies the later entries of the log again. `flush` names no entry as durable that is not in the file, synced:
 *      the log is purged up to there.
 * MQ3  After the first fault the machine starts no write and answers nothing, unless MQ7 holds. Entries that no flush
 *      has stored are still in the log.
 * MQ4  A snapshot holds the state at one log position, and its meta names that position.
 * MQ5  A crash during the installation of a snapshot leaves the whole old state or the whole new one.
 * MQ6  The write-ahead file stays bounded, even if entries are applied without a pause.
 * MQ7  A damaged part of the file costs the calls that need it. When an entry of the log or a flush needs it, no more
 *      entries are applied, and the state stays as it was after the last batch.
 * MQ8  Memory holds at most three times the changes that start a flush or a merge: those of the one under way, and later
 *      ones. Beyond it `apply` waits.
 * MQ9  A merge changes the state file in several transactions. Before the first one, everything that it merges is durable
 *      in files of changes, and those stay until its last one is durable. Before the last one, no key is added or deleted.
 */
import { Buffer } from "node:buffer";
import {
  assert,
  AspenError,
  isSameLogId,
  SYSTEM_KEY_PREFIX,
  type AppliedState,
  type ApplyOutcome,
  type ChangePage,
  type CommandResult,
  type FlushOutcome,
  type KeyValueEntry,
  type KeyValueStateMachine,
  type LeaseId,
  type LeaseKeys,
  type LogEntry,
  type Logger,
  type Revision,
  type ScanPage,
  type ScanQuery,
  type SnapshotInstallOutcome,
  type SnapshotMeta,
  type SnapshotSink,
  type SnapshotSource,
  type SqlReader,
  type SqlReading,
  type SqlReadResult,
  type StorageFault,
  type StoredLease,
  type TakeSnapshotOutcome,
} from "@aspenjs/api";
import { decodeEntries } from "../decoded-entry.ts";
import { stateMachineLimits } from "../limits.ts";
import { snapshotOrderProblem } from "../snapshots/snapshot-meta.ts";
import { storageFaultError } from "../storage-fault-error.ts";
import { committedOf, type CommittedState } from "./committed-state.ts";
import type { DamageRecord } from "./damage-record.ts";
import type { FileLock } from "./file-lock.ts";
import { Flusher } from "./flushing/flusher.ts";
import { stageState, swapState } from "./snapshots/install-snapshot.ts";
import { InlineMaintenance } from "./maintenance/inline-maintenance.ts";
import type { Maintenance, MaintenanceTask } from "./maintenance/maintenance.ts";
import { SerialQueue } from "./serial-queue.ts";
import type { SnapshotDirectory } from "./snapshots/snapshot-directory.ts";
import { SnapshotFileSink } from "./snapshots/snapshot-file-sink.ts";
import { SnapshotFileSource } from "./snapshots/snapshot-file-source.ts";
import { MergeTime } from "./queries/merge-time.ts";
import type { SqlProcessPool } from "./queries/sql-process-pool.ts";
import { isDamagedPart } from "./sqlite-fault.ts";
import { storageFaultOf } from "./state-fault.ts";
import { StateDatabase } from "./database/state-database.ts";
import { BUG, CLOSED, type Done, type Faulted, type Phase } from "./machine-phase.ts";
import type { SqliteStateMachineParts } from "./sqlite-state-machine-parts.ts";

export class SqliteStateMachine implements KeyValueStateMachine {
  readonly #databasePath: string;
  readonly #lock: Pick<FileLock, "release">;
  readonly #snapshots: SnapshotDirectory;
  readonly #maintenance: Maintenance;
  readonly #writing: Maintenance;
  readonly #flusher: Flusher;
  readonly #sqlProcesses: SqlProcessPool | undefined;
  readonly #logger: Logger;
  /** Runs maintenance tasks and installations one after the other. */
  readonly #exclusive = new SerialQueue();
  readonly #receiving = new SerialQueue();
  readonly #damage: DamageRecord;
  #phase: Phase;
  #committed: CommittedState;
  /** An entry or a flush needs the damaged part (MQ7). */
  #isStuck = false;
  #sink: SnapshotFileSink | undefined;
  #lastQueryMs = Number.NEGATIVE_INFINITY;

  constructor(parts: SqliteStateMachineParts) {
    this.#databasePath = parts.databasePath;
    this.#lock = parts.lock;
    this.#snapshots = parts.snapshots;
    this.#maintenance = parts.maintenance;
    this.#writing = parts.writing;
    this.#sqlProcesses = parts.sqlProcesses;
    this.#logger = parts.logger;
    this.#damage = parts.damage;
    const small = new InlineMaintenance();
    this.#flusher = new Flusher({
      ...parts,
      bounds: parts.flushBounds,
      queries: parts.sqlProcesses,
      write: async (task, place) => {
        const outcome = await this.#maintain(task, place === "here" ? small : parts.writing);
        return outcome.kind === "done" ? outcome.result : undefined;
      },
      database: () => (this.#phase.kind === "open" ? this.#phase.database : undefined),
      afterMaintenance: (checkpoint) => this.#exclusive.run(checkpoint),
      onDamage: (fault) => {
        this.#isStuck = true;
        this.#noteDamage(fault);
      },
      onError: (error) => this.#fail(error),
      setTimer: parts.setTimer,
      pause: parts.pause,
    });
    this.#phase = { kind: "open", database: parts.database };
    this.#committed = committedOf(parts.database.state);
  }

  get appliedState(): AppliedState {
    const { lastApplied, membership } = this.#committed;
    return { lastApplied, membership };
  }

  get damage(): StorageFault | undefined {
    return this.#damage.fault;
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
    const processes = this.#sqlProcesses;
    return processes === undefined ? undefined : { read: (reading) => this.#query(processes, reading) };
  }

  get latestSnapshot(): SnapshotMeta | undefined {
    return this.#snapshots.latest?.meta;
  }

  async apply(entries: readonly LogEntry[]): Promise<ApplyOutcome<CommandResult>> {
    while (this.#flusher.room !== undefined) await this.#flusher.room;
    assert(this.#phase.kind !== "installing", "nothing is applied while a snapshot is installed");
    if (this.#phase.kind !== "open") return this.#refusal();
    if (entries.length === 0) return { kind: "applied", results: [] };
    if (this.damage !== undefined && (this.#isStuck || this.#damage.isTotal))
      return { kind: "damaged", fault: this.damage };
    const { database } = this.#phase;
    const decoded = decodeEntries(entries);
    if (decoded.kind === "fault") return this.#endWith(decoded.fault);
    try {
      const results = database.apply(entries, decoded.entries);
      this.#committed = committedOf(database.state);
      this.#flusher.noteApplied();
      return { kind: "applied", results };
    } catch (error) {
      return isDamagedPart(error) ? this.#stopApplying(database, error) : this.#fail(error);
    }
  }

  async flush(): Promise<FlushOutcome> {
    if (this.#phase.kind === "installing") return this.#exclusive.run(() => this.flush());
    await this.#flusher.flush();
    return this.sync();
  }

  get space(): KeyValueStateMachine["space"] {
    return this.#phase.kind === "open" ? this.#read((database) => database.space, true) : undefined;
  }

  reclaimSpace(): Promise<FlushOutcome> {
    return this.#readTable(async () => {
      try {
        await this.#flusher.exclusive(async () => {
          const isMoved = (await this.#flusher.moveWriteAhead())?.isComplete === true;
          if (isMoved && this.#phase.kind === "open") this.#phase.database.truncateWriteAhead();
        });
        const synced = await this.sync();
        if (synced.kind === "flushed") await this.#snapshots.dropOlderThan(synced.durable.index);
        return synced;
      } catch (error) {
        return this.#fail(error);
      }
    });
  }

  async sync(): Promise<FlushOutcome> {
    if (this.#phase.kind === "installing") return this.#exclusive.run(() => this.sync());
    if (this.#phase.kind !== "open") return this.#refusal();
    const { database } = this.#phase;
    const durable = database.storedThrough;
    try {
      await database.sync();
      return { kind: "flushed", durable };
    } catch (error) {
      return this.#fail(error);
    }
  }

  get(key: string): KeyValueEntry | undefined {
    return this.#read((database) => database.get(key), key.startsWith(SYSTEM_KEY_PREFIX));
  }

  scan(query: ScanQuery): ScanPage {
    return this.#read((database) => database.scan(query));
  }

  lease(leaseId: LeaseId): StoredLease | undefined {
    return this.#read(({ state }) => state.leases.status(leaseId));
  }

  leases(after: LeaseId, limit: number): readonly StoredLease[] {
    return this.#read(({ state }) => state.leases.page(after, limit));
  }

  leasesDueBy(logTimeMs: number, limit: number): readonly LeaseId[] {
    return this.#read(({ state }) => state.leases.dueBy(logTimeMs, limit));
  }

  leaseKeys(leaseId: LeaseId, limit: number): LeaseKeys {
    return this.#read((database) => database.leaseKeys(leaseId, limit));
  }

  changesFrom(revision: Revision, bytesMax: number): ChangePage {
    return this.#read(({ state }) => state.history.changesFrom(revision, bytesMax));
  }

  /** Damage that an earlier process has found may have been repaired since. Reads the whole state. */
  async verify(): Promise<void> {
    await this.#readTable(async () => {
      if (this.#phase.kind !== "open") return;
      const outcome = await this.#maintain({ kind: "checksum", databasePath: this.#databasePath });
      if (outcome.kind === "done" && !this.#damage.isTotal) this.#damage.clear();
    });
  }

  checksum(): Promise<string> {
    return this.#readTable(async () => {
      this.#assertOpen();
      const outcome = await this.#maintain({ kind: "checksum", databasePath: this.#databasePath });
      if (outcome.kind === "fault") throw storageFaultError(outcome.fault);
      return outcome.result;
    });
  }

  takeSnapshot(): Promise<TakeSnapshotOutcome> {
    return this.#readTable(async () => {
      if (this.#phase.kind !== "open") return this.#refusal();
      if (this.#damage.isTotal) return { kind: "fault", fault: this.damage ?? BUG };
      const { database } = this.#phase;
      const { latest } = this.#snapshots;
      if (latest?.isVerified === true && isSameLogId(latest.meta.lastIncluded, database.storedThrough)) {
        return { kind: "taken", meta: latest.meta };
      }
      const targetPath = this.#snapshots.takingPath;
      const copy = await this.#maintain({ kind: "copy", databasePath: this.#databasePath, targetPath });
      if (copy.kind === "fault") return copy;
      try {
        // The node may purge the log up to the snapshot: after a power cut the state must not be behind it.
        await database.sync();
        await this.#snapshots.promote(targetPath, copy.result);
        this.#logger.log("info", "a snapshot was taken", describe(copy.result));
        return { kind: "taken", meta: copy.result };
      } catch (error) {
        return this.#fail(error);
      }
    });
  }

  async openSnapshot(): Promise<SnapshotSource | undefined> {
    this.#assertOpen();
    if (this.#damage.isTotal) return undefined;
    if (this.#snapshots.latest?.isVerified === false) await this.#exclusive.run(() => this.#verifyLatest());
    for (;;) {
      const { latest } = this.#snapshots;
      if (latest === undefined) return undefined;
      try {
        return await SnapshotFileSource.open(latest);
      } catch (error) {
        // A newer snapshot may have replaced this one meanwhile. Any other error is a fault.
        if (latest === this.#snapshots.latest) throw storageFaultError(this.#fail(error).fault);
      }
    }
  }

  receiveSnapshot(meta: SnapshotMeta): Promise<SnapshotSink> {
    return this.#receiving.run(async () => {
      await this.#sink?.close();
      this.#assertOpen();
      try {
        const receivedBytes = await this.#snapshots.beginIncoming(meta);
        const sink = await SnapshotFileSink.open(meta, this.#snapshots.incomingPath, receivedBytes, {
          install: () => this.#exclusive.run(() => this.#install(meta)),
          discard: () => this.#snapshots.dropIncoming(),
          fault: () => (this.#phase.kind === "open" ? undefined : this.#refusal().fault),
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
    await this.#receiving.run(async () => this.#sink?.close());
    await this.#exclusive.run(async () => {
      await this.#flusher.finish();
      const phase = this.#phase;
      this.#phase = { kind: "closed" };
      await this.#sqlProcesses?.close();
      await this.#maintenance.close();
      await this.#writing.close();
      await this.#damage.close();
      if (phase.kind === "open" || phase.kind === "faulted") await phase.database?.close();
      this.#lock.release();
    });
  }

  async #install(meta: SnapshotMeta): Promise<SnapshotInstallOutcome> {
    const path = this.#snapshots.incomingPath;
    const early = this.#orderProblem(meta);
    if (early !== undefined) return this.#reject(early);
    const verified = await this.#maintain({ kind: "verify", path, meta });
    if (verified.kind === "fault") return verified;
    if (verified.result.problem !== undefined) return this.#reject(verified.result.problem);
    if (this.#phase.kind !== "open") return this.#refusal();
    try {
      await stageState(path, this.#databasePath, this.#phase.database.format);
      const problem = await this.#flusher.exclusive(() => this.#replaceState(meta));
      if (problem !== undefined) return await this.#reject(problem);
      if (this.#phase.kind !== "open") return this.#refusal();
      await this.#snapshots.dropIncoming();
      this.#logger.log("info", "a snapshot was installed", describe(meta));
      return { kind: "installed" };
    } catch (error) {
      return this.#fail(error);
    }
  }

  /** What no flush has stored is older than the snapshot, and ends with the old state. Returns why it must stay. */
  async #replaceState(meta: SnapshotMeta): Promise<string | undefined> {
    if ((await this.#flusher.moveWriteAhead()) === undefined) return undefined;
    const late = this.#orderProblem(meta);
    if (late !== undefined || this.#phase.kind !== "open") return late;
    // Before the swap: when a state is opened that is ahead of the log, its snapshot must explain why.
    await this.#snapshots.promote(this.#snapshots.incomingPath, meta);
    await this.#swap(this.#phase.database);
    return undefined;
  }

  async #swap(database: StateDatabase): Promise<void> {
    this.#phase = { kind: "installing" };
    const details = { outcome: "not_applied" };
    await this.#sqlProcesses?.suspend(new AspenError("unavailable", "a snapshot is being installed", { details }));
    database.emptyWriteAhead();
    await database.close();
    await swapState(this.#databasePath);
    const installed = await StateDatabase.open(this.#databasePath, database.options);
    this.#flusher.reset();
    this.#committed = committedOf(installed.state);
    this.#damage.clear();
    this.#isStuck = false;
    this.#phase = { kind: "open", database: installed };
    this.#sqlProcesses?.resume();
  }

  async #query(processes: SqlProcessPool, reading: SqlReading): Promise<SqlReadResult> {
    this.#assertOpen();
    // The views of a query do not compare checksums: it would return damaged values.
    if (this.damage !== undefined) throw storageFaultError(this.damage);
    const mergeTime = new MergeTime(reading.deadlineMs, () => this.#flusher.mergeLeftMs);
    const { sqlLingerMs } = stateMachineLimits;
    const isRepeated = performance.now() - this.#lastQueryMs < sqlLingerMs;
    this.#lastQueryMs = performance.now();
    // More queries will probably follow. Each would wait for a merge.
    const answer = this.#flusher.withWholeTable(
      () => processes.read({ ...reading, deadlineMs: mergeTime.end() }),
      isRepeated ? sqlLingerMs : 0,
    );
    const result = await Promise.race([answer, mergeTime.isOver]);
    this.#assertOpen();
    return result;
  }

  /** Runs a task that reads the whole file, one at a time. */
  #readTable<Result>(task: () => Promise<Result>): Promise<Result> {
    return this.#exclusive.run(() => this.#flusher.withWholeTable(task));
  }

  #orderProblem(meta: SnapshotMeta): string | undefined {
    return snapshotOrderProblem(meta, this.#committed.lastApplied);
  }

  async #reject(reason: string): Promise<SnapshotInstallOutcome> {
    this.#logger.log("warn", "a received snapshot was refused", { reason });
    await this.#snapshots.dropIncoming();
    return { kind: "rejected", reason };
  }

  /** Once per process: a snapshot that an earlier process has taken may have been damaged on disk. */
  async #verifyLatest(): Promise<void> {
    const { latest } = this.#snapshots;
    if (latest === undefined || latest.isVerified || this.#phase.kind !== "open") return;
    const outcome = await this.#maintain({ kind: "digest", path: latest.path });
    if (outcome.kind === "fault") throw storageFaultError(outcome.fault);
    if (Buffer.compare(outcome.result, latest.meta.digest) === 0) return this.#snapshots.markVerified();
    this.#logger.log("error", "the latest snapshot does not match its digest and was removed", describe(latest.meta));
    await this.#snapshots.dropLatest();
  }

  async #maintain<Kind extends MaintenanceTask["kind"]>(
    task: Extract<MaintenanceTask, { kind: Kind }>,
    maintenance: Maintenance = this.#maintenance,
  ): Promise<Done<Kind> | Faulted> {
    const outcome = await maintenance.run<Kind>(task);
    if (outcome.kind !== "fault") return outcome;
    // There is no room for the copy, which is gone. The state itself needs none.
    if (task.kind === "copy" && outcome.fault.code === "disk_full") return outcome;
    const isOnlyReading = task.kind === "copy" || task.kind === "checksum";
    return isOnlyReading && outcome.fault.code === "corrupt"
      ? this.#noteDamage(outcome.fault)
      : this.#endWith(outcome.fault);
  }

  #read<Result>(read: (database: StateDatabase) => Result, isNeededForRepair = false): Result {
    const database = this.#assertOpen();
    if (this.#damage.isTotal && !isNeededForRepair) throw storageFaultError(this.damage ?? BUG);
    try {
      return read(database);
    } catch (error) {
      const fault = storageFaultOf(error);
      throw storageFaultError((isDamagedPart(error) ? this.#noteDamage(fault) : this.#endWith(fault)).fault);
    }
  }

  /** (MQ7) */
  #noteDamage(fault: StorageFault): Faulted {
    this.#damage.note(fault);
    return { kind: "fault", fault };
  }

  /** (MQ7) */
  #stopApplying(database: StateDatabase, error: unknown): ApplyOutcome<CommandResult> {
    try {
      database.restore(this.#committed.lastApplied.index);
    } catch (loadError) {
      return this.#fail(loadError);
    }
    this.#isStuck = true;
    return { kind: "damaged", fault: this.#noteDamage(storageFaultOf(error)).fault };
  }

  #assertOpen(): StateDatabase {
    if (this.#phase.kind === "open") return this.#phase.database;
    if (this.#phase.kind === "installing") throw new AspenError("unavailable", "a snapshot is being installed");
    throw storageFaultError(this.#refusal().fault);
  }

  #refusal(): Faulted {
    return { kind: "fault", fault: this.#phase.kind === "faulted" ? this.#phase.fault : CLOSED };
  }

  /** MQ3. An error that is no fault of the disk is a bug: it stops the machine too, and is thrown again. */
  #fail(error: unknown): Faulted {
    this.#endWith(BUG);
    const fault = storageFaultOf(error);
    if (this.#phase.kind === "faulted" && this.#phase.fault === BUG) this.#phase = { ...this.#phase, fault };
    return this.#refusal();
  }

  #endWith(fault: StorageFault): Faulted {
    if (this.#phase.kind === "open") this.#phase = { kind: "faulted", fault, database: this.#phase.database };
    if (this.#phase.kind === "installing") this.#phase = { kind: "faulted", fault, database: undefined };
    return this.#refusal();
  }
}

function describe({ lastIncluded, byteLength }: SnapshotMeta): { index: number; term: number; byteLength: number } {
  return { index: lastIncluded.index, term: lastIncluded.term, byteLength };
}
