// For the other packages of Aspen. Any release may change or remove these names.
export { createMemoryNetwork } from "./memory-network.ts";

export type { MemoryNetwork, MemoryNetworkOptions, MemoryTransportOptions } from "./memory-network.ts";
export type { Corruption, Delay, FaultCounts, NetworkFaults, Partition } from "./network-faults.ts";
