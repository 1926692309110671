/**
 * Requests, messages and streams between authenticated peers, over the TLS of Node.js.
 * @packageDocumentation
 */
export { generateIdentity, readIdentity } from "./links/identity.ts";
export { peerIdOfPublicKey } from "./peer-id.ts";
export { createTlsTransport } from "./tls/create-tls-transport.ts";

export type { Identity } from "./links/identity.ts";
export type { TlsTransportOptions } from "./tls/create-tls-transport.ts";
