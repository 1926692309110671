import type { KeyValueStore } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";

const ERRORS_MAX = 20;
const ADVANCE_MS_MAX = 60_000;

const textDecoder = new TextDecoder();
const textEncoder = new TextEncoder();

export interface CounterReport {
  /** Increments that were acknowledged. */
  readonly acknowledged: number;
  /** The errors that reached the writer. Failures that the client has retried successfully are not included. */
  readonly errors: readonly AspenError[];
  /** Longest time between two acknowledgements, in milliseconds. */
  readonly longestGapMs: number;
}

/**
 * Increments one counter by compare-and-swap, one call after the other. No other writer changes the counter, so this
 * one knows its value, and notices a write that was lost or applied twice.
 */
export class CountingWriter {
  readonly #store: KeyValueStore;
  readonly #key: string;
  readonly #errors: AspenError[] = [];
  #acknowledged = 0;
  #lastAckMs = 0;
  #longestGapMs = 0;
  #isStopping = false;
  /** The callbacks to call at the next acknowledgement or error. */
  #waiting: (() => void)[] = [];
  #running: Promise<void> = Promise.resolve();

  constructor(store: KeyValueStore, key: string) {
    this.#store = store;
    this.#key = key;
  }

  get acknowledged(): number {
    return this.#acknowledged;
  }

  async start(): Promise<void> {
    await this.#store.write({ kind: "set", key: this.#key, value: textEncoder.encode("0") });
    this.#lastAckMs = performance.now();
    this.#running = this.#run();
  }

  /** Resolves after this many more acknowledgements. Rejects at the writer's first error, and after `withinMs`. */
  async advancedBy(count: number, withinMs = ADVANCE_MS_MAX): Promise<void> {
    const target = this.#acknowledged + count;
    let isLate = false;
    const timer = setTimeout(() => {
      isLate = true;
      this.#wake();
    }, withinMs);
    while (this.#acknowledged < target && this.#errors.length === 0 && !isLate) {
      await new Promise<void>((resolve) => this.#waiting.push(resolve));
    }
    clearTimeout(timer);
    if (this.#acknowledged >= target) return;
    const missing = `the writer is ${target - this.#acknowledged} of ${count} acknowledgements short`;
    const [cause] = this.#errors;
    throw new Error(isLate ? `${missing} after ${withinMs} ms` : missing, { cause });
  }

  async stop(): Promise<CounterReport> {
    this.#isStopping = true;
    await this.#running;
    return { acknowledged: this.#acknowledged, errors: this.#errors, longestGapMs: this.#longestGapMs };
  }

  /** Longest time without an acknowledgement since the last call of this function, up to now. */
  takeLongestGapMs(): number {
    const gapMs = Math.max(this.#longestGapMs, performance.now() - this.#lastAckMs);
    this.#longestGapMs = 0;
    return gapMs;
  }

  async #run(): Promise<void> {
    while (!this.#isStopping) {
      try {
        await this.#increment();
        this.#acknowledge();
      } catch (error) {
        if (!(error instanceof AspenError)) throw error;
        this.#errors.push(error);
        this.#wake();
        // The writer gives up, so that a lasting fault cannot keep this loop busy. `stop` reports the errors.
        if (this.#errors.length >= ERRORS_MAX) return;
      }
    }
  }

  /**
   * Increments the counter, expecting the value that this writer wrote last. A lost or repeated write causes a
   * conflict.
   */
  async #increment(): Promise<void> {
    const expected = { kind: "value", value: textEncoder.encode(String(this.#acknowledged)) } as const;
    const value = textEncoder.encode(String(this.#acknowledged + 1));
    const result = await this.#store.write({ kind: "compareAndSwap", key: this.#key, expected, value });
    if (result.outcome === "ok") return;
    const actual = result.actual === undefined ? "nothing" : textDecoder.decode(result.actual.value);
    throw new AspenError("conflict", `the counter is ${actual}, not ${this.#acknowledged}`);
  }

  #acknowledge(): void {
    const nowMs = performance.now();
    this.#longestGapMs = Math.max(this.#longestGapMs, nowMs - this.#lastAckMs);
    this.#lastAckMs = nowMs;
    this.#acknowledged += 1;
    this.#wake();
  }

  #wake(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const resume of waiting) resume();
  }
}

/** Returns the value of the counter, by a linearizable read. */
export async function readCounter(store: KeyValueStore, key: string): Promise<number> {
  const { entry } = await store.get({ key });
  return entry === undefined ? 0 : Number(textDecoder.decode(entry.value));
}
