import type { NodeSummary } from "@aspenjs/kv/internal";

const BOUNDS_MS = Float64Array.of(0.1, 0.25, 0.5, 1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000);

/** Counts durations in fixed buckets. It is on the path of every request, so `record` allocates nothing. */
export class DurationHistogram {
  /** One count for each bound, then the count of longer durations. */
  readonly #counts = new Float64Array(BOUNDS_MS.length + 1);
  /** The sum is in an array, because a fraction in a field would be allocated with each change. */
  readonly #sumMs = new Float64Array(1);

  record(durationMs: number, count: number): void {
    let at = 0;
    while (at < BOUNDS_MS.length && durationMs > (BOUNDS_MS[at] as number)) at += 1;
    (this.#counts[at] as number) += count;
    (this.#sumMs[0] as number) += durationMs * count;
  }

  describe(): NodeSummary["readDurations"] {
    let count = 0;
    const buckets = Array.from(BOUNDS_MS, (upToMs, at) => ({ upToMs, count: (count += this.#counts[at] as number) }));
    return { count: count + (this.#counts.at(-1) as number), sumMs: Math.round(this.#sumMs[0] as number), buckets };
  }
}
