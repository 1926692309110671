/**
 * Links through routers over iroh, and a relay that holds no data. Nodes and clients load this package by themselves for
 * an address with `/iroh`.
 * @packageDocumentation
 */
export { createIrohBackend } from "./system/create-backend.ts";
export { startRelay } from "./system/relay/start-relay.ts";

export type { IrohBackendOptions } from "./system/backend-base.ts";
export type { RelayOptions, RunningRelay } from "./system/relay/start-relay.ts";
