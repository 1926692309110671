/**
 * Peers from a distributed hash table (DHT) that only the nodes of the cluster join.
 * @packageDocumentation
 */
export { DhtDiscovery } from "./dht-discovery.ts";

export type { DhtDiscoveryOptions } from "./dht-discovery.ts";
export type { DhtNodeOptions } from "./dht-node.ts";

/** @deprecated Use the names that begin with `Dht`. */
export { DhtDiscovery as HashTableDiscovery } from "./dht-discovery.ts";
export type { DhtDiscoveryOptions as HashTableDiscoveryOptions } from "./dht-discovery.ts";
export type { DhtNodeOptions as HashTableNodeOptions } from "./dht-node.ts";
