/**
 * A store for Keyv 5 and 6, and so for cache-manager.
 * @packageDocumentation
 */
export type { AdapterClient, AdapterOptions, ClientSource } from "../client.ts";
export { KeyvAspen } from "./store.ts";
