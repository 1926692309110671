/** Listeners of libp2p that find their addresses through `InterfaceAddresses`, whose head says why. */
import { isIP } from "node:net";
import type { Transport } from "@libp2p/interface";
import { getNetConfig, getThinWaistAddresses, ipPortToMultiaddr, isLinkLocalIp } from "@libp2p/utils";
import type { Multiaddr } from "@multiformats/multiaddr";
import { withAdaptedListeners } from "../adapted-listeners.ts";
import type { InterfaceAddresses } from "../../links/interface-addresses.ts";

/** Where others reach a port that listens on `address`. */
export function reachableAt(interfaces: InterfaceAddresses, address: Multiaddr, port: number): Multiaddr[] {
  const { host, type } = getNetConfig(address);
  if (host !== "0.0.0.0" && host !== "::") return getThinWaistAddresses(address, port);
  const family = type === "ip4" ? 4 : 6;
  const hosts = interfaces.all.filter((one) => isIP(one) === family && !isLinkLocalIp(one));
  return hosts.map((one) => ipPortToMultiaddr(one, port));
}

/** The same libp2p transport, whose listeners find their addresses through `interfaces`. */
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
