/** Re-exports the types that have moved to `@aspenjs/store-kit`. */
export type { CoordinationOptions, RateLimitOptions, WaitOptions } from "@aspenjs/store-kit";
