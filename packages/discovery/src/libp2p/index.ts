/**
 * Peers from a distributed hash table (DHT) that only the nodes of the cluster join.
 * @packageDocumentation
 */
export { DhtDiscovery } from "./dht-discovery.ts";

export type { DhtDiscoveryOptions } from "./dht-discovery.ts";
export type { DhtNodeOptions } from "./dht-node.ts";
