export const MIB = 1_048_576;

export function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

export function mean(values: readonly number[]): number {
  return sum(values) / values.length;
}

/** The value below which this share of the values lies. */
export function quantile(values: readonly number[], share: number): number {
  return quantileOfSorted(Float64Array.from(values).sort(), share);
}

/** Returns the middle value, or the higher of the two middle values: 3 for 1, 2, 3, 4. */
export function median(values: readonly number[]): number {
  return quantile(values, 0.5);
}

/** Like `median`, but averages the two middle values, which matters with only two runs: 2.5 for 1, 2, 3, 4. */
export function averagedMedian(values: readonly number[]): number | undefined {
  return values.length === 0 ? undefined : (median(values) - median(values.map((value) => -value))) / 2;
}

/** Returns the median, the 99th percentile and the maximum, rounded to two decimals. */
export function latencyOf(latenciesMs: readonly number[]): { p50Ms: number; p99Ms: number; maxMs: number } {
  const sorted = Float64Array.from(latenciesMs).sort();
  const at = (share: number): number => Math.round(quantileOfSorted(sorted, share) * 100) / 100;
  return { p50Ms: at(0.5), p99Ms: at(0.99), maxMs: at(1) };
}

function quantileOfSorted(sorted: Float64Array, share: number): number {
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? Number.NaN;
}
