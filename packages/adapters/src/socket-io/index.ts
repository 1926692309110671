/**
 * An adapter that connects the Socket.IO servers of several processes.
 * @packageDocumentation
 */
export type { AdapterClient, AdapterOptions } from "../client.ts";
export { createAdapter, type SocketAdapterOptions } from "./adapter.ts";
