/**
 * Connects a client in a page or a worker, over WebSockets. It has the same names as the entry for Node.js.
 * @packageDocumentation
 */
export * from "./common-names.ts";
export { connect, connectLazily } from "./connect-in-page.ts";
