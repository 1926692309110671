/**
 * The acceptance suite for backends of the transport, which needs no test framework.
 * @packageDocumentation
 */
export { transportCases } from "@aspenjs/tls/internal/testing";

export type { HarnessEndpointOptions, TransportHarness } from "@aspenjs/tls/internal/testing";
