import type { LatencySummary } from "@aspenjs/ports";

/**
 * Records the latest durations of one kind of operation, for metrics. They are sorted only when a summary is requested,
 * because most samples are never looked at.
 */
export class LatencyRecorder {
  /** A ring buffer of durations, in which the newest overwrites the oldest. */
  readonly #samples: Float64Array;
  #count = 0;
  #latest: LatencySummary = { count: 0, p50Ms: 0, p99Ms: 0, maxMs: 0 };

  constructor(samplesMax: number) {
    this.#samples = new Float64Array(samplesMax);
  }

  record(durationMs: number): void {
    this.#samples[this.#count % this.#samples.length] = durationMs;
    this.#count += 1;
  }

  /** Returns the shortest of the latest `count` durations, or 0 if there is none. */
  shortestMs(count: number): number {
    let shortestMs = this.#count === 0 ? 0 : Number.POSITIVE_INFINITY;
    for (let at = Math.max(0, this.#count - count); at < this.#count; at += 1) {
      shortestMs = Math.min(shortestMs, this.#samples[at % this.#samples.length] ?? 0);
    }
    return shortestMs;
  }

  summary(): LatencySummary {
    if (this.#latest.count < this.#count) this.#latest = this.#summarize();
    return this.#latest;
  }

  #summarize(): LatencySummary {
    const sorted = this.#samples.slice(0, this.#count).sort();
    const quantile = (share: number): number =>
      sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? 0;
    return { count: this.#count, p50Ms: quantile(0.5), p99Ms: quantile(0.99), maxMs: quantile(1) };
  }
}
