/**
 * A secondary storage for better-auth.
 * @packageDocumentation
 */
export type { AdapterClient, AdapterOptions, ClientSource } from "../client.ts";
export { aspenStorage, type AspenStorage } from "./storage.ts";
