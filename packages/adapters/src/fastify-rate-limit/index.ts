/**
 * A store for `@fastify/rate-limit`.
 * @packageDocumentation
 */
export type { AdapterClient, AdapterOptions, ClientSource } from "../client.ts";
export { aspenStore, type RateLimitStore } from "./store.ts";
