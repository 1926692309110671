import type { Clock } from "@aspenjs/runtime";
import type { HandlerGrace } from "@aspenjs/store-kit/internal/primitives";

/** The node's default. It is repeated here, because the application's thread does not load the node's code. */
const HAND_OVER_MS_DEFAULT = 24_000;

/**
 * Divides `handOverMs` between the job handlers of a closing client and the stop of its node. The handlers get up to half
 * of that time, and the node gets the rest. For example, if they need 4 s of 24 s, the node may hand over for 20 s.
 */
export class NodeGrace implements HandlerGrace {
  readonly #halfMs: number;
  readonly #clock: Pick<Clock, "nowMs">;
  readonly #failure: AbortSignal;
  #startMs: number | undefined;

  constructor(handOverMs: number | undefined, clock: Pick<Clock, "nowMs">, failure: AbortSignal) {
    this.#halfMs = Math.floor((handOverMs ?? HAND_OVER_MS_DEFAULT) / 2);
    this.#clock = clock;
    this.#failure = failure;
  }

  /** Handlers get no time once the node has failed, because their outcomes could not be stored. */
  get durationMs(): number {
    return this.#failure.aborted ? 0 : this.#halfMs;
  }

  /** How much of `handOverMs` the node has lost to the handlers. */
  get spentMs(): number {
    return this.#startMs === undefined ? 0 : Math.min(this.#halfMs, Math.floor(this.#clock.nowMs() - this.#startMs));
  }

  begin(): void {
    this.#startMs ??= this.#clock.nowMs();
  }
}
