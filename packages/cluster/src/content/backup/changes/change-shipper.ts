/**
 * Stores the committed changes of this node at the destination. BACKUPS.md has the design.
 *
 * Invariants
 * KAC1  A file begins at the committed cursor, or where a file of this node ends that descends from that cursor.
 * KAC2  The cursor names only a position up to which the destination has all changes, or the start of a new run.
 * KAC3  Every full backup holds a cursor with its own number, so the files that it needs have that number or a higher one.
 * KAC4  Until a restored cluster has a verified backup of its own, its changes also continue those of its origin.
 * KAC5  When the cluster reaches write level 7, a full backup is due at once. The backups before have no deadlines.
 */
import { backupOfName, isForeign, listSeries } from "@aspenjs/data-directory/internal";
import type { Revision } from "@aspenjs/kv";
import { WRITE_LEVELS, writeLevelIn } from "@aspenjs/kv/internal";
import {
  CHAIN_HASH_BYTES,
  CHANGE_CURSOR_KEY,
  changeCursorOf,
  encodeChangeCursor,
  type BackupLedger,
  type ChangeCursor,
  type RevisionTime,
} from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { assert, bytesToHex, SerialQueue, unlessAborted } from "@aspenjs/runtime/internal";
import type { Needs } from "../../../foundation/feature.ts";
import { asAspenError } from "../../../tasks/background-faults.ts";
import { ApplyTimes } from "./apply-times.ts";
import { ChangeTail, readRevisionOf } from "./change-tail.ts";
import { RestoredStart } from "./restored-start.ts";
import { skipStored, storeChanges, type ChangePlace, type StoreChangesDeps } from "./store-changes.ts";

export interface ChangeShipperDeps extends Needs<"raft" | "state" | "keyring" | "clock" | "logger">, StoreChangesDeps {
  /** Returns the ledger, if this cluster has begun a series of its own. */
  readonly ledger: () => BackupLedger | undefined;
  /** Whether an operator has asked for a full backup. */
  readonly isBackupRequested?: () => boolean;
  /** Returns the date on which a majority of the voters' clocks agree. Only the leader knows it. */
  readonly wallMs: () => number;
}

export class ChangeShipper {
  readonly #deps: ChangeShipperDeps;
  readonly #times: ApplyTimes;
  /** Files and cursors are written one at a time (KAC1). */
  readonly #writes = new SerialQueue();
  #tail: ChangeTail | undefined;
  /** The revision that has stored the cursor which `#tail` continues. */
  #cursorRevision: Revision | undefined;
  /** The series that are known not to belong to another secret. */
  readonly #checkedSeriesIds = new Set<string>();
  readonly #restored: RestoredStart;

  constructor(deps: ChangeShipperDeps) {
    this.#deps = deps;
    this.#times = new ApplyTimes(deps.state.machine, deps.clock);
    this.#restored = new RestoredStart(deps.state.machine);
  }

  /** Call it after entries were applied. @returns whether they have made a new revision */
  noteApplied(): boolean {
    return this.#times.note();
  }

  /** Whether the leader must make a full backup now, because no file of changes could follow the latest one, or on request. */
  get needsBackup(): boolean {
    if (this.#deps.isBackupRequested?.() === true) return true;
    const verified = backupOfName(this.#deps.ledger()?.verified?.name);
    const tail = this.refresh();
    if (tail === undefined) return verified !== undefined && !this.#isAsRestored;
    if (tail.hasDeadlines && tail.cursor.hasDeadlines !== true) return true;
    return tail.hasGap || tail.cursor.backupNumber !== verified?.number || tail.cursor.seriesId !== verified.seriesId;
  }

  /** Whether the destination has a full backup that files of changes can follow, or the cluster needs none yet. */
  get hasBase(): boolean {
    const verified = backupOfName(this.#deps.ledger()?.verified?.name);
    const tail = this.refresh();
    if (tail === undefined) return this.#isAsRestored;
    return !tail.hasGap && verified !== undefined && verified.number >= tail.cursor.baseNumber;
  }

  /** Whether the changes follow only a full backup of the cluster from which this one was restored. */
  get isOnOrigin(): boolean {
    const tail = this.refresh();
    return tail !== undefined && backupOfName(this.#deps.ledger()?.verified?.name)?.seriesId !== tail.cursor.seriesId;
  }

  /** Whether the leader has a file or a cursor to store. Call `read` first. */
  get hasWork(): boolean {
    const tail = this.refresh();
    if (tail === undefined || this.#cursorRevision === undefined) return false;
    return tail.pending.length > 0 || tail.storedRevision > readRevisionOf(tail.cursor, this.#cursorRevision);
  }

  /** When this node applied the oldest change that the destination is not known to have. */
  get unstoredSinceMs(): number | undefined {
    const tail = this.refresh();
    if (tail === undefined || tail.storedRevision >= this.#deps.state.machine.revision) return undefined;
    return this.#times.timeOf(tail.storedRevision + 1).wallMs;
  }

  /**
   * Follows the committed cursor, and returns the changes after it.
   * @returns `undefined` if the cluster's series has no cursor yet
   * @throws AspenError if the state cannot be read
   */
  refresh(): ChangeTail | undefined {
    const { machine } = this.#deps.state;
    const entry = machine.get(CHANGE_CURSOR_KEY);
    if (entry !== undefined && entry.modRevision !== this.#cursorRevision) {
      const cursor = changeCursorOf(entry);
      if (this.#tail?.stored.hash === cursor.hash) this.#tail.continueAt(cursor, entry.modRevision);
      else this.#tail = new ChangeTail(cursor, entry.modRevision, machine, (revision) => this.#timeOf(revision));
      this.#cursorRevision = entry.modRevision;
      this.#times.forgetBefore(cursor.readRevision);
    }
    if (!this.#isAsRestored) this.#continueOrigin();
    return this.#tail?.cursor.seriesId === this.#deps.ledger()?.seriesId ? this.#tail : undefined;
  }

  /** Reads the new changes into memory, as far as they fit. @throws AspenError if the state cannot be read */
  async read(): Promise<ChangeTail | undefined> {
    const { clock, state } = this.#deps;
    const { revision } = state.machine;
    for (;;) {
      const tail = this.refresh();
      if (tail?.readPage() !== true || (tail.pending.at(-1)?.revision ?? 0) >= revision) return tail;
      await new Promise<void>((resolve) => clock.defer(resolve));
    }
  }

  /**
   * Stores all changes that this node has applied by now, up to a gap. It needs no majority.
   * @throws AspenError as `storeChanges`
   */
  store(signal: AbortSignal): Promise<void> {
    return this.#writes.run(() => this.#store(signal));
  }

  /**
   * Stores one file, and commits the cursor, so that every node knows where the next file begins.
   * @param leading aborts only the commit, because a file is of use whoever leads
   * @throws AspenError as `storeChanges` and `RaftNode.propose`
   */
  advance(signal: AbortSignal, leading: AbortSignal): Promise<void> {
    return this.#writes.run(async () => {
      const tail = await this.read();
      if (tail === undefined) return;
      await storeChanges(tail, await this.#placesOf(tail, signal), this.#deps, signal);
      if (tail !== this.refresh()) return;
      await this.#commit({ ...tail.cursor, ...tail.stored, readRevision: tail.storedRevision }, leading);
    });
  }

  /**
   * Commits the cursor for the full backup that is taken next (KAC3). After a gap, it begins a new run of changes.
   * @throws AspenError as `RaftNode.propose`
   */
  async beginBackup(seriesId: string, backupNumber: number, signal: AbortSignal): Promise<void> {
    // The changes before a gap are all that a restore has if this backup is never complete.
    if (this.refresh()?.hasGap === true) await this.storeBeforeBackup(signal);
    return this.#writes.run(async () => {
      const { state, random } = this.#deps;
      // The first write of a restored cluster may come while this backup is under way.
      this.refresh();
      this.#continueOrigin();
      const tail = await this.read();
      const { revision } = state.machine;
      const run =
        tail === undefined || tail.hasGap
          ? {
              revision,
              hash: bytesToHex(random.bytes(CHAIN_HASH_BYTES)),
              readRevision: revision,
              baseNumber: backupNumber,
            }
          : { ...tail.stored, readRevision: tail.storedRevision, baseNumber: tail.cursor.baseNumber };
      const hasDeadlines = writeLevelIn(state.machine) >= WRITE_LEVELS.deadlines;
      await this.#commit({ ...run, seriesId, backupNumber, hasDeadlines }, signal);
    });
  }

  /**
   * Stores the changes that a full backup contains, before that backup is complete. A restore then sees a fork if a copy
   * of this volume has stored other changes. The backup goes on after a failure, because it may be what ends the problem.
   */
  async storeBeforeBackup(signal: AbortSignal): Promise<void> {
    await this.store(signal).catch((error: unknown) => {
      const fields = { reason: asAspenError(error).message };
      if (!signal.aborted) this.#deps.logger.log("warn", "the changes before a full backup cannot be stored", fields);
    });
  }

  /**
   * Keeps a node that was started with another secret, perhaps on a copy of a volume, from adding files to the series of
   * its disk (KAB5). It lists the destination once for each series.
   * @throws AspenError `conflict`; as the destination
   */
  async assertOwnSeries(seriesId: string, signal: AbortSignal): Promise<void> {
    if (this.#checkedSeriesIds.has(seriesId)) return;
    const { destination, keyring } = this.#deps;
    const series = (await listSeries(destination, signal, [])).find(({ id }) => id === seriesId);
    keyring.refresh();
    if (series !== undefined && isForeign(series, keyring.names)) {
      throw new AspenError("conflict", "the backups there belong to another secret, and this cluster has none yet");
    }
    this.#checkedSeriesIds.add(seriesId);
  }

  async #store(signal: AbortSignal): Promise<void> {
    const { revision } = this.#deps.state.machine;
    for (let tail = await this.read(); tail !== undefined; tail = await this.read()) {
      if (tail.pending.length === 0 || tail.storedRevision >= revision) return;
      const places = await this.#placesOf(tail, signal);
      await skipStored(tail, places, this.#deps.destination, signal);
      await storeChanges(tail, places, this.#deps, signal);
    }
  }

  /** Gives a restored cluster that has no cursor yet the one at which its origin ends (KAC4). */
  #continueOrigin(): void {
    const { state, ledger: readLedger } = this.#deps;
    const ledger = readLedger();
    if (ledger === undefined || this.#tail?.cursor.seriesId === ledger.seriesId) return;
    const cursor = this.#restored.cursor(ledger);
    if (cursor === undefined) return;
    this.#tail = new ChangeTail(cursor, 0, state.machine, (revision) => this.#timeOf(revision));
  }

  /** Returns the backups that the next file must follow: the latest one that was begun, and perhaps the origin (KAC4). */
  async #placesOf({ cursor }: ChangeTail, signal: AbortSignal): Promise<readonly ChangePlace[]> {
    const verified = backupOfName(this.#deps.ledger()?.verified?.name);
    const isOnOrigin =
      verified !== undefined && verified.seriesId !== cursor.seriesId && verified.number >= cursor.baseNumber;
    const places: ChangePlace[] = isOnOrigin ? [{ seriesId: verified.seriesId, backupNumber: verified.number }] : [];
    if (!isOnOrigin || cursor.backupNumber > verified.number) places.push(cursor);
    for (const { seriesId } of places) await this.assertOwnSeries(seriesId, signal);
    return places;
  }

  async #commit(cursor: ChangeCursor, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    const modRevision = this.#cursorRevision;
    const proposal = this.#deps.state.propose({
      kind: "compareAndSwap",
      key: CHANGE_CURSOR_KEY,
      value: encodeChangeCursor(cursor),
      expected: modRevision === undefined ? { kind: "absent" } : { kind: "modRevision", modRevision },
    });
    const outcome = await unlessAborted(proposal, signal);
    assert(outcome.kind === "written" && outcome.result.kind === "compare", "a compare-and-swap has its result");
    if (outcome.result.outcome !== "ok") {
      throw new AspenError("unavailable", "another leader has stored changes meanwhile");
    }
  }

  #timeOf(revision: Revision): RevisionTime {
    const { raft, clock, wallMs } = this.#deps;
    const time = this.#times.timeOf(revision);
    // The two clocks are read one after the other, so a difference of a few milliseconds is none.
    const offsetMs = raft.view.role === "leader" ? Math.round((wallMs() - clock.wallMs()) / 100) * 100 : 0;
    return { wallMs: Math.max(0, time.wallMs + offsetMs), logTimeMs: time.logTimeMs };
  }

  get #isAsRestored(): boolean {
    return this.#restored.isUnchanged(this.#deps.ledger());
  }
}
