/**
 * A synchronous `SortedStore` on an asynchronous storage that several browser tabs share.
 *
 * IndexedDB is asynchronous, and a frozen tab that keeps a transaction open blocks all other tabs. So each tab reads
 * from its own view of the rows, and each commit is one record of a log, which is later compacted into segments. To
 * write, a tab acquires the lock, reads the records of the other tabs, makes a batch of changes in memory and appends
 * them as one record (DI1). The lock can be stolen from a frozen tab, so safety rests on the append, which fails if its
 * sequence number is taken (DI2). The changes are then rolled back and made again (DI5). Reads see all earlier changes
 * in key order (DS1), and a transaction is atomic (DS2). The ids refer to SPEC.md.
 */
import { AspenError } from "@aspenjs/runtime";
import type { RowRange, SortedRow, SortedStore } from "../../ports/sorted-store.ts";
import type { StoreListener, StoreSharing } from "../../ports/store-sharing.ts";
import { storageError } from "../storage-errors.ts";
import { prepareCheckpoint } from "./checkpoint.ts";
import { LOG_LIMITS, type LogLimits } from "./log-limits.ts";
import { LogRows } from "./log-rows.ts";
import type { LogStorage, Tabs } from "./log-storage.ts";

interface Waiting {
  /** Runs the work, and returns a function that settles the caller's promise once the changes are committed. */
  readonly run: () => () => void;
  readonly prepare?: (() => Promise<void>) | undefined;
  readonly reject: (error: unknown) => void;
  attempts: number;
}

export class LogStore implements SortedStore, StoreSharing {
  readonly sharing: StoreSharing = this;
  readonly #storage: LogStorage;
  readonly #tabs: Tabs;
  readonly #limits: LogLimits;
  readonly #rows: LogRows;
  readonly #waiting: Waiting[] = [];
  #listener: StoreListener | undefined;
  /** The one running task that commits this tab's changes and reads those of other tabs, one step at a time. */
  #working: Promise<void> | undefined;
  #checkpointing: Promise<void> | undefined;
  #isCheckpointDue = false;
  #isBehind = false;
  #holdsLock = false;
  #closing: Promise<void> | undefined;
  #fault: AspenError | undefined;
  #damage: AspenError | undefined;

  private constructor(storage: LogStorage, tabs: Tabs, limits: LogLimits) {
    this.#storage = storage;
    this.#tabs = tabs;
    this.#limits = limits;
    this.#rows = new LogRows(limits);
  }

  /** Opens the store, which then owns `storage` and `tabs`. It closes both if opening fails. */
  static async open(storage: LogStorage, tabs: Tabs, limits = LOG_LIMITS): Promise<LogStore> {
    const store = new LogStore(storage, tabs, limits);
    storage.onLoss((error) => store.#fail(error));
    try {
      await store.#catchUp();
    } catch (error) {
      await store.close();
      throw error;
    }
    tabs.onWrite(() => store.#fallBehind());
    // A log this long means that the tab that should have compacted it was closed too early.
    if (store.#rows.logBytes >= 2 * limits.logBytesTarget) store.#requestCheckpoint();
    return store;
  }

  get damage(): AspenError | undefined {
    return this.#damage;
  }

  get usedBytes(): number {
    return this.#rows.byteLength;
  }

  get holdsLock(): boolean {
    return this.#holdsLock;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return this.#read(() => this.#rows.get(key));
  }

  range(range: RowRange): readonly SortedRow[] {
    return this.#read(() => this.#rows.range(range));
  }

  put(key: Uint8Array, value: Uint8Array): void {
    this.#rows.change(key, value);
  }

  delete(key: Uint8Array): void {
    this.#rows.change(key, undefined);
  }

  /**
   * Runs `run`, and rolls its changes back if it throws. If it is called outside of `inTurn` and its changes cannot be
   * committed later, the whole store fails, because no caller is there to repeat them.
   */
  transaction<Result>(run: () => Result): Result {
    if (this.#fault !== undefined) throw this.#fault;
    const { uncommittedCount } = this.#rows;
    try {
      return run();
    } catch (error) {
      this.#rows.undo(uncommittedCount);
      throw error;
    }
  }

  /** Commits this tab's changes. Afterwards, the store also has all that other tabs had committed before the call. */
  flush(): Promise<void> {
    return this.inTurn(() => {});
  }

  follow(listener: StoreListener): void {
    this.#listener = listener;
  }

  preload(from: Uint8Array, to: Uint8Array): Promise<void> {
    return this.#rows.preload(from, to);
  }

  inTurn<Result>(work: () => Result, prepare?: () => Promise<void>): Promise<Result> {
    const refusal = this.#fault ?? (this.#closing && closedError());
    if (refusal !== undefined) return Promise.reject(refusal);
    const { promise, resolve, reject } = Promise.withResolvers<Result>();
    const run = (): (() => void) => {
      try {
        const result = work();
        return () => resolve(result);
      } catch (error) {
        return () => reject(error);
      }
    };
    this.#waiting.push({ run, prepare, reject, attempts: 0 });
    this.#working ??= this.#work();
    return promise;
  }

  /** Closes the store, after waiting for the queued changes and for a segment that is being written. */
  close(): Promise<void> {
    return (this.#closing ??= this.#close());
  }

  async #close(): Promise<void> {
    try {
      await this.#idle();
      // Changes that were made outside of `inTurn` may still be uncommitted, so commit them now.
      if (this.#rows.uncommittedCount > 0) await this.#update();
    } finally {
      await this.#idle();
      this.#fault ??= closedError();
      this.#rows.clear();
      this.#tabs.close();
      this.#storage.close();
    }
  }

  async #idle(): Promise<void> {
    while ((this.#working ?? this.#checkpointing) !== undefined) await (this.#working ?? this.#checkpointing);
  }

  #read<Result>(read: () => Result): Result {
    if (this.#fault !== undefined) throw this.#fault;
    try {
      return read();
    } catch (error) {
      if (AspenError.isCode(error, "corrupt")) this.#damage ??= error;
      throw error;
    }
  }

  #fallBehind(): void {
    if (this.#fault !== undefined || this.#closing !== undefined) return;
    this.#isBehind = true;
    this.#working ??= this.#work();
  }

  async #work(): Promise<void> {
    do {
      if (this.#waiting.length > 0) await this.#commitBatch();
      else await this.#catchUp().catch((error: unknown) => this.#noteFailure(error));
    } while (this.#fault === undefined && (this.#waiting.length > 0 || this.#isBehind));
    this.#working = undefined;
  }

  async #commitBatch(): Promise<void> {
    let releaseLock: (() => void) | undefined;
    let batch: readonly Waiting[] | undefined;
    try {
      await this.#waiting.find(({ prepare }) => prepare !== undefined)?.prepare?.();
      releaseLock = await this.#tabs.acquireLock();
      await this.#catchUp();
      batch = this.#waiting.splice(0, this.#limits.batchChangesMax);
      const outcomes = await this.#commit(batch);
      if (outcomes === undefined) this.#repeat(batch);
      else for (const settle of outcomes) settle();
    } catch (error) {
      const failure = this.#noteFailure(error);
      for (const { reject } of batch ?? this.#waiting.splice(0)) reject(failure);
    } finally {
      releaseLock?.();
    }
  }

  /**
   * Runs the queued work, and appends its changes to the log as one record.
   * @returns the functions that settle the callers' promises, or `undefined` if another tab has appended first and the
   * changes were rolled back
   */
  async #commit(batch: readonly Waiting[]): Promise<readonly (() => void)[] | undefined> {
    const rows = this.#rows;
    const hadChanges = rows.uncommittedCount > 0;
    this.#holdsLock = true;
    const outcomes = batch.map(({ run }) => run());
    this.#holdsLock = false;
    const changeCount = rows.uncommittedCount;
    if (changeCount === 0) return outcomes;
    const undo = (cause: AspenError): void => {
      if (hadChanges || rows.uncommittedCount > changeCount) this.#fail(cause);
      const keys = rows.undo(0);
      if (this.#fault !== undefined) throw this.#fault;
      this.#listener?.onUndo(keys);
    };
    try {
      if (await this.#append()) return outcomes;
    } catch (error) {
      undo(this.#noteFailure(error));
      throw error;
    }
    undo(overtakenError());
    return undefined;
  }

  async #append(): Promise<boolean> {
    const rows = this.#rows;
    const proposal = rows.propose();
    if (!(await this.#tabs.announce(() => this.#storage.append(proposal)))) return false;
    // The tab whose commit takes the log past a multiple of the target size compacts it. So tabs seldom do the same
    // work, and if this tab closes first, the next multiple brings another attempt.
    const multiple = (): number => Math.floor(rows.logBytes / this.#limits.logBytesTarget);
    const before = multiple();
    rows.noteCommitted(proposal);
    if (multiple() > before) this.#requestCheckpoint();
    return true;
  }

  #repeat(batch: readonly Waiting[]): void {
    for (const waiting of batch.toReversed()) {
      waiting.attempts += 1;
      if (waiting.attempts < this.#limits.commitAttemptsMax) this.#waiting.unshift(waiting);
      else {
        waiting.reject(new AspenError("timeout", "other tabs kept interrupting this change. Make it in smaller parts"));
      }
    }
  }

  async #catchUp(): Promise<void> {
    this.#isBehind = false;
    const rows = this.#rows;
    const update = await rows.fetchUpdate(this.#storage).catch((error: unknown) => {
      // Try again later: no further message may come, and the tab would show old rows until its next write.
      this.#tabs.remind();
      throw error;
    });
    const hasNews = update.last > rows.last;
    if (hasNews && rows.uncommittedCount > 0) this.#fail(overtakenError());
    if (this.#fault !== undefined) throw this.#fault;
    const changed = rows.applyUpdate(update);
    if (hasNews) this.#listener?.onChange(changed);
  }

  #requestCheckpoint(): void {
    this.#isCheckpointDue = true;
    this.#checkpointing ??= this.#checkpoint();
  }

  async #checkpoint(): Promise<void> {
    do {
      this.#isCheckpointDue = false;
      try {
        await this.#tabs.announce(await prepareCheckpoint(this.#storage, this.#rows.committed, this.#limits));
        await this.#update();
      } catch (error) {
        // A failed compaction loses nothing: the log still has every row, and it is compacted again when it has grown.
        const failure = storageError(error);
        if (failure.code === "corrupt") this.#damage ??= failure;
      }
    } while (this.#isCheckpointDue && this.#fault === undefined && this.#rows.logBytes >= this.#limits.logBytesTarget);
    this.#checkpointing = undefined;
  }

  /** Commits and catches up as `flush` does, but also works while the store is closing. */
  #update(): Promise<void> {
    if (this.#fault !== undefined) return Promise.resolve();
    return new Promise((resolve, reject) => {
      this.#waiting.push({ run: () => resolve, reject, attempts: 0 });
      this.#working ??= this.#work();
    });
  }

  /**
   * Converts an error, and fails the store for good unless the storage is only full or unavailable. A storage that is
   * damaged, deleted or of a newer format does not recover.
   */
  #noteFailure(error: unknown): AspenError {
    const failure = storageError(error);
    if (failure.code === "corrupt") this.#damage ??= failure;
    if (failure.code !== "disk_full" && failure.code !== "unavailable") this.#fail(failure);
    return this.#fault ?? failure;
  }

  #fail(error: AspenError): void {
    if (this.#fault !== undefined) return;
    this.#fault = error;
    for (const { reject } of this.#waiting.splice(0)) reject(error);
    this.#listener?.onFailure(error);
  }
}

function closedError(): AspenError {
  return new AspenError("shutting_down", "the document is closed");
}

function overtakenError(): AspenError {
  return new AspenError("conflict", "another tab has changed the document at the same time. Open it again");
}
