/**
 * The transport of clients. It dials over TLS, and loads libp2p only for an address or peer that needs it.
 * @packageDocumentation
 */
export { createClientTransport } from "./create-client-transport.ts";

export type { ClientTransportOptions } from "@aspenjs/tls/internal";
