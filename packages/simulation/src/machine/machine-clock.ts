import { assert } from "@aspenjs/runtime/internal";
import { Overrides } from "../overrides.ts";

/**
 * The clock drift in runs without leader leases. It far exceeds that of real clocks, as safety must not depend on it.
 */
export const DRIFT_PPM_MAX = 300_000;

const MILLION = 1_000_000;
/** The wall-clock time at which every run starts. It is arbitrary, but must be the same in all runs. */
const WALL_START_MS = 1_790_000_000_000;

/**
 * The clocks of one machine: a monotonic clock with its own origin and rate, and a wall clock that may jump. They
 * continue when processes of the machine end.
 */
export class MachineClock {
  readonly #ratesPpm = new Overrides(0);
  #baseVirtualUs = 0;
  #baseLocalUs: number;
  #wallOffsetMs: number;

  constructor(originUs: number, wallOffsetMs: number) {
    this.#baseLocalUs = originUs;
    this.#wallOffsetMs = wallOffsetMs;
  }

  /** Returns the reading of this machine's monotonic clock at a virtual time. */
  localUs(virtualUs: number): number {
    const elapsedUs = virtualUs - this.#baseVirtualUs;
    return this.#baseLocalUs + elapsedUs + Math.floor((elapsedUs * this.#ratesPpm.current) / MILLION);
  }

  /** Virtual time in which the monotonic clock advances by `localDelayUs`. */
  virtualDelayUs(localDelayUs: number): number {
    return Math.ceil((localDelayUs * MILLION) / (MILLION + this.#ratesPpm.current));
  }

  wallMs(virtualUs: number): number {
    return WALL_START_MS + this.#wallOffsetMs + Math.floor(this.localUs(virtualUs) / 1_000);
  }

  /**
   * Makes the clock run faster than virtual time by `ratePpm` parts per million, or slower if that is negative.
   * @returns a function that ends this, given the current virtual time
   */
  overrideRate(ratePpm: number, virtualUs: number): (virtualUs: number) => void {
    assert(ratePpm > -MILLION, "a clock does not stop");
    this.#rebase(virtualUs);
    const end = this.#ratesPpm.add(ratePpm);
    return (endUs) => {
      this.#rebase(endUs);
      end();
    };
  }

  /** Fixes the time up to now at the current rate, before the rate changes. */
  #rebase(virtualUs: number): void {
    this.#baseLocalUs = this.localUs(virtualUs);
    this.#baseVirtualUs = virtualUs;
  }

  /** Moves the wall clock. The monotonic clock is not affected. */
  jumpWall(byMs: number): void {
    this.#wallOffsetMs += byMs;
  }
}
