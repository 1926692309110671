/** The options that queues share with locks and the other primitives. */
export type { RateLimitOptions } from "./buckets.ts";
export type { CoordinationOptions } from "./context.ts";
export type { WaitOptions } from "./signals.ts";
