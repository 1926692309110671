/**
 * libp2p does not report a public address that it listens on until other peers have confirmed it, and it starts without
 * error when it cannot listen on IPv6 but can on IPv4. In a cluster no peer confirms addresses, so a member would
 * report none and no other member would dial it. This service reports every address that the node listens on, and those
 * that are missing.
 */
import { addressOfUrl, isWebSocketAddress, selectAddresses } from "@aspenjs/ports/internal";
import { loopbackAddressLast } from "@libp2p/utils";
import { CODE_P2P, multiaddr as multiaddrOf, type Component, type Multiaddr } from "@multiformats/multiaddr";
import { parseAddress } from "../addresses.ts";

interface AddressComponents {
  readonly peerId: { toString(): string };
  readonly addressManager: {
    getListenAddrs(): readonly Multiaddr[];
    getAddressesWithMetadata(): readonly KnownAddress[];
  };
}

interface KnownAddress {
  readonly multiaddr: Multiaddr;
  readonly type: string;
  readonly verified: boolean;
}

/** Wildcards in an address to listen on: every interface, or any free port. */
const WILDCARDS: ReadonlySet<string | undefined> = new Set(["0.0.0.0", "::", "0"]);

/** Matches the hosts that reach a listener on all interfaces of this machine, although no interface lists them. */
const THIS_MACHINE = /^(?:127\.|0\.0\.0\.0$|::$)/;

export class OwnAddresses {
  readonly #components: AddressComponents;
  readonly #announced: readonly string[];
  readonly #isReplaced: (address: string) => boolean;

  /**
   * @param announce the addresses to report instead of those that the node listens on
   * @throws AspenError `invalid_request` for a malformed address
   */
  constructor(components: AddressComponents, announce: readonly string[]) {
    this.#components = components;
    this.#announced = announce.map((text) => parseAddress(addressOfUrl(text)).toString());
    // An announced URL (or multiaddr with an HTTP path) may be a load balancer that leads to any node. So if only URLs
    // are announced, they replace only the WebSocket addresses: nodes still need direct addresses for each other.
    const hasOnlyUrls = announce.every((text) => text.includes("://") || text.includes("/http-path/"));
    this.#isReplaced = (address) => announce.length > 0 && (!hasOnlyUrls || isWebSocketAddress(address));
  }

  /**
   * The addresses that other nodes can dial, each with this node's peer id. WebSocket addresses come last, because they
   * are the slowest.
   */
  get all(): readonly string[] {
    const own = [
      ...this.#announced,
      ...this.#listening()
        .map(String)
        .filter((address) => !this.#isReplaced(address)),
    ];
    const suffix = `/p2p/${this.#components.peerId.toString()}`;
    return selectAddresses(
      own.map((address) => (address.endsWith(suffix) ? address : `${address}${suffix}`)),
      own.length,
    );
  }

  /** Addresses that the node should listen on and does not. */
  get missing(): readonly string[] {
    const { addressManager } = this.#components;
    const listening = addressManager.getAddressesWithMetadata().map(({ multiaddr }) => multiaddr);
    const missing = addressManager.getListenAddrs().filter((asked) => !listening.some((one) => matches(asked, one)));
    return missing.map((address) => address.toString());
  }

  /**
   * Whether the address leads directly to a listener of this node. IP addresses are compared in their normalized form.
   */
  listensAt(address: Multiaddr): boolean {
    const [host, ...rest] = partsOf(multiaddrOf(address.bytes));
    if (host === undefined) return false;
    const asked = this.#components.addressManager.getListenAddrs();
    return this.#listening().some((listening) => {
      const [own] = partsOf(multiaddrOf(listening.bytes));
      if (own?.code !== host.code || !multiaddrOf([own, ...rest]).equals(multiaddrOf(partsOf(listening)))) return false;
      const isOnAll = asked.some((one) => WILDCARDS.has(partsOf(one)[0]?.value) && matches(one, listening));
      return own.value === host.value || (isOnAll && THIS_MACHINE.test(host.value ?? ""));
    });
  }

  /**
   * Returns the addresses that the node listens on. Loopback addresses come last, because another machine that dials
   * them reaches itself.
   */
  #listening(): readonly Multiaddr[] {
    const asked = this.#components.addressManager.getListenAddrs();
    // libp2p groups the addresses by transport. They are sorted back into the order of the option `listen`, which is
    // the order of preference.
    const rank = (address: Multiaddr): number => [...asked, address].findIndex((one) => matches(one, address));
    return this.#components.addressManager
      .getAddressesWithMetadata()
      .filter(({ type, verified }) => type === "transport" || verified)
      .map(({ multiaddr }) => multiaddr)
      .toSorted((left, right) => loopbackAddressLast(left, right) || rank(left) - rank(right));
  }
}

function matches(asked: Multiaddr, listening: Multiaddr): boolean {
  const askedParts = partsOf(asked);
  const parts = partsOf(listening);
  return (
    parts.length === askedParts.length &&
    askedParts.every(({ code, value }, index) => {
      const part = parts[index];
      return part?.code === code && (WILDCARDS.has(value) || part.value === value);
    })
  );
}

function partsOf(address: Multiaddr): Component[] {
  return address.getComponents().filter(({ code }) => code !== CODE_P2P);
}
