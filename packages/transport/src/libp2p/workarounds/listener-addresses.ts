/**
 * Makes libp2p's listeners get this machine's IP addresses from `InterfaceAddresses`. libp2p's own way of listing the
 * network interfaces can throw in a timer, which would end the process.
 */
import { isIP } from "node:net";
import type { Transport } from "@libp2p/interface";
import { getNetConfig, getThinWaistAddresses, ipPortToMultiaddr, isLinkLocalIp } from "@libp2p/utils";
import type { Multiaddr } from "@multiformats/multiaddr";
import { withAdaptedListeners } from "../adapted-listeners.ts";
import type { InterfaceAddresses } from "@aspenjs/tls/internal/system";

/** Returns the addresses at which peers reach a port that listens on `address`: one per interface for a wildcard. */
export function reachableAt(interfaces: InterfaceAddresses, address: Multiaddr, port: number): Multiaddr[] {
  const { host, type } = getNetConfig(address);
  if (host !== "0.0.0.0" && host !== "::") return getThinWaistAddresses(address, port);
  const family = type === "ip4" ? 4 : 6;
  const hosts = interfaces.all.filter((one) => isIP(one) === family && !isLinkLocalIp(one));
  return hosts.map((one) => ipPortToMultiaddr(one, port));
}

/** Wraps a libp2p transport so that its listeners get this machine's IP addresses from `interfaces`. */
export function withInterfaceAddresses<Components>(
  create: (components: Components) => Transport,
  interfaces: InterfaceAddresses,
): (components: Components) => Transport {
  return withAdaptedListeners(create, (listener, server) => {
    const listen = listener.listen.bind(listener);
    let address: Multiaddr | undefined;
    listener.listen = (asked) => {
      address = asked;
      return listen(asked);
    };
    listener.getAddrs = () => {
      const bound = server.address();
      if (address === undefined || bound === null || typeof bound === "string") return [];
      return reachableAt(interfaces, address, bound.port);
    };
  });
}
