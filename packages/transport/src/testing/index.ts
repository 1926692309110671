/**
 * The acceptance suite for backends of the transport, which needs no test framework. The clock and the random numbers
 * for deterministic tests are those of `@aspenjs/runtime/deterministic`.
 * @packageDocumentation
 */
export { createVirtualClock } from "@aspenjs/runtime/deterministic";
export { transportCases } from "./transport-cases.ts";
export { createSeededRandom } from "./transport-harness.ts";

export type { HarnessEndpointOptions, TransportHarness } from "./transport-harness.ts";
export type { VirtualClock, VirtualClockOptions } from "@aspenjs/runtime/deterministic";
