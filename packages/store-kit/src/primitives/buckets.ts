import { limits } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { assertInteger, assertOptions } from "./arguments.ts";

/**
 * More calls than a cluster can serve. A higher limit must be meant for calls with a `cost`, such as a number of bytes.
 */
const CALLS_PER_MS_MAX = 100;

/** A rate of `limit` calls in `perMs`, with up to `burst` at once. */
export interface RateLimitOptions {
  readonly limit: number;
  readonly perMs: number;
  /** How many calls are allowed at once after a quiet time. Default: `limit`. */
  readonly burst?: number;
}

export interface Buckets {
  /** The prefix of the buckets' keys. */
  readonly buckets: string;
  readonly burst: number;
  readonly max: number;
  readonly timeUsOf: (cost: number) => number;
  readonly callsIn: (us: number) => number;
}

/**
 * Converts a rate into the sizes of its buckets. A bucket stores microseconds: each call adds its share of the period,
 * the passing of time drains the bucket, and a call is rejected if the sum would exceed `max`. For example, at 10 calls
 * a second, each call adds 100,000 and `max` is 1,000,000.
 * @throws AspenError `invalid_request`
 */
export function bucketsOf(prefix: string, rate: RateLimitOptions): Buckets {
  assertOptions(rate, ["limit", "perMs", "burst"]);
  assertInteger("perMs of rateLimit(name, { limit, perMs })", rate?.perMs, 1, limits.leaseTtlMsMax);
  const { limit, perMs, burst = limit } = rate;
  assertInteger("the limit", limit, 1, Number.MAX_SAFE_INTEGER);
  assertInteger("the burst", burst, 1, Number.MAX_SAFE_INTEGER);
  // Times are rounded up, so that the rate is never exceeded. Usually the time of one call is rounded, which lets
  // exactly `burst` calls pass. A very high rate is only reached with costs, such as bytes, and then the time of the
  // whole cost is rounded instead.
  const [periodUs, periodCalls] =
    limit <= perMs * CALLS_PER_MS_MAX ? [Math.ceil((perMs * 1_000) / limit), 1] : [perMs * 1_000, limit];
  const timeUsOf = (cost: number): number => Math.ceil((cost * periodUs) / periodCalls);
  const max = timeUsOf(burst);
  if (max > limits.leaseTtlMsMax * 1_000) {
    throw new AspenError("invalid_request", "a burst must refill within ten years");
  }
  // The time that a whole burst needs to refill is part of the key. Otherwise, after a change to a shorter period, the
  // time that is still stored for the old period would reject all calls.
  const buckets = `${prefix}${Math.round((burst * perMs) / limit)}/`;
  return { buckets, burst, max, timeUsOf, callsIn: (us) => Math.floor((us * periodCalls) / periodUs) };
}
