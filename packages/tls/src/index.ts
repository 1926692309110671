/**
 * Requests, messages and streams between authenticated peers, over the TLS of Node.js.
 * @packageDocumentation
 */
export { generateIdentity, readIdentity } from "./links/identity.ts";

export type { Identity } from "./links/identity.ts";
