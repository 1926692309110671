import type { PeerId } from "@aspenjs/ports";
import { webSocketPathOf } from "@aspenjs/ports/internal";
import { AspenError } from "@aspenjs/runtime";
import { isError, withoutToken } from "@aspenjs/runtime/internal";

/** A WebSocket that a peer can be dialled at. */
export interface WebSocketTarget {
  readonly url: string;
  readonly isSecure: boolean;
  /** Whether the host is this machine. Browsers allow such addresses without TLS, and reach them while offline. */
  readonly isLoopback: boolean;
  readonly peerId: PeerId | undefined;
}

/**
 * A client names the node that it wants in the WebSocket subprotocol, as this prefix and the peer id (TO2). That leaves
 * the URL as proxies and routers expect it.
 */
export const PEER_PROTOCOL_PREFIX = "aspen.";

export function protocolsFor(peerId: PeerId | undefined): string[] {
  return peerId === undefined ? [] : [PEER_PROTOCOL_PREFIX + peerId];
}

const PEER_ID = "12D3KooW[1-9A-HJ-NP-Za-km-z]{44}";
const HOST = "(?:(?:ip4|dns|dns4|dns6)/([\\p{L}\\p{N}_.-]+)|ip6/([\\da-fA-F:.]+))";
const ADDRESS = new RegExp(
  `^/${HOST}/tcp/(\\d{1,5})/(ws|wss|tls/ws)(?:/http-path/[^/\\s?#]+)?(?:/p2p/(${PEER_ID}))?$`,
  "u",
);
const LOOPBACK = /^(?:127(?:\.\d+){3}|\[::1\]|(?:.+\.)?localhost)$/;

/** Parses the multiaddr of a WebSocket. Returns `undefined` for any other text. */
export function webSocketTargetOf(address: string): WebSocketTarget | undefined {
  const [, name, ip6, port, protocol, peerId] = ADDRESS.exec(address) ?? [];
  if (protocol === undefined) return undefined;
  const isSecure = protocol !== "ws";
  const text = `${isSecure ? "wss" : "ws"}://${name ?? `[${ip6}]`}:${port}`;
  if (!URL.canParse(text)) return undefined;
  const { origin, hostname } = new URL(text);
  return { url: origin + webSocketPathOf(address), isSecure, isLoopback: LOOPBACK.test(hostname), peerId };
}

/** Returns the WebSocket target of an address, or an error that says why a page of this origin cannot dial it (TW6). */
export function dialableTargetOf(address: string, origin: string | undefined): WebSocketTarget | AspenError {
  const target = webSocketTargetOf(address);
  if (target === undefined) {
    const remedy = "let the nodes announce a ws:// or wss:// URL, and issue a new ticket";
    return undialable(address, `a page connects only over WebSockets, and ${address} is not one: ${remedy}`);
  }
  if (target.isSecure || target.isLoopback || origin?.startsWith("https:") !== true) return target;
  return insecure(address, target);
}

/**
 * Turns an exception of the `WebSocket` constructor into an error with advice. It advises TLS only if the browser has
 * refused an address without TLS.
 */
export function constructorError(address: string, target: WebSocketTarget, cause: unknown): AspenError {
  const { url, isSecure } = target;
  const isForbidden = isError(cause) && cause.name === "SecurityError";
  if (isForbidden && !isSecure && !target.isLoopback) return insecure(address, target, cause);
  const remedy = isForbidden
    ? "check that connect-src of a Content-Security-Policy allows the address, and that browsers do not block its port"
    : "check the address, and any script or extension that replaces WebSocket";
  return undialable(
    address,
    `the page cannot open a WebSocket to ${url} (${String(cause)}): ${remedy}`,
    { url },
    cause,
  );
}

function insecure(address: string, { url }: WebSocketTarget, cause?: unknown): AspenError {
  const remedy = "let the nodes announce a proxy with TLS, by its wss:// URL, and issue a new ticket";
  return undialable(address, `the browser does not let this page connect to ${url}: ${remedy}`, { url }, cause);
}

function undialable(address: string, message: string, details = {}, cause?: unknown): AspenError {
  return new AspenError("unsupported", message, { details: { address: withoutToken(address), ...details }, cause });
}
