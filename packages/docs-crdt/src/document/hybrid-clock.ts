import { US_PER_MS } from "../entries/entry-check.ts";
import { limits } from "../limits.ts";

/** The highest timestamp that a replica without a wall clock accepts. It leaves room to keep counting safely. */
const COUNTED_MAX = Number.MAX_SAFE_INTEGER / 2;

/**
 * A hybrid logical clock: wall time that never falls behind the entries that the replica has seen, so that a new entry
 * is always newer than those that it replaces (DE4 of SPEC.md). Without a wall clock it is a plain counter, which
 * orders entries as well.
 */
export class HybridClock {
  readonly #wallMs: (() => number) | undefined;
  #latestUs: number;

  constructor(wallMs: (() => number) | undefined, latestUs: number) {
    this.#wallMs = wallMs;
    this.#latestUs = latestUs;
  }

  get latestUs(): number {
    return this.#latestUs;
  }

  /** The latest timestamp that is accepted now. An incoming entry with a later one has to wait until its time comes. */
  get acceptedUntilUs(): number {
    return this.#wallMs === undefined ? COUNTED_MAX : (this.#wallMs() + limits.aheadMsMax) * US_PER_MS;
  }

  observe(timeUs: number): void {
    this.#latestUs = Math.max(this.#latestUs, timeUs);
  }

  /**
   * Returns the timestamp for a new entry.
   * @param floorUs the time of the newest entry that the new one replaces
   */
  next(floorUs: number): number {
    const wallUs = Math.floor((this.#wallMs?.() ?? 0) * US_PER_MS);
    // If the latest time seen is further ahead than peers accept, the wall clock was set back. That time is then
    // ignored, and the new entry only has to be newer than the entry that it replaces.
    const seenUs = this.#latestUs > this.acceptedUntilUs ? 0 : this.#latestUs;
    const timeUs = Math.max(wallUs, seenUs + 1, floorUs + 1);
    this.observe(timeUs);
    return timeUs;
  }
}
