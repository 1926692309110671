import type { PeerAddress, PeerId } from "@aspenjs/ports";
import { isIrohAddress } from "@aspenjs/ports/internal";
import { AspenError } from "@aspenjs/runtime";
import { lastPeerIn } from "@aspenjs/tls/internal/system";
import { CODE_P2P, CODE_P2P_CIRCUIT, multiaddr, type Component, type Multiaddr } from "@multiformats/multiaddr";
import { anInteger, aText } from "@aspenjs/runtime/internal";
import { limits, TEXTS } from "@aspenjs/tls/internal";

/** How the bytes of a connection travel. */
type TransportKind = "tcp" | "quic" | "websocket" | "secure-websocket" | "relay";

/**
 * The parts of an address that leads through a relay (`/p2p-circuit`). Without a target peer, it is an address to
 * listen on, which makes this node reachable through that relay.
 */
interface RelayedAddress {
  readonly relay: { readonly peerId: PeerId; readonly address: string };
  readonly target: PeerId | undefined;
}

const A_TEXT = aText();
const A_COUNT = anInteger();

const HOSTS: ReadonlySet<string> = new Set(["ip4", "ip6", "dns", "dns4", "dns6"]);

/** The kind of transport, keyed by the protocol names that follow the host in an address, leaving out peer ids. */
const TRANSPORT_KINDS: ReadonlyMap<string, TransportKind> = new Map([
  ["tcp", "tcp"],
  ["udp/quic-v1", "quic"],
  ["tcp/ws", "websocket"],
  ["tcp/wss", "secure-websocket"],
  ["tcp/tls/ws", "secure-websocket"],
]);

const ADVICE =
  "write /ip4/HOST/tcp/PORT or /ip6/HOST/tcp/PORT, with /ws at the end for WebSockets, or /ip4/HOST/udp/PORT/quic-v1; " +
  "to be reached through another node, write its address with /p2p/ID/p2p-circuit at the end";

/**
 * Parses a multiaddr.
 * @throws AspenError `invalid_request`, naming the text that is not a multiaddr
 */
export function parseAddress(address: string): Multiaddr {
  try {
    const parsed = multiaddr(address);
    // The library parses text with an unpaired surrogate, but throws whenever it formats that address. Formatting it
    // once here turns that into a parse error.
    parsed.toString();
    return parsed;
  } catch (cause) {
    throw new AspenError("invalid_request", `"${address}" is not a multiaddr`, { cause });
  }
}

/** The peer in the last `/p2p/` part of an address. Throws `invalid_request` for text that is not a multiaddr. */
export function peerIdOfAddress(address: string): PeerId | undefined {
  A_TEXT(address, "address");
  return isIrohAddress(address) ? lastPeerIn(address) : peerIdOf(parseAddress(address));
}

/** Returns the address with the expected peer's id in it, so that libp2p checks the key of the peer that answers. */
export function addressOfPeer(address: string, expected: PeerId | undefined): Multiaddr {
  const parsed = parseAddress(address);
  if (expected === undefined) return parsed;
  const named = peerIdOf(parsed);
  if (named === undefined) return parsed.encapsulate(`/p2p/${expected}`);
  if (named !== expected) throw new AspenError("invalid_request", "the address names another peer");
  return parsed;
}

/** Returns the kind of transport that an address needs, or `undefined` if this package cannot use the address. */
export function transportKindOf(address: Multiaddr): TransportKind | undefined {
  return relayedAddressOf(address) === undefined ? directTransportKindOf(address.getComponents()) : "relay";
}

/**
 * Splits an address of the form `RELAY_ADDRESS/p2p/RELAY/p2p-circuit[/p2p/TARGET]`, where the relay's address is a
 * direct one. Returns `undefined` for any other address.
 */
export function relayedAddressOf(address: Multiaddr): RelayedAddress | undefined {
  const parts = address.getComponents();
  const circuit = parts.findIndex(({ code }) => code === CODE_P2P_CIRCUIT);
  const before = parts.slice(0, Math.max(circuit, 0));
  const after = parts.slice(circuit + 1);
  const relay = before.at(-1);
  if (relay?.code !== CODE_P2P || relay.value === undefined) return undefined;
  if (directTransportKindOf(before) === undefined) return undefined;
  if (after.length > 1 || after.some(({ code }) => code !== CODE_P2P)) return undefined;
  return { relay: { peerId: relay.value, address: multiaddr(before).toString() }, target: after[0]?.value };
}

/**
 * Checks that a node can listen on each of the addresses, and that they name at most `relaysMax` relays.
 * @throws AspenError `invalid_request`, naming the address that is malformed or cannot be listened on
 */
export function assertListenAddresses(listen: readonly string[], relaysMax = limits.relaysMax): void {
  TEXTS(listen, "listen");
  A_COUNT(relaysMax, "relaysMax");
  for (const address of listen) assertListenAddress(address);
  if (relaysAmong(listen).length + listen.filter(isIrohAddress).length > relaysMax) {
    throw new AspenError("invalid_request", `a node listens at ${relaysMax} relays at most`);
  }
}

/** The relays among the addresses to listen on, each with all its addresses. */
export function relaysAmong(listen: readonly string[]): readonly PeerAddress[] {
  TEXTS(listen, "listen");
  const relays = new Map<PeerId, string[]>();
  for (const text of listen.filter((address) => !isIrohAddress(address))) {
    const relay = relayedAddressOf(parseAddress(text))?.relay;
    if (relay !== undefined) relays.set(relay.peerId, [...(relays.get(relay.peerId) ?? []), relay.address]);
  }
  return [...relays].map(([peerId, addresses]) => ({ peerId, addresses }));
}

function assertListenAddress(address: string): void {
  if (isIrohAddress(address) && lastPeerIn(address) === undefined) return;
  const parsed = parseAddress(address);
  const kind = transportKindOf(parsed);
  if (kind === "websocket" && address.includes("/http-path/")) {
    throw new AspenError(
      "invalid_request",
      `nothing can listen on "${address}": a port takes every path, so name the path only in announce`,
    );
  }
  if (kind === "tcp" || kind === "quic" || kind === "websocket") return;
  if (kind === "relay" && relayedAddressOf(parsed)?.target === undefined) return;
  const why =
    kind === "secure-websocket" ? "listen on /tcp/PORT/ws, and let a proxy in front of the port do TLS" : ADVICE;
  throw new AspenError("invalid_request", `nothing can listen on "${address}": ${why}`);
}

function directTransportKindOf(parts: readonly Component[]): TransportKind | undefined {
  const [host, ...rest] = parts.flatMap(({ code, name }) => (code === CODE_P2P ? [] : [name]));
  return host !== undefined && HOSTS.has(host)
    ? TRANSPORT_KINDS.get(rest.join("/").replace(/(?<=\/wss?)\/http-path$/, ""))
    : undefined;
}

function peerIdOf(address: Multiaddr): PeerId | undefined {
  return address.getComponents().findLast(({ code }) => code === CODE_P2P)?.value;
}
