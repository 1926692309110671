/**
 * Shows queues in bull-board.
 * @packageDocumentation
 */
export type { AdapterClient, ClientSource } from "../client.ts";
export { AspenAdapter } from "./adapter.ts";
