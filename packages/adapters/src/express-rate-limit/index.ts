/**
 * A store for express-rate-limit.
 * @packageDocumentation
 */
export type { AdapterClient, AdapterOptions, ClientSource } from "../client.ts";
export { AspenStore } from "./store.ts";
