import type { StorageFault } from "@aspenjs/ports";
import { expectDetachedBuffers, SerialQueue } from "@aspenjs/runtime/internal";
import type { BoundStatement } from "../database/statements.ts";
import type { WritingResults, WritingTask } from "../maintenance/writing-work.ts";
import { decideFlush, type GrowingLimits, type Waited } from "./flush-plan.ts";
import type { Frozen, LiveState } from "./live-state.ts";

export interface FlusherParts {
  readonly databasePath: string;
  readonly limits: GrowingLimits;
  readonly checkpointAfterBytes: number;
  /** Returns the free space of the disk. Without this function, no checkpoint is postponed. */
  readonly freeDiskBytes?: (() => Promise<number>) | undefined;
  /**
   * Runs a write or a checkpoint, on the calling thread if `isSmall` and otherwise on a worker thread. It resolves with
   * `undefined` after a fault, which has stopped the state machine.
   */
  readonly write: <Kind extends WritingTask["kind"]>(
    task: Extract<WritingTask, { kind: Kind }>,
    isSmall: boolean,
  ) => Promise<WritingResults[Kind] | undefined>;
  /** Returns the current state, or `undefined` if the state machine has stopped. */
  readonly live: () => LiveState | undefined;
  /** Called when a reader has kept a checkpoint from emptying the WAL. */
  readonly onLongWal: (walBytes: number) => void;
  readonly onDamage: (fault: StorageFault) => void;
  readonly onError: (error: unknown) => void;
  /** Sets a timer, and returns a function that cancels it. Without timers, no flush is started by age. */
  readonly setTimer: ((delayMs: number, callback: () => void) => () => void) | undefined;
}

/** Where the active memtable is on its way to the file. */
type FlushState =
  | { readonly kind: "empty" }
  | { readonly kind: "collecting"; readonly cancelTimer: (() => void) | undefined }
  /** The memtable's flush is queued behind an earlier flush or a checkpoint. */
  | { readonly kind: "due"; readonly begun: PromiseWithResolvers<void>; readonly ended: Promise<void> }
  /** The file is damaged, so the memtable cannot be flushed. */
  | { readonly kind: "stuck" };

/** A flush up to this size runs on the calling thread, because that takes less time than starting another thread. */
const SMALL_ROWS_MAX = 64;
const SMALL_BYTES_MAX = 131_072;
/**
 * The statements of a flush go to the worker thread in batches of about this size. Encoding one blocks the event loop.
 */
const BATCH_BYTES_MAX = 2_097_152;
const STATEMENT_BYTES = 512;
/**
 * A checkpoint is postponed only after a flush whose rows have `rowBytesMin` on average, until the WAL is `walFactor`
 * times as long as usual (MQ6), and while the disk has room for `diskFactor` such WALs.
 */
const POSTPONING = { rowBytesMin: 4_096, walFactor: 8, diskFactor: 16 };

/** Writes frozen memtables to the file, one transaction each, and runs checkpoints between them. */
export class Flusher {
  readonly #parts: FlusherParts;
  readonly #queue = new SerialQueue();
  /** A queue of the writes of frozen memtables, and of tasks that need the file as it is between two such writes. */
  readonly #steps: (() => Promise<void>)[] = [];
  #state: FlushState = { kind: "empty" };

  constructor(parts: FlusherParts) {
    this.#parts = parts;
    // A flush transfers buffers to another thread, which detaches them here.
    expectDetachedBuffers();
  }

  /**
   * A promise that `apply` must wait for while the active memtable is too large (MQ8), or `undefined` if it has room.
   */
  get room(): Promise<void> | undefined {
    return this.#state.kind === "due" && this.#decide() === "stall" ? this.#state.begun.promise : undefined;
  }

  noteApplied(): void {
    if (this.#decide() !== "wait") void this.flush();
    else if (this.#state.kind === "empty") this.#collect(0, 1);
  }

  /** Resolves when the file has everything that was applied before the call, or when it never will. */
  flush(): Promise<void> {
    const state = this.#state;
    if (state.kind === "stuck") return Promise.resolve();
    if (state.kind === "due") return state.ended;
    if (state.kind === "collecting") state.cancelTimer?.();
    const begun = Promise.withResolvers<void>();
    const ended = this.#queue.run(() => {
      if (this.#state.kind === "due") this.#state = { kind: "empty" };
      this.#freeze();
      begun.resolve();
      return this.#runSteps();
    });
    this.#state = { kind: "due", begun, ended };
    return ended;
  }

  /**
   * Flushes what was applied so far, and runs the task before any later flush. So the task sees the state of this
   * moment in the file, unless the state machine has stopped or the flush has failed.
   */
  atThisPosition<Result>(task: () => Promise<Result>): Promise<Result> {
    this.#freeze();
    return new Promise((resolve, reject) => {
      this.#steps.push(() => task().then(resolve, reject));
      void this.#queue.run(() => this.#runSteps());
    });
  }

  /** Runs the task after a checkpoint, while there is no flush. */
  afterCheckpoint<Result>(task: () => Promise<Result>): Promise<Result> {
    return this.#queue.run(async () => {
      await this.#checkpoint();
      return task();
    });
  }

  /** Resolves when the flushes that are due have ended. */
  settled(): Promise<void> {
    return this.#queue.run(() => this.#runSteps());
  }

  /**
   * Ends the queued steps and forgets a failed flush, because a snapshot is replacing the state. Call it inside
   * `afterCheckpoint`. The queued steps find the state machine stopped, and so write nothing.
   */
  reset(): Promise<void> {
    if (this.#state.kind === "stuck") this.#state = { kind: "empty" };
    return this.#runSteps();
  }

  #decide(waited?: Waited): ReturnType<typeof decideFlush> {
    const live = this.#parts.live();
    return live === undefined ? "wait" : decideFlush(live.backlog, live.replay, this.#parts.limits, waited);
  }

  /**
   * Sets the timer for the flush by age. `changeCount` is the number of unflushed changes at the start of this period.
   */
  #collect(changeCount: number, periodCount: number): void {
    const cancelTimer = this.#parts.setTimer?.(this.#parts.limits.flushAfterMs, () => {
      const live = this.#parts.live();
      // Keys count too, because one entry can hold the writes of many callers.
      const current = live && Math.max(live.backlog.entryCount, live.replay.keyCount);
      if (current !== undefined && this.#decide({ periodCount, recentChangeCount: current - changeCount }) === "wait") {
        this.#collect(current, periodCount + 1);
      } else void this.flush();
    });
    this.#state = { kind: "collecting", cancelTimer };
  }

  #freeze(): void {
    const live = this.#parts.live();
    if (live === undefined || this.#state.kind === "stuck") return;
    const { entryCount, memoryBytes } = live.backlog;
    if (entryCount === 0) return;
    const frozen = live.freeze();
    this.#steps.push(() =>
      this.#write(live, frozen, frozen.table.rowCount <= SMALL_ROWS_MAX && memoryBytes <= SMALL_BYTES_MAX),
    );
  }

  async #runSteps(): Promise<void> {
    for (let step = this.#steps.shift(); step !== undefined; step = this.#steps.shift()) {
      await step().catch(this.#parts.onError);
    }
  }

  async #write(live: LiveState, { table, statements }: Frozen, isSmall: boolean): Promise<void> {
    const { databasePath, write, checkpointAfterBytes } = this.#parts;
    for (const [batch, isLast] of batchesOf(statements)) {
      if (this.#parts.live() !== live || this.#state.kind === "stuck") return;
      const memtable = isLast ? table.pieces() : undefined;
      const result = await write({ kind: "write", databasePath, statements: batch, memtable }, isSmall);
      if (result?.kind === "damaged") return this.#giveUp(result.fault);
      if (result?.kind !== "committed" || this.#parts.live() !== live) continue;
      const hasLargeValues = table.byteLength > table.rowCount * POSTPONING.rowBytesMin;
      live.endFlush();
      if (result.walBytes < checkpointAfterBytes) return;
      if (hasLargeValues && (await this.#mayPostponeCheckpoint(live, result.walBytes))) return;
      if (!(await this.#checkpoint())) this.#parts.onLongWal(result.walBytes);
    }
  }

  /**
   * Large values pass through the history within a few flushes, which reuse its pages. A checkpoint copies only the
   * last version of a page, so a later one never copies most of them. Another flush must be sure to follow, so that an
   * idle node keeps no long WAL.
   */
  async #mayPostponeCheckpoint(live: LiveState, walBytes: number): Promise<boolean> {
    const { checkpointAfterBytes, freeDiskBytes } = this.#parts;
    const walBytesMax = POSTPONING.walFactor * checkpointAfterBytes;
    if (freeDiskBytes === undefined || walBytes >= walBytesMax || live.backlog.entryCount === 0) return false;
    return (await freeDiskBytes()) >= POSTPONING.diskFactor * walBytesMax;
  }

  #giveUp(fault: StorageFault): void {
    if (this.#state.kind === "collecting") this.#state.cancelTimer?.();
    this.#state = { kind: "stuck" };
    this.#parts.onDamage(fault);
  }

  /** Empties the WAL, so that it stays bounded (MQ6). Returns `false` if a reader has blocked the checkpoint. */
  async #checkpoint(): Promise<boolean> {
    const { live, databasePath, write } = this.#parts;
    for (const mode of ["PASSIVE", "TRUNCATE"] as const) {
      if (live() === undefined) return true;
      const result = await write({ kind: "checkpoint", databasePath, mode }, false);
      // Renew the state machine's own read transaction. One that begins after a complete checkpoint does not need the
      // WAL, which can then be truncated.
      live()?.readAnew();
      if (result?.isComplete !== true) return false;
    }
    return true;
  }
}

/**
 * Divides statements into at least one batch. A value that shares a buffer is copied, so that the buffers of a batch
 * can be transferred to another thread.
 */
function* batchesOf(statements: Iterable<BoundStatement>): Generator<[batch: BoundStatement[], isLast: boolean]> {
  let batch: BoundStatement[] = [];
  let byteLength = 0;
  for (const [name, ...cells] of statements) {
    if (byteLength >= BATCH_BYTES_MAX) {
      yield [batch, false];
      batch = [];
      byteLength = 0;
    }
    byteLength += cells.reduce<number>(
      (sum, cell) => sum + (cell instanceof Uint8Array ? cell.length : 0),
      STATEMENT_BYTES,
    );
    batch.push([name, ...cells.map((cell) => (isShared(cell) ? new Uint8Array(cell) : cell))]);
  }
  yield [batch, true];
}

function isShared(cell: unknown): cell is Uint8Array {
  return cell instanceof Uint8Array && cell.byteLength < cell.buffer.byteLength;
}
