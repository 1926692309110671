/**
 * The acceptance suite for implementations of `PeerDiscovery`, which needs no test framework, and a DNS server for
 * tests.
 * @packageDocumentation
 */
export { discoveryCases } from "./discovery-cases.ts";
export { NameServer } from "./name-server.ts";

export type { DiscoveryHarness, PeerTrio } from "./discovery-harness.ts";
export type { ServiceRecord } from "./name-server.ts";
