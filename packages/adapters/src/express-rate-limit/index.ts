/**
 * A store for express-rate-limit.
 * @packageDocumentation
 */
export type { AdapterClient, AdapterOptions } from "../client.ts";
export { AspenStore } from "./store.ts";
