/**
 * Connects a client over the network, with nothing but a ticket. It has the values and types that an application needs,
 * so that one import is enough.
 * @packageDocumentation
 */
export * from "./common-names.ts";
export { connect, connectLazily } from "./connect.ts";
