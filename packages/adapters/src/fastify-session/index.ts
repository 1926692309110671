/**
 * A store for `@fastify/session`.
 * @packageDocumentation
 */
export type { AdapterClient, AdapterOptions, ClientSource } from "../client.ts";
export type { SessionStoreOptions } from "../sessions.ts";
export { AspenStore } from "./store.ts";
