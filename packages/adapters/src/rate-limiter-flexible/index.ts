/**
 * A limiter for rate-limiter-flexible.
 * @packageDocumentation
 */
export type { AdapterClient, AdapterOptions, ClientSource } from "../client.ts";
export { RateLimiterAspen, type RateLimiterAspenOptions } from "./limiter.ts";
