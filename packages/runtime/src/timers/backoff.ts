/**
 * Returns the pause of an exponential backoff: `firstMs`, doubled `doublings` times, but at most `msMax`. For example,
 * `backoffMs(100, 3, 5_000)` is 800. Callers add their own jitter.
 */
export function backoffMs(firstMs: number, doublings: number, msMax: number): number {
  // The exponent is limited because `2 ** 1024` is infinite, and a first pause of 0 would then give `NaN`.
  return Math.min(msMax, firstMs * 2 ** Math.min(doublings, 53));
}
