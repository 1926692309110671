import type { KeyValueStore } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";

const MICROS_PER_MS = 1_000;

const textDecoder = new TextDecoder();
const textEncoder = new TextEncoder();

interface Caller {
  readonly key: string;
  /** The value of its counter before its first increment. */
  readonly first: number;
  readonly acknowledgedMicros: number[];
}

/** Callers that each increment a counter by compare-and-swap, and note when every increment was acknowledged. */
export class TimedCounters {
  readonly #store: KeyValueStore;
  readonly #callers: readonly Caller[];
  #isStopping = false;
  #running: Promise<unknown> = Promise.resolve();

  /** @param found the values of the counters before the first increment. A missing counter starts at 0. */
  constructor(store: KeyValueStore, keys: readonly string[], found: ReadonlyMap<string, number>) {
    this.#store = store;
    this.#callers = keys.map((key) => ({ key, first: found.get(key) ?? 0, acknowledgedMicros: [] }));
  }

  get acknowledgedCount(): number {
    return this.#callers.reduce((sum, { acknowledgedMicros }) => sum + acknowledgedMicros.length, 0);
  }

  start(): void {
    this.#running = Promise.all(this.#callers.map((caller) => this.#run(caller)));
  }

  /** Stops the callers. An increment that has failed without an answer may still take effect. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    await this.#running;
  }

  /** Returns the acknowledged value of each counter at that instant. The stored value may be higher by at most one. */
  countedAt(instantMicros: number): ReadonlyMap<string, number> {
    return new Map(
      this.#callers.map(({ key, first, acknowledgedMicros }) => {
        return [key, first + acknowledgedMicros.filter((micros) => micros <= instantMicros).length];
      }),
    );
  }

  async #run({ key, first, acknowledgedMicros }: Caller): Promise<void> {
    while (!this.#isStopping) {
      const count = first + acknowledgedMicros.length;
      const expected = count === 0 ? ({ kind: "absent" } as const) : { kind: "value" as const, value: encode(count) };
      try {
        const result = await this.#store.write({ kind: "compareAndSwap", key, expected, value: encode(count + 1) });
        if (result.outcome !== "ok") throw new Error(`${key} is not ${count}: ${JSON.stringify(result)}`);
      } catch (error) {
        // The nodes were killed. The increment does not count as acknowledged, and this caller stops.
        if (error instanceof AspenError) return;
        throw error;
      }
      // The time is rounded up to a whole millisecond, so that it is never earlier than the acknowledgement.
      acknowledgedMicros.push((Date.now() + 1) * MICROS_PER_MS);
    }
  }
}

/** Returns the values of all counters, by a linearizable read. */
export async function readCounters(store: KeyValueStore): Promise<ReadonlyMap<string, number>> {
  const { entries, continuation } = await store.scan({ range: { kind: "prefix", prefix: "" }, limit: 1_000 });
  if (continuation !== undefined) throw new Error("more counters than a page holds");
  return new Map(entries.map((entry) => [entry.key, Number(textDecoder.decode(entry.value))]));
}

/** Pads a count to 200 bytes, so that the log grows fast enough to be compacted during the test. */
function encode(count: number): Uint8Array {
  return textEncoder.encode(String(count).padStart(200, "0"));
}
