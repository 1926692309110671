import type { StorageFault } from "@aspenjs/api";
import type { StateDatabase } from "../database/state-database.ts";
import { Checkpointer, type CheckpointerParts } from "../maintenance/checkpointer.ts";
import type { WriteResult, WritingResults, WritingTask } from "../maintenance/writing-work.ts";
import { SerialQueue } from "../serial-queue.ts";
import { flushBatches, saveBatches, type ChangeFileFlush, type StateSave } from "./flush-batch.ts";
import type { Committed } from "./flush-transaction.ts";
import { MergeProgress } from "./merge-progress.ts";
import { areFilesTooLong, isMergeDue, isSavedAtOnce, isWorthShortening, type MergeBounds } from "./merge-bounds.ts";

/** A flush starts when so much was applied since the last one, or when the oldest of it was applied so long ago. */
export interface FlushBounds extends MergeBounds {
  /** Entries of the log. After a crash up to three times as many are applied again. */
  readonly flushAfterEntries: number;
  /** In memory, for changed keys, and for entries that no log has. It holds up to three times as many. */
  readonly flushAfterBytes: number;
  readonly flushAfterMs: number;
}

/** On another thread, or on this one: a small flush takes less time than starting another thread. */
export type WritingPlace = "beside" | "here";

/** `undefined` after a fault, which has stopped the machine. */
type Write = <Kind extends WritingTask["kind"]>(
  task: Extract<WritingTask, { kind: Kind }>,
  place: WritingPlace,
) => Promise<WritingResults[Kind] | undefined>;

export interface FlusherParts extends Pick<CheckpointerParts, "queries" | "logger" | "checkpointAfterBytes"> {
  readonly databasePath: string;
  readonly bounds: FlushBounds;
  readonly write: Write;
  /** `undefined` when the machine was stopped. */
  readonly database: () => StateDatabase | undefined;
  /** Runs a checkpoint when no long maintenance reads the file, which would keep the checkpoint from finishing. */
  readonly afterMaintenance: (checkpoint: () => Promise<void>) => Promise<void>;
  readonly onDamage: (fault: StorageFault) => void;
  readonly onError: (error: unknown) => void;
  /** Returns what cancels the timer. Without timers the other bounds alone start a flush. */
  readonly setTimer: ((delayMs: number, callback: () => void) => () => void) | undefined;
  /** Lets the event loop do what waits, in the middle of longer work. */
  readonly pause: (() => Promise<void>) | undefined;
}

/**
 * Of what starts a flush or a merge, this much is applied before `apply` waits for it. An earlier one may take long on a
 * busy processor.
 */
const HELD_SHARE_MAX = 1.5;
/**
 * A merge adds and deletes keys in its last transaction, during which nothing can be saved. With many times
 * `mergeAfterKeyChanges`, writes would have to wait for it.
 */
const KEY_CHANGES_HELD = 6;
/** After a flush, the cache takes over so many changed entries at a time, each in up to a microsecond. */
const ROWS_PER_TURN = 2_048;
const SMALL_ROWS_MAX = 64;
const SMALL_BYTES_MAX = 131_072;
/** Up to this size, closing moves the write-ahead file on the event loop. Beyond it the other thread is faster. */
const CLOSING_BYTES_MAX = 1_048_576;

/** A merge takes longer than a flush. The write-ahead file is moved between two of its parts when it has grown so long. */
const UNMOVED_BYTES_MAX = 134_217_728;

/**
 * Stores what was applied, in large transactions, while more is applied, and keeps the write-ahead file short.
 *
 * A flush brings changed entries into their table when there is time for it. Under load it saves them as they are in memory,
 * and they are merged into the table later (`merge-bounds.ts`).
 */
export class Flusher {
  readonly #parts: FlusherParts;
  readonly #checkpointer: Checkpointer;
  readonly #queue = new SerialQueue();
  /** A flush that has not begun. */
  #next: Promise<void> | undefined;
  /** Whether it must merge everything. */
  #isMergeNext = false;
  /** Whether a timer started it. */
  #isTimedNext = false;
  /** Tasks that read the table of entries, and need all of them there. */
  #readerCount = 0;
  /** Resolves when there is room. Nothing more may be applied before. */
  #start: PromiseWithResolvers<void> | undefined;
  /** Of the write-ahead file, which no checkpoint has moved yet. */
  #unmovedBytes = 0;
  #cancelTimer: (() => void) | undefined;
  /** The file cannot take what is in memory. */
  #isDamaged = false;
  readonly #progress = new MergeProgress();
  /** The machine closes, and leaves what is not merged to the next one. */
  #isMergingOver = false;

  constructor(parts: FlusherParts) {
    this.#parts = parts;
    this.#checkpointer = new Checkpointer({
      ...parts,
      checkpoint: () => this.#queue.run(() => this.moveWriteAhead()),
    });
  }

  /**
   * Nothing may be applied until it resolves: a flush is due for some time, and waits for an earlier one or for a
   * checkpoint. `undefined` when there is room.
   */
  get room(): Promise<void> | undefined {
    return this.#start?.promise;
  }

  noteApplied(): void {
    const share = this.#heldShare();
    if (share < 1) {
      this.#startTimer();
      return;
    }
    void this.flush();
    if (share >= HELD_SHARE_MAX) this.#start ??= Promise.withResolvers();
  }

  /** Resolves when the file has everything that was applied before the call, or when the machine was stopped. */
  flush(): Promise<void> {
    // One that has not begun stores everything too. More of them would delay the checkpoint that follows.
    this.#next ??= this.#queue.run(() => {
      const isMerging = this.#isMergeNext || (this.#isTimedNext && this.#hasLittle());
      this.#next = undefined;
      this.#isMergeNext = false;
      this.#isTimedNext = false;
      return this.#run(isMerging);
    });
    return this.#next;
  }

  #startTimer(): void {
    this.#cancelTimer ??= this.#parts.setTimer?.(this.#parts.bounds.flushAfterMs, () => {
      this.#isTimedNext = true;
      void this.flush();
    });
  }

  #hasLittle(): boolean {
    return this.#unstoredShare() < this.#parts.bounds.mergeBelowShare;
  }

  /**
   * Runs a task that reads the table of entries. It finds there what was applied before the call, and all entries of the
   * position that it reads.
   */
  async withWholeTable<Result>(task: () => Promise<Result>, lingerMs = 0): Promise<Result> {
    this.#readerCount += 1;
    const end = (): void => {
      this.#readerCount -= 1;
    };
    try {
      await this.#mergeAll();
      return await task();
    } finally {
      if (lingerMs === 0 || this.#parts.setTimer === undefined) end();
      else this.#parts.setTimer(lingerMs, end);
    }
  }

  /** About how long the merge under way still takes. `undefined` when that is not known. */
  get mergeLeftMs(): number | undefined {
    return this.#progress.leftMs;
  }

  /** Stores everything, and leaves little for the last connection to do. What cannot be merged in time stays saved. */
  async finish(): Promise<void> {
    const { bounds, logger, setTimer } = this.#parts;
    const keys = this.#parts.database()?.unmerged.rowCount ?? 0;
    if (keys > bounds.mergeAtCloseKeysMax) return this.#finishSaving(keys);
    if (keys >= bounds.mergeAfterKeyChanges) logger.log("info", "the newest changes reach the state file", { keys });
    const cancelTimer = setTimer?.(bounds.mergeAtCloseMsMax, () => {
      this.#isMergingOver = true;
    });
    await this.#mergeAll();
    cancelTimer?.();
    if (this.#unmovedBytes > CLOSING_BYTES_MAX) await this.moveWriteAhead();
  }

  /** Leaves the changes beside the state file, in one short file if that takes little time. */
  async #finishSaving(keys: number): Promise<void> {
    const { bounds, logger } = this.#parts;
    this.#isMergingOver = true;
    await this.flush();
    await this.#queue.run(async () => {
      const database = this.#parts.database();
      if (database === undefined || this.#isDamaged || database.isMerging) return;
      if (!isWorthShortening(database, bounds)) return;
      logger.log("info", "the newest changes are saved for the next start", { keys });
      await this.#save(database, database.startWholeSave());
    });
  }

  /** Only while there is no flush. `undefined` after a fault, and when the machine was stopped. */
  async moveWriteAhead(): Promise<WritingResults["checkpoint"] | undefined> {
    const { database, databasePath, write } = this.#parts;
    if (database() === undefined) return undefined;
    const result = await write({ kind: "checkpoint", databasePath }, "beside");
    // SQLite writes from the start of the write-ahead file again when no reader needs it.
    database()?.readAnew();
    if (result?.isComplete === true) this.#unmovedBytes = 0;
    return result;
  }

  /** Runs the task while there is no flush. */
  exclusive<Result>(task: () => Promise<Result>): Promise<Result> {
    return this.#queue.run(task);
  }

  /** Another state takes the place of the present one. */
  reset(): void {
    this.#restartBounds();
    this.#isDamaged = false;
    this.#unmovedBytes = 0;
  }

  /** What is saved during a merge needs another one, which is shorter. */
  async #mergeAll(): Promise<void> {
    do {
      this.#isMergeNext = true;
      await this.flush();
    } while (!this.#isDamaged && !this.#isMergingOver && this.#parts.database()?.unmerged.isSaved === true);
  }

  /** Of what starts a flush. */
  #unstoredShare(): number {
    const { flushAfterBytes, flushAfterEntries } = this.#parts.bounds;
    const { entryCount, byteLength } = this.#parts.database()?.unstored ?? { entryCount: 0, byteLength: 0 };
    return Math.max(entryCount / flushAfterEntries, byteLength / flushAfterBytes);
  }

  /** Of what starts a flush or a merge. */
  #heldShare(): number {
    const database = this.#parts.database();
    if (database === undefined) return 0;
    const { mergeAfterBytes, mergeAfterKeyChanges, mergeKeyChangesAfterBytes, flushAfterBytes } = this.#parts.bounds;
    const { byteLength, keyChangeCount } = database.unmerged;
    // What is being merged stays in memory too. With the share that may be held, both take the same at most.
    const bytesMax = database.isMerging ? Math.max(flushAfterBytes, mergeAfterBytes / HELD_SHARE_MAX) : mergeAfterBytes;
    const keyShare = keyChangeCount / (KEY_CHANGES_HELD * mergeAfterKeyChanges);
    const keyBytes = keyChangeCount < mergeAfterKeyChanges ? 0 : database.unstored.byteLength;
    return Math.max(this.#unstoredShare(), byteLength / bytesMax, keyShare, keyBytes / mergeKeyChangesAfterBytes);
  }

  #restartBounds(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    if (this.#heldShare() >= HELD_SHARE_MAX) return;
    this.#start?.resolve();
    this.#start = undefined;
  }

  async #run(mustMerge: boolean): Promise<void> {
    const database = this.#parts.database();
    if (database === undefined || this.#isDamaged) return this.#giveWay();
    const { unstored, unmerged } = database;
    const isMerging =
      !this.#isMergingOver && (mustMerge || this.#readerCount > 0 || isMergeDue(database, this.#parts.bounds));
    const hasWork = unstored.entryCount > 0 || (isMerging && unmerged.isSaved);
    try {
      if (!hasWork) this.#restartBounds();
      else if (database.format < 5 || (isMerging && !unmerged.isSaved)) await this.#flushDirectly(database);
      else if (isMerging) await this.#saveAndMerge(database);
      else await this.#saveAll(database);
      // Merges what was saved, if nothing more is applied.
      if (this.#parts.database()?.unmerged.isSaved === true) this.#startTimer();
    } catch (error) {
      this.#parts.onError(error);
    }
  }

  /** No flush will make room any more. Callers that wait for it are refused. */
  #giveWay(): void {
    this.#cancelTimer?.();
    this.#start?.resolve();
    this.#start = undefined;
  }

  async #flushDirectly(database: StateDatabase): Promise<void> {
    const { databasePath, write } = this.#parts;
    const { byteLength } = database.unstored;
    const flush = database.startFlush();
    this.#restartBounds();
    const place = placeOf(flush.rowCount, byteLength);
    let result: WriteResult | undefined;
    for (const [batch, isLast] of withLast(flushBatches(flush))) {
      result = await write({ kind: "write", databasePath, batch, isLast }, place);
      if (result?.kind !== "written") break;
    }
    if (result?.kind === "committed") await this.#endFlush(database, result);
    else if (result?.kind === "damaged") this.#abandon(database, result.fault);
  }

  async #saveAll(database: StateDatabase): Promise<void> {
    const { bounds } = this.#parts;
    const mustSaveAgain = !database.isMerging && !database.isSavingAgain && areFilesTooLong(database, bounds);
    if (mustSaveAgain && isSavedAtOnce(database, bounds)) {
      await this.#save(database, database.startWholeSave());
      return;
    }
    const save = database.startSave(bounds.savedAgainBytesMax);
    // Nothing may be applied between the two.
    const firstFile = mustSaveAgain ? database.startSavingAgain() : undefined;
    await this.#save(database, save, firstFile);
  }

  /** @param firstFile is also written @returns whether it was saved */
  async #save(database: StateDatabase, save: StateSave, firstFile?: ChangeFileFlush): Promise<boolean> {
    this.#restartBounds();
    for (const flush of firstFile === undefined ? [save] : [save, firstFile]) {
      if (!(await this.#write(database, flush))) return false;
    }
    await database.endSave(save);
    return this.#parts.database() === database;
  }

  /** @returns whether it was written, and the machine goes on */
  async #write(database: StateDatabase, save: ChangeFileFlush): Promise<boolean> {
    const { changeFile, through } = save;
    for (const [batch, isLast] of withLast(saveBatches(save))) {
      const task = { kind: "save", changeFile, batch, through: isLast ? through : undefined } as const;
      if ((await this.#parts.write(task, "beside")) === undefined) return false;
    }
    return this.#parts.database() === database;
  }

  async #saveAndMerge(database: StateDatabase): Promise<void> {
    const { databasePath, write } = this.#parts;
    const { mergeUpdatesMax: updatesMax } = this.#parts.bounds;
    // Nothing may be applied between the two.
    const save = database.startSave();
    const changes = database.startMerge();
    if (!(await this.#save(database, save))) return;
    // The first part of the merge may become durable alone.
    await database.sync();
    this.#progress.begin(changes.rowCount);
    for (const batch of flushBatches(changes)) await write({ kind: "addToMerge", databasePath, batch }, "beside");
    for (;;) {
      if (this.#parts.database() !== database) return;
      const task = { kind: "merge", databasePath, updatesMax, through: save.through.index } as const;
      const step = await write(task, "beside");
      this.#progress.note(step?.kind === "merging" ? step.leftCount : 0);
      if (step?.kind === "committed") return this.#endFlush(database, step);
      if (step?.kind === "damaged") return this.#abandon(database, step.fault);
      if (step === undefined) return;
      if (!(await this.#continueMerge(database, step.unmovedBytes))) return;
    }
  }

  /** Between two parts of a merge. */
  async #continueMerge(database: StateDatabase, unmovedBytes: number): Promise<boolean> {
    database.readAnew();
    this.#unmovedBytes = unmovedBytes;
    if (this.#isMergingOver) return false;
    if (unmovedBytes >= UNMOVED_BYTES_MAX) await this.moveWriteAhead();
    return this.#unstoredShare() < 1 || this.#save(database, database.startSave());
  }

  async #endFlush(database: StateDatabase, { rowIds, unmovedBytes }: Committed): Promise<void> {
    await this.#takeOver(database, rowIds);
    if (this.#parts.database() !== database) return;
    await database.endFlush();
    this.#noteStored(database, unmovedBytes);
  }

  #abandon(database: StateDatabase, fault: StorageFault): void {
    database.abandonFlush();
    this.#isDamaged = true;
    this.#giveWay();
    this.#parts.onDamage(fault);
  }

  async #takeOver(database: StateDatabase, rowIds: Float64Array): Promise<void> {
    let left = ROWS_PER_TURN;
    for (const rowCount of database.takeOver(rowIds)) {
      left -= rowCount;
      if (left > 0) continue;
      left = ROWS_PER_TURN;
      await this.#parts.pause?.();
    }
  }

  #noteStored(database: StateDatabase, unmovedBytes: number): void {
    this.#unmovedBytes = unmovedBytes;
    const { bounds, afterMaintenance, onError } = this.#parts;
    const isNextMergeDue = this.#parts.database() === database && isMergeDue(database, bounds);
    // Synced now, these pages do not lengthen the checkpoint, during which nothing is stored.
    if (isNextMergeDue && this.#checkpointer.mayPostpone(unmovedBytes)) database.sync().catch(onError);
    else if (this.#checkpointer.schedule(unmovedBytes)) void afterMaintenance(() => this.#checkpointer.run());
  }
}

/** Each with whether it is the last one. */
function* withLast<Item>(items: Iterator<Item>): Generator<readonly [item: Item, isLast: boolean]> {
  for (let item = items.next(); item.done !== true;) {
    const next = items.next();
    yield [item.value, next.done === true];
    item = next;
  }
}

function placeOf(rowCount: number, byteLength: number): WritingPlace {
  return rowCount <= SMALL_ROWS_MAX && byteLength <= SMALL_BYTES_MAX ? "here" : "beside";
}
