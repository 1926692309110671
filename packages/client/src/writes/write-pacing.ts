/**
 * Adapts a client's writes to the responses that it gets, so that an overloaded cluster is not given even more work.
 */
import type { WriteResult } from "@aspenjs/kv";
import { mapResult, type FieldMap } from "@aspenjs/kv/internal";
import type { Clock } from "@aspenjs/runtime";
import { limits } from "../limits.ts";
import { ResponseBudget } from "../sending/response-budget.ts";

/**
 * The limit on the expected total size of the results of the writes in flight. A session keeps 4 MiB of results until
 * the client acknowledges them, and rejects further writes. Half of that leaves room for a wrong estimate (CWB6).
 */
const EXPECTED_BYTES_MAX = 2 * 1_048_576;
/** An attempt's timeout is at least this multiple of the latest response time. */
const TIMEOUT_FACTOR = 3;

export class WritePacing extends ResponseBudget {
  readonly #clock: Clock;
  readonly #addEntries: FieldMap = {
    entry: (entry) => {
      this.#resultBytes += entry.key.length + entry.value.byteLength;
      return entry;
    },
  };
  #resultBytes = 0;
  #timeoutMs = 0;
  #respondedAtMs = 0;

  constructor(clock: Clock) {
    super(EXPECTED_BYTES_MAX);
    this.#clock = clock;
  }

  /**
   * The minimum timeout of an attempt. While a node responds slowly, a fixed timeout would make the client send every
   * write twice (CWB7).
   */
  get timeoutMs(): number {
    return this.#clock.nowMs() - this.#respondedAtMs < this.#timeoutMs ? this.#timeoutMs : 0;
  }

  noteResult(result: WriteResult): void {
    this.#resultBytes = 0;
    mapResult(result, this.#addEntries);
    this.noteBytes(this.#resultBytes);
  }

  noteResponse(sentMs: number): void {
    this.#respondedAtMs = this.#clock.nowMs();
    // The bound leaves a call with the default deadline the time to try another node.
    const timeoutMs = Math.min(TIMEOUT_FACTOR * (this.#respondedAtMs - sentMs), limits.deadlineMsDefault / 2);
    this.#timeoutMs = Math.ceil(timeoutMs);
  }
}
