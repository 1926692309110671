/**
 * Works around two problems with libp2p's list of its own addresses. First, libp2p does not advertise a public address
 * until other peers have confirmed it, which no peer of the DHT does, so nodes would find only their bootstrap address.
 * Second, the list throws while the network interfaces cannot be listed, also in timers, which ends the process. This
 * module confirms every address that the node listens on, and falls back to the last known ones. `OwnAddresses` of the
 * transport does the same for its endpoint.
 */
import type { Logger } from "@aspenjs/runtime";
import type { Multiaddr } from "@multiformats/multiaddr";

interface KnownAddress {
  readonly multiaddr: Multiaddr;
  readonly type: string;
  verified: boolean;
}

interface AddressComponents<Address extends KnownAddress> {
  readonly addressManager: { getAddressesWithMetadata(): Address[] };
}

/** Returns a libp2p service that patches the address manager, from which libp2p takes all addresses it advertises. */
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
