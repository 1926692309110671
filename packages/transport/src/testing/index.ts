/**
 * The acceptance suite for backends of the transport, which needs no test framework.
 * @packageDocumentation
 */
export { transportCases } from "./transport-cases.ts";
export { createSeededRandom } from "./transport-harness.ts";

export type { HarnessEndpointOptions, TransportHarness } from "./transport-harness.ts";
export * from "./deprecated.ts";
