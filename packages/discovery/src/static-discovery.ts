import type { FoundPeer, PeerDiscovery, PeerId } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { copyData } from "@aspenjs/codec/internal";
import { A_FUNCTION } from "@aspenjs/runtime/internal";
import { checkTexts } from "./arguments.ts";
import { limits } from "./limits.ts";
import { ownAddresses, parsePeerAddress } from "./peer-address.ts";

/** Reports peers from a fixed list, such as a configuration file. Their addresses do not expire. */
export class StaticDiscovery implements PeerDiscovery {
  #peers: readonly FoundPeer[];
  #onFound: ((peer: FoundPeer) => void) | undefined;

  /** @throws AspenError `invalid_request`, naming the text that does not have both an address and a peer id */
  constructor(addresses: readonly string[]) {
    this.#peers = peersOf(addresses);
  }

  async start(onFound: (peer: FoundPeer) => void): Promise<void> {
    A_FUNCTION(onFound, "onFound");
    this.#onFound = onFound;
    for (const peer of this.#peers) onFound(copyData(peer));
  }

  /** Replaces the list, for example when the configuration has changed. Throws as the constructor does. */
  setPeers(addresses: readonly string[]): void {
    this.#peers = peersOf(addresses);
    for (const peer of this.#peers) this.#onFound?.(copyData(peer));
  }

  /** Only validates the addresses, because a list cannot report them to others. */
  setOwnAddresses(addresses: readonly string[]): void {
    ownAddresses(addresses);
  }

  stop(): Promise<void> {
    this.#onFound = undefined;
    return Promise.resolve();
  }
}

function peersOf(texts: readonly string[]): readonly FoundPeer[] {
  checkTexts(texts, "addresses");
  const addressesByPeer = new Map<PeerId, Set<string>>();
  for (const text of texts) {
    const { address, peerId } = parsePeerAddress(text) ?? {};
    if (address === undefined || peerId === undefined) {
      throw new AspenError(
        "invalid_request",
        `"${text}" is not an address with a peer id: write /ip4/10.0.0.7/tcp/7600/p2p/ID`,
      );
    }
    const addresses = addressesByPeer.get(peerId) ?? new Set();
    addressesByPeer.set(peerId, addresses.add(address));
  }
  if (addressesByPeer.size > limits.peersMax) {
    throw new AspenError("invalid_request", `a list has at most ${limits.peersMax} peers`);
  }
  return Array.from(addressesByPeer, ([peerId, addresses]) => {
    if (addresses.size <= limits.addressesMax) {
      return { peerId, addresses: [...addresses], source: "static", expiresAtMs: Number.POSITIVE_INFINITY };
    }
    throw new AspenError("invalid_request", `${peerId} has more than ${limits.addressesMax} addresses`);
  });
}
