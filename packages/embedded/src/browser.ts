/**
 * Aspen in a page or a worker. `connect` reaches a running cluster over WebSockets. A page cannot be a node.
 * @packageDocumentation
 */
export * from "@aspenjs/client/libp2p";
export { open, openMemory, replicate } from "./without-node.ts";
