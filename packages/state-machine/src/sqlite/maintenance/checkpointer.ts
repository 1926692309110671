import type { Logger } from "@aspenjs/api";
import { stateMachineLimits } from "../../limits.ts";
import type { SqlProcessPool } from "../queries/sql-process-pool.ts";
import type { WritingResults } from "./writing-work.ts";

export interface CheckpointerParts {
  /**
   * Moves the write-ahead file into the database file, while no flush runs. `undefined` after a fault, and when the machine
   * was stopped.
   */
  readonly checkpoint: () => Promise<WritingResults["checkpoint"] | undefined>;
  /** Queries keep a checkpoint from finishing while they read. */
  readonly queries: Pick<SqlProcessPool, "hold" | "resume"> | undefined;
  readonly logger: Logger;
  readonly checkpointAfterBytes: number;
}

/** No checkpoint is postponed from this multiple of `checkpointAfterBytes` on. */
const POSTPONED_SHARE_MAX = 8;

/**
 * Keeps the write-ahead file short (MQ6). SQLite writes from the start of the file again only after a checkpoint that has
 * moved all of it, so no flush runs meanwhile.
 */
export class Checkpointer {
  readonly #parts: CheckpointerParts;
  #isScheduled = false;
  /** Checkpoints in a row that queries have kept from finishing. */
  #unfinishedCount = 0;

  constructor(parts: CheckpointerParts) {
    this.#parts = parts;
  }

  /**
   * Whether a checkpoint that is due may wait for the next flush. Large flushes write many of the same pages, those of the index
   * and of the history, and a checkpoint copies only their last version.
   */
  mayPostpone(unmovedBytes: number): boolean {
    const share = unmovedBytes / this.#parts.checkpointAfterBytes;
    return this.#unfinishedCount === 0 && share >= 1 && share < POSTPONED_SHARE_MAX;
  }

  /** @returns whether the caller must call `run` now: enough was written, and no earlier call is outstanding */
  schedule(unmovedBytes: number): boolean {
    if (this.#isScheduled || unmovedBytes < this.#parts.checkpointAfterBytes) return false;
    this.#isScheduled = true;
    return true;
  }

  /** New queries would keep every checkpoint from finishing. After some unfinished ones, queries wait for the next. */
  async run(): Promise<void> {
    const { checkpoint, queries, logger } = this.#parts;
    const isHolding = this.#unfinishedCount >= stateMachineLimits.checkpointsHeldUpMax;
    if (isHolding) await queries?.hold();
    const result = await checkpoint();
    if (isHolding) queries?.resume();
    const isUnfinished = result?.isComplete === false;
    this.#unfinishedCount = isUnfinished ? this.#unfinishedCount + 1 : 0;
    if (isUnfinished) logger.log("debug", "a reader keeps the checkpoint from finishing");
    this.#isScheduled = false;
  }
}
