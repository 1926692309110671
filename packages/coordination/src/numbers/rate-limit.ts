import type { RateLimitOptions, WaitOptions } from "@aspenjs/store-kit";
import {
  assertInteger,
  assertWaitOptions,
  bucketsOf,
  type Context,
  escapeName,
} from "@aspenjs/store-kit/internal/primitives";
import { addTo, resetNumber } from "./counter.ts";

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
  /** Counts a call for the key, such as a user; without one, all calls count together. A rejected call costs nothing. */
  take(key?: string, options?: TakeOptions | number): Promise<RateLimitResult>;
  /** Whether `take` would allow the call now. It counts nothing. */
  peek(key?: string, options?: TakeOptions | number): Promise<RateLimitResult>;
  /** Gives the key its full allowance back, for example after a successful sign-in. */
  reset(key?: string, options?: WaitOptions): Promise<void>;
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
      // `peek` sends an addition with `max: 0`, which is always rejected. Unlike a read, its response shows how far the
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
