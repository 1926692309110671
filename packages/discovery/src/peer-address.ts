/**
 * Addresses as text in multiaddr form: parts separated by slashes, of which the last may name the peer, as in
 * `/ip4/10.0.0.7/tcp/7600/p2p/12D3…`. This package checks their form only; the transport knows what the parts mean.
 */
import type { PeerId } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { checkTexts } from "./arguments.ts";
import { limits } from "./limits.ts";

export interface NamedAddress {
  readonly address: string;
  /** The peer that is said to listen there, if the address names one. */
  readonly peerId: PeerId | undefined;
}

/** Printable ASCII without spaces, because addresses are written to logs and DNS records as they are (DA3). */
const ADDRESS = /^(?:\/[!-.0-~]+)+$/;
const PEER_ID = /^[0-9A-Za-z]+$/;
const PEER_PART = "/p2p/";
const LOOPBACK = /^\/(?:ip4\/127\.|ip6\/::1\/)/;
/** DNS text records of libp2p: `dnsaddr=/ip4/10.0.0.7/tcp/7600/p2p/12D3…`. */
const DNSADDR_PREFIX = "dnsaddr=";

export function isAddress(text: string): boolean {
  return text.length <= limits.addressBytesMax && ADDRESS.test(text);
}

export function isPeerId(text: string): boolean {
  return text.length <= limits.peerIdBytesMax && PEER_ID.test(text);
}

/** Splits an address and the peer id at its end. `undefined` for text that is malformed or has a peer id alone. */
export function parsePeerAddress(text: string): NamedAddress | undefined {
  const at = text.lastIndexOf(PEER_PART);
  const peerId = at === -1 ? "" : text.slice(at + PEER_PART.length);
  if (!isPeerId(peerId)) return isAddress(text) ? { address: text, peerId: undefined } : undefined;
  const address = text.slice(0, at);
  return isAddress(address) ? { address, peerId } : undefined;
}

export function formatPeerAddress(address: string, peerId: PeerId): string {
  return `${address}${PEER_PART}${peerId}`;
}

/** Parses a `dnsaddr=` text record. Returns `undefined` for other text records, which the same DNS name may have. */
export function parseDnsaddr(text: string): NamedAddress | undefined {
  return text.startsWith(DNSADDR_PREFIX) ? parsePeerAddress(text.slice(DNSADDR_PREFIX.length)) : undefined;
}

export function formatDnsaddr(address: string, peerId: PeerId): string {
  return `${DNSADDR_PREFIX}${formatPeerAddress(address, peerId)}`;
}

/** Whether a machine that dials the address reaches itself. */
export function isLoopback(address: string): boolean {
  return LOOPBACK.test(address);
}

/**
 * The addresses that a node reports as its own, without its peer id. Loopback addresses are left out if there are
 * others: a node that listens on all interfaces has one, and other machines cannot use it.
 * @throws AspenError `invalid_request` for too many addresses or a malformed one
 */
export function ownAddresses(texts: readonly string[]): readonly string[] {
  checkTexts(texts, "addresses");
  const all = texts.map((text) => {
    const parsed = parsePeerAddress(text);
    if (parsed !== undefined) return parsed.address;
    throw new AspenError("invalid_request", `an address is a multiaddr of at most ${limits.addressBytesMax} bytes`);
  });
  const reachable = all.filter((address) => !isLoopback(address));
  const addresses = [...new Set(reachable.length > 0 ? reachable : all)];
  if (addresses.length <= limits.addressesMax) return addresses;
  throw new AspenError("invalid_request", `a node has at most ${limits.addressesMax} addresses`, {
    details: { size: addresses.length, max: limits.addressesMax },
  });
}
