/**
 * Peers from a distributed hash table (DHT) that only the nodes of the cluster join.
 * @packageDocumentation
 */
export { HashTableDiscovery } from "./hash-table-discovery.ts";

export type { HashTableDiscoveryOptions } from "./hash-table-discovery.ts";
export type { HashTableNodeOptions } from "./hash-table-node.ts";
