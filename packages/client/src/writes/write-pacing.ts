/** Adapts a client's writes to the answers that it gets, so that an overloaded cluster is not given even more work. */
import type { Clock, WriteResult } from "@aspenjs/api";
import { mapResult, type FieldMap } from "@aspenjs/api/internal";
import { limits } from "../limits.ts";

/**
 * The results that the unanswered writes are expected to have together. A session keeps 4 MiB of results until the
 * client acknowledges them, and refuses further writes. Half of that leaves room for a wrong estimate.
 */
const EXPECTED_BYTES_MAX = 2 * 1_048_576;
/** The size of a result is estimated from about this many of the latest ones. */
const AVERAGED_RESULTS = 8;
/** An attempt waits this many times as long as the latest answer has taken. */
const PATIENCE_FACTOR = 3;

export class WritePacing {
  readonly #clock: Clock;
  readonly #waiting: { readonly position: number; readonly resume: () => void }[] = [];
  readonly #addEntries: FieldMap = {
    entry: (entry) => {
      this.#resultBytes += (entry.key.length + entry.value.byteLength) / AVERAGED_RESULTS;
      return entry;
    },
  };
  #unansweredCount = 0;
  #resultBytes = 0;
  #patienceMs = 0;
  #answeredAtMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Whether the session will probably have room for the result of one more write (CWB6). */
  get hasRoom(): boolean {
    return this.#unansweredCount * this.#resultBytes < EXPECTED_BYTES_MAX;
  }

  /**
   * The least time that an attempt waits for its answer. While a node answers slowly, a fixed timeout would make the
   * client send every write twice (CWB7).
   */
  get patienceMs(): number {
    return this.#clock.nowMs() - this.#answeredAtMs < this.#patienceMs ? this.#patienceMs : 0;
  }

  /**
   * Calls `resume` when there is room. The write that was called first goes first, because no later result can be
   * acknowledged before its own.
   */
  wait(position: number, resume: () => void): void {
    this.#waiting.push({ position, resume });
  }

  noteSent(): void {
    this.#unansweredCount += 1;
  }

  noteResult(result: WriteResult): void {
    // Rounding down lets the estimate reach zero.
    this.#resultBytes = Math.floor(this.#resultBytes * (1 - 1 / AVERAGED_RESULTS));
    mapResult(result, this.#addEntries);
  }

  noteAnswer(sentMs: number): void {
    this.#answeredAtMs = this.#clock.nowMs();
    // The bound leaves a call with the default deadline the time to try another node.
    const patienceMs = Math.min(PATIENCE_FACTOR * (this.#answeredAtMs - sentMs), limits.deadlineMsDefault / 2);
    this.#patienceMs = Math.ceil(patienceMs);
  }

  /** Notes that the attempts of this many writes are over, with or without an answer. */
  noteEnded(writeCount: number): void {
    this.#unansweredCount -= writeCount;
    if (this.#waiting.length === 0 || !this.hasRoom) return;
    this.#waiting.sort((left, right) => right.position - left.position);
    while (this.#waiting.length > 0 && this.hasRoom) this.#waiting.pop()?.resume();
  }
}
