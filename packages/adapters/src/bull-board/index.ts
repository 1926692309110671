/**
 * Shows queues in bull-board.
 * @packageDocumentation
 */
export { AspenAdapter } from "./adapter.ts";
