// For the other packages of Aspen. Any release may change or remove these names.
export { dialError } from "../links/dial-error.ts";
export { HandshakeQueue, LISTEN_BACKLOG, waitingSocketsMaxOf } from "../links/handshake-queue.ts";
export { generateIdentity, generateIdentityKey, readIdentity } from "../links/identity.ts";
export { IncomingHandshakes } from "../links/incoming-handshakes.ts";
export { InterfaceAddresses } from "../links/interface-addresses.ts";
export { createLinkParts } from "../links/link-parts.ts";
export { lastPeerIn, tcpAddressOf } from "../links/tcp-address.ts";
export { createTlsIdentity, decodeCertificate } from "../tls/certificate.ts";
export { TlsConnections } from "../tls/tls-connections.ts";
export { TlsLink } from "../tls/tls-link.ts";

export type { Identity } from "../links/identity.ts";
export type { LinkParts } from "../links/link-parts.ts";
export type { TcpAddress } from "../links/tcp-address.ts";
export type { TlsIdentity } from "../tls/certificate.ts";
