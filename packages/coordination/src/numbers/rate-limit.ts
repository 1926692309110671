import { limits } from "@aspenjs/api";
import { AspenError } from "@aspenjs/runtime";
import { assertInteger, assertOptions, assertWaitOptions } from "../arguments.ts";
import type { Context } from "../context.ts";
import { escapeName } from "../names.ts";
import type { WaitOptions } from "../signals.ts";
import { addTo, resetNumber } from "./counter.ts";

/**
 * A rate above what a cluster can answer. A higher limit must be meant for calls with a `cost`, such as a number of
 * bytes.
 */
const CALLS_PER_MS_MAX = 100;

/** A rate of `limit` calls in `perMs`, with up to `burst` at once. */
export interface RateLimitOptions {
  readonly limit: number;
  readonly perMs: number;
  /** How many calls are allowed at once after a quiet time. Default: `limit`. */
  readonly burst?: number;
}

/** The options of one call of a rate limit. */
export interface TakeOptions extends WaitOptions {
  /** How many calls this one counts as. Default: 1. */
  readonly cost?: number;
}

/** Whether a call is allowed. */
export interface RateLimitResult {
  readonly ok: boolean;
  /** How many more calls would be allowed now. */
  readonly remaining: number;
  /** The milliseconds until the same call would be allowed, or 0 if it was allowed. */
  readonly retryAfterMs: number;
}

/**
 * A token bucket for each key, on the cluster's time. A key that is not used takes no space once its bucket is full.
 */
export interface RateLimit {
  /** Counts a call for the key, such as a user; without one, all calls count together. A refused call costs nothing. */
  take(key?: string, options?: TakeOptions | number): Promise<RateLimitResult>;
  /** Whether `take` would allow the call now. It counts nothing. */
  peek(key?: string, options?: TakeOptions | number): Promise<RateLimitResult>;
  /** Gives the key its full allowance back, for example after a successful sign-in. */
  reset(key?: string, options?: WaitOptions): Promise<void>;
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
 * the passing of time drains it, and a call is refused if the sum would exceed `max`.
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
  // time that is still stored for the old period would refuse all calls.
  const buckets = `${prefix}${Math.round((burst * perMs) / limit)}/`;
  return { buckets, burst, max, timeUsOf, callsIn: (us) => Math.floor((us * periodCalls) / periodUs) };
}

export function createRateLimit(context: Context, name: string, rate: RateLimitOptions): RateLimit {
  const { buckets, burst, max, timeUsOf, callsIn } = bucketsOf(context.prefixOf("rate-limit", name), rate);
  const bucketOf = (key: string | undefined): string =>
    buckets + (key === undefined ? "all" : `keys/${key === "" ? "" : escapeName("the key", key)}`);
  const ask =
    (isTaken: boolean): RateLimit["take"] =>
    async (key, given = {}) => {
      const options = typeof given === "number" ? { cost: given } : given;
      assertWaitOptions(options, ["cost"]);
      const { cost = 1, signal } = options;
      assertInteger("the cost", cost, 1, burst);
      const amount = timeUsOf(cost);
      // `peek` sends an addition with `max: 0`, which is always refused. Unlike a read, its answer tells how far the
      // bucket has drained by the cluster's time.
      const step = { key: bucketOf(key), amount, max: isTaken ? max : 0, isDraining: true };
      const { isAdded, number } = await addTo(context, step, signal);
      const ok = isAdded || number + amount <= max;
      return {
        ok,
        remaining: Math.max(0, Math.min(burst, callsIn(max - number))),
        retryAfterMs: ok ? 0 : Math.ceil((number + amount - max) / 1_000),
      };
    };
  return {
    take: ask(true),
    peek: ask(false),
    reset: async (key, options) => resetNumber(context, bucketOf(key), options),
  };
}
