/**
 * The client for pages and workers. It dials WebSockets, and has no dependencies.
 * @packageDocumentation
 */
export * from "@aspenjs/client/libp2p";
