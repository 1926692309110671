// For the other packages of Aspen. Any release may change or remove these names.
export { RELAY_PROTOCOL, RELAYED_PROTOCOL } from "./relay.ts";
export { parseAllowedOrigins } from "./origins/allowed-origins.ts";
export { onWake } from "./websocket/page-events.ts";
export { sameIdentityError } from "@aspenjs/tls/internal";
export type { LocalRoute } from "./local-route.ts";
export type { AuthenticatingHandlers } from "@aspenjs/tls/internal";
export { decodeWireError, encodeWireError } from "@aspenjs/tls/internal";
