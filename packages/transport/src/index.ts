/**
 * Requests, messages and streams between authenticated peers, with a limit on every queue and buffer. This entry holds
 * what all backends share; `./libp2p` and `./memory` are the backends.
 * @packageDocumentation
 */
export { Endpoint } from "./endpoint.ts";
export { limits } from "./limits.ts";
export { Relay } from "./relay.ts";

export type { EndpointOptions } from "./endpoint.ts";
export type { LinkReceiver, SessionLink } from "./session-backend.ts";
export type { SessionBackend } from "./session-backend.ts";
export type { SessionLoad } from "./sessions/serving-traffic.ts";
export type { TransportLimits } from "./limits.ts";
export * from "./deprecated.ts";
