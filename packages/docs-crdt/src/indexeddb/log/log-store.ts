/**
 * A synchronous `SortedStore` on an asynchronous storage that several tabs share. Each commit is one record of a log. A tab
 * takes a turn, reads the records of the others, makes its changes and appends them. Keeps the invariants DS1, DS2, DI1,
 * DI2 and DI5 of SPEC.md.
 */
import { AspenError } from "@aspenjs/api";
import type { RowRange, SortedRow, SortedStore } from "../../ports/sorted-store.ts";
import type { StoreFollower, StoreSharing } from "../../ports/store-sharing.ts";
import { storageError } from "../storage-errors.ts";
import { prepareCheckpoint } from "./checkpoint.ts";
import { LOG_LIMITS, type LogLimits } from "./log-limits.ts";
import { LogRows } from "./log-rows.ts";
import type { LogStorage, Tabs } from "./log-storage.ts";

interface Waiting {
  /** Runs the work. @returns a function that gives the caller its outcome */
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
  #follower: StoreFollower | undefined;
  /** Turns and updates follow each other in this one task. */
  #working: Promise<void> | undefined;
  #checkpointing: Promise<void> | undefined;
  #isCheckpointDue = false;
  #isBehind = false;
  #isInTurn = false;
  #closing: Promise<void> | undefined;
  #fault: AspenError | undefined;
  #damage: AspenError | undefined;

  private constructor(storage: LogStorage, tabs: Tabs, limits: LogLimits) {
    this.#storage = storage;
    this.#tabs = tabs;
    this.#limits = limits;
    this.#rows = new LogRows(limits);
  }

  /** Takes over the storage and the tabs, and closes both if it fails. */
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
    // The tab that should have made a segment was closed too early.
    if (store.#rows.logBytes >= 2 * limits.logBytesTarget) store.#requestCheckpoint();
    return store;
  }

  get damage(): AspenError | undefined {
    return this.#damage;
  }

  get usedBytes(): number {
    return this.#rows.byteLength;
  }

  get isInTurn(): boolean {
    return this.#isInTurn;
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

  /** Outside of a turn, the store fails if the changes cannot be committed, since no caller can repeat them. */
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

  /** Afterwards, the store also has all that other tabs had committed before the call. */
  flush(): Promise<void> {
    return this.inTurn(() => {});
  }

  follow(follower: StoreFollower): void {
    this.#follower = follower;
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

  /** Waits for the turns that were asked for, and for a segment that is being written. */
  close(): Promise<void> {
    return (this.#closing ??= this.#close());
  }

  async #close(): Promise<void> {
    try {
      await this.#idle();
      // Only changes outside of a turn can be left.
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
      if (this.#waiting.length > 0) await this.#takeTurn();
      else await this.#catchUp().catch((error: unknown) => this.#noteFailure(error));
    } while (this.#fault === undefined && (this.#waiting.length > 0 || this.#isBehind));
    this.#working = undefined;
  }

  async #takeTurn(): Promise<void> {
    let endTurn: (() => void) | undefined;
    let turn: readonly Waiting[] | undefined;
    try {
      await this.#waiting.find(({ prepare }) => prepare !== undefined)?.prepare?.();
      endTurn = await this.#tabs.takeTurn();
      await this.#catchUp();
      turn = this.#waiting.splice(0, this.#limits.turnChangesMax);
      const outcomes = await this.#commit(turn);
      if (outcomes === undefined) this.#repeat(turn);
      else for (const settle of outcomes) settle();
    } catch (error) {
      const failure = this.#noteFailure(error);
      for (const { reject } of turn ?? this.#waiting.splice(0)) reject(failure);
    } finally {
      endTurn?.();
    }
  }

  /** @returns the outcomes of the works, or `undefined` if another tab has continued the log meanwhile */
  async #commit(turn: readonly Waiting[]): Promise<readonly (() => void)[] | undefined> {
    const rows = this.#rows;
    const hadChanges = rows.uncommittedCount > 0;
    this.#isInTurn = true;
    const outcomes = turn.map(({ run }) => run());
    this.#isInTurn = false;
    const changeCount = rows.uncommittedCount;
    if (changeCount === 0) return outcomes;
    const undo = (cause: AspenError): void => {
      if (hadChanges || rows.uncommittedCount > changeCount) this.#fail(cause);
      const keys = rows.undo(0);
      if (this.#fault !== undefined) throw this.#fault;
      this.#follower?.onUndo(keys);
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
    // One commit passes each multiple of the size, so tabs seldom do the same work, and another follows if this one ends.
    const multiple = (): number => Math.floor(rows.logBytes / this.#limits.logBytesTarget);
    const before = multiple();
    rows.noteCommitted(proposal);
    if (multiple() > before) this.#requestCheckpoint();
    return true;
  }

  #repeat(turn: readonly Waiting[]): void {
    for (const waiting of turn.toReversed()) {
      waiting.attempts += 1;
      if (waiting.attempts < this.#limits.turnAttemptsMax) this.#waiting.unshift(waiting);
      else {
        waiting.reject(new AspenError("timeout", "other tabs kept interrupting this change. Make it in smaller parts"));
      }
    }
  }

  async #catchUp(): Promise<void> {
    this.#isBehind = false;
    const rows = this.#rows;
    const update = await rows.fetchUpdate(this.#storage).catch((error: unknown) => {
      // No other message may follow, and the tab would show old rows until its next write.
      this.#tabs.remind();
      throw error;
    });
    const hasNews = update.last > rows.last;
    if (hasNews && rows.uncommittedCount > 0) this.#fail(overtakenError());
    if (this.#fault !== undefined) throw this.#fault;
    const changed = rows.applyUpdate(update);
    if (hasNews) this.#follower?.onChange(changed);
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
        // The log still has every row, and the next multiple of its size brings another attempt.
        const failure = storageError(error);
        if (failure.code === "corrupt") this.#damage ??= failure;
      }
    } while (this.#isCheckpointDue && this.#fault === undefined && this.#rows.logBytes >= this.#limits.logBytesTarget);
    this.#checkpointing = undefined;
  }

  /** As `flush`, but also while the store closes. */
  #update(): Promise<void> {
    if (this.#fault !== undefined) return Promise.resolve();
    return new Promise((resolve, reject) => {
      this.#waiting.push({ run: () => resolve, reject, attempts: 0 });
      this.#working ??= this.#work();
    });
  }

  /** A full or busy storage may recover. One that is damaged, gone or of a newer format does not. */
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
    this.#follower?.onFailure(error);
  }
}

function closedError(): AspenError {
  return new AspenError("shutting_down", "the document is closed");
}

function overtakenError(): AspenError {
  return new AspenError("conflict", "another tab has changed the document at the same time. Open it again");
}
