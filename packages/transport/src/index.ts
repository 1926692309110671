/**
 * Requests, messages and streams between authenticated peers, with a limit on every queue and buffer. This entry holds
 * what all backends share; `./libp2p` and `./memory` are the backends.
 * @packageDocumentation
 */
export { Endpoint } from "@aspenjs/tls/internal";
export { limits, peerIdOfPublicKey } from "@aspenjs/tls/internal";

export type { EndpointOptions } from "@aspenjs/tls/internal";
export type { LinkReceiver, SessionLink } from "@aspenjs/tls/internal";
export type { SessionBackend } from "@aspenjs/tls/internal";
export type { SessionLoad } from "@aspenjs/tls/internal";
export type { TransportLimits } from "@aspenjs/tls/internal";
