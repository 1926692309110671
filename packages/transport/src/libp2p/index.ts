/**
 * The transport over libp2p: TCP, WebSockets, QUIC and relays.
 * @packageDocumentation
 */
export { createLibp2pTransport } from "./create-libp2p-transport.ts";
export { generateIdentity, readIdentity } from "@aspenjs/tls";
export { assertListenAddresses, peerIdOfAddress, relaysAmong } from "./addresses.ts";

export type { Identity } from "@aspenjs/tls";
export type { Libp2pTransportOptions } from "../links/transport-options.ts";
