/**
 * The transport of clients in a page or a worker. It dials WebSockets.
 * @packageDocumentation
 */
export { createPageTransport as createClientTransport } from "../websocket/create-page-transport.ts";

export type { ClientTransportOptions } from "@aspenjs/tls/internal";
