/**
 * An adapter that connects the Socket.IO servers of several processes, and an emitter for processes without a server.
 * @packageDocumentation
 */
export type { AdapterClient, AdapterOptions, ClientSource } from "../client.ts";
export { createAdapter, type SocketAdapterOptions } from "./adapter.ts";
export { createEmitter, type Emitter } from "./emitter.ts";
