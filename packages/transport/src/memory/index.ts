/**
 * The in-memory transport: deterministic, with controls for delays, partitions, crashes and corruption.
 * @packageDocumentation
 */
export { createMemoryNetwork } from "@aspenjs/tls/internal/memory";

export type { MemoryNetwork, MemoryNetworkOptions, MemoryTransportOptions } from "@aspenjs/tls/internal/memory";
export type { Corruption, Delay, FaultCounts, NetworkFaults, Partition } from "@aspenjs/tls/internal/memory";
