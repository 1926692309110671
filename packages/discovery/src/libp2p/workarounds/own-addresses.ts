/**
 * libp2p does not tell others a public address that it listens on until other peers have confirmed it, which no peer of
 * the DHT does. The nodes then find only their bootstrap address. Its list of addresses also throws, in timers
 * too, while the network interfaces cannot be listed, and that ends the process. This confirms every address that the
 * node listens on, and keeps the last known ones. `OwnAddresses` of the transport does the same for its endpoint.
 */
import type { Multiaddr } from "@multiformats/multiaddr";
import type { Logger } from "@aspenjs/api";

interface KnownAddress {
  readonly multiaddr: Multiaddr;
  readonly type: string;
  verified: boolean;
}

interface AddressComponents<Address extends KnownAddress> {
  readonly addressManager: { getAddressesWithMetadata(): Address[] };
}

/** A service of libp2p. It changes the list from which libp2p derives all that it tells others. */
export function confirmOwnAddresses(logger: Logger) {
  return <Address extends KnownAddress>({ addressManager }: AddressComponents<Address>): object => {
    const list = addressManager.getAddressesWithMetadata.bind(addressManager);
    let known: Address[] = [];
    let isHidden = false;
    addressManager.getAddressesWithMetadata = () => {
      try {
        known = list().map((one) => (one.type === "transport" ? { ...one, verified: true } : one));
        isHidden = false;
      } catch (error) {
        if (!isHidden) logger.log("warn", "the DHT cannot list the network interfaces", { error });
        isHidden = true;
      }
      return known;
    };
    return {};
  };
}
