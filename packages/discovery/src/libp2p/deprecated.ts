// Earlier releases exported these names from `@aspenjs/discovery/libp2p`.
export {
  /** @deprecated Use `DhtDiscovery`. */ DhtDiscovery as HashTableDiscovery,
  /** @deprecated Use `DhtDiscoveryOptions`. */ type DhtDiscoveryOptions as HashTableDiscoveryOptions,
} from "./dht-discovery.ts";
export type { /** @deprecated Use `DhtNodeOptions`. */ DhtNodeOptions as HashTableNodeOptions } from "./dht-node.ts";
