/**
 * Measures how many keys and bytes a node stores, when an operator asks.
 *
 * Invariant
 * KDG1  A measurement that is not quick is reused for a hundred times as long as it took, and for a minute at most. So
 *       frequent requests cannot keep a node with much data busy. None delays a response by more than `WAIT_MS`.
 */
import type { KeyValueStateMachine } from "@aspenjs/kv";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { waitAtMost } from "@aspenjs/runtime/internal";

export interface DataGaugeDeps {
  readonly state: { readonly machine: Pick<KeyValueStateMachine, "scan"> };
  readonly space: { dataBytes(): Promise<number | undefined> };
  readonly clock: Clock;
}

interface DataFigures {
  readonly keyCount: number | undefined;
  readonly dataBytes: number | undefined;
}

const QUICK_MS = 20;
const PAUSE_FACTOR = 100;
const PAUSE_MS_MAX = 60_000;
const WAIT_MS = 250;
/**
 * A scan with a limit of 0, which returns only the number of all keys. It is cheap, because the state machine stores a
 * count for each block of keys, and adds those counts up instead of reading the keys.
 */
const ALL_KEYS = { range: { kind: "prefix", prefix: "" }, limit: 0, reverse: false, keysOnly: true } as const;

export class DataGauge {
  readonly #deps: DataGaugeDeps;
  #figures: DataFigures = { keyCount: undefined, dataBytes: undefined };
  #measuring: Promise<void> | undefined;
  #measureAgainAtMs = -Infinity;

  constructor(deps: DataGaugeDeps) {
    this.#deps = deps;
  }

  async read(): Promise<DataFigures> {
    const { clock } = this.#deps;
    if (clock.nowMs() >= this.#measureAgainAtMs) {
      this.#measuring ??= this.#measure().finally(() => (this.#measuring = undefined));
      await waitAtMost(clock, WAIT_MS, this.#measuring);
    }
    return this.#figures;
  }

  async #measure(): Promise<void> {
    const { state, space, clock } = this.#deps;
    const startMs = clock.nowMs();
    try {
      this.#figures = { ...this.#figures, keyCount: state.machine.scan({ ...ALL_KEYS, after: undefined }).count };
      this.#figures = { keyCount: this.#figures.keyCount, dataBytes: await space.dataBytes() };
    } catch (error) {
      // A state that is damaged or being replaced has no figures. `checkState` reports the damage.
      if (!(error instanceof AspenError)) throw error;
      this.#figures = { keyCount: undefined, dataBytes: undefined };
    }
    const tookMs = clock.nowMs() - startMs;
    if (tookMs > QUICK_MS) this.#measureAgainAtMs = startMs + Math.min(tookMs * PAUSE_FACTOR, PAUSE_MS_MAX);
  }
}
