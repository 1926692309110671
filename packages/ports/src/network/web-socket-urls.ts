/** Converts between WebSocket URLs and multiaddrs. All nodes of a cluster may share one URL. */
import { AspenError } from "@aspenjs/runtime";

const EXAMPLE = "wss://example.com/aspen";

/**
 * The multiaddr of a `ws:` or `wss:` URL. Text that is no URL is returned as it is.
 * @throws AspenError `invalid_request`
 */
export function addressOfUrl(text: string): string {
  if (!text.includes("://")) return text;
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url === undefined || !/^wss?:\/\/[\w.:[\]-]+\/[^?#]*$/.test(url.href) || url.port === "0") {
    const rule = "it begins with wss:// or ws://, and has no user, query or fragment";
    throw new AspenError("invalid_request", `write the URL of a node like ${EXAMPLE}: ${rule}`);
  }
  const { protocol, hostname, port, pathname } = url;
  const family = hostname.startsWith("[") ? "ip6" : /^[\d.]+$/.test(hostname) ? "ip4" : "dns";
  const scheme = protocol === "wss:" ? `${port || 443}/tls/ws` : `${port || 80}/ws`;
  const path = pathname === "/" ? "" : `/http-path/${encodeURIComponent(pathname.slice(1))}`;
  return `/${family}/${hostname.replaceAll(/[[\]]/g, "")}/tcp/${scheme}${path}`;
}

/** Returns the URL path in the multiaddr of a WebSocket, or the empty string if it has none. */
export function webSocketPathOf(address: string): string {
  const [, encoded] = /\/http-path\/(?:%2F)?([^/]*)/i.exec(address) ?? [];
  // Only these harmless characters are decoded, so that an address cannot add a query or a line to an HTTP request.
  return encoded === undefined ? "" : `/${encoded.replaceAll(/%(?:2[4-6BCF]|3[ABD]|40)/gi, decodeURIComponent)}`;
}
