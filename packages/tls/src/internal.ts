// For the other packages of Aspen. Any release may change or remove these names.
export { checkClientOptions, TEXTS, TRANSPORT_FIELDS, TRANSPORT_NAMES } from "./arguments/option-checks.ts";
export { CallingEndpoint } from "./calling-endpoint.ts";
export { Endpoint } from "./endpoint.ts";
export { FRAME_KINDS } from "./frames/frame-kind.ts";
export { decodeWireError, encodeWireError } from "./frames/wire-error.ts";
export { limits, resolveLimits } from "./limits.ts";
export { CLOSE_TIMEOUT_MS, LINK_CLOSED } from "./link-state.ts";
export { peerIdOfPublicKey } from "./peer-id.ts";
export { callerGaveUp, deadlinePassed, errorFrom, queueFull, sameIdentityError, violation } from "./transport-error.ts";

export type { EndpointOptions } from "./endpoint.ts";
export type { TransportLimits } from "./limits.ts";
export type { LinkState } from "./link-state.ts";
export type { AuthenticatingHandlers } from "./protocols/protocol-registry.ts";
export type { LinkReceiver, SessionBackend, SessionLink } from "./session-backend.ts";
export type { SessionLoad } from "./sessions/serving-traffic.ts";
export type { ProtocolViolation } from "./transport-error.ts";
export type { ClientTransportOptions } from "./transport-options.ts";
