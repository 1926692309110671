/** Parses network addresses as people write them, for all programs and options, without loading a multiaddr library. */
import { isIrohAddress } from "@aspenjs/ports/internal";
import { AspenError } from "@aspenjs/runtime";
import { shownAddress, withoutToken } from "@aspenjs/runtime/internal";

const PORT_MAX = 65_535;
const HOST_AND_PORT = /^(?:\[([^\]]+)\]|([^:/[\]]+)):(\d{1,5})$/;
const IP4 = /^(?:(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(?:\.(?!$)|$)){4}$/;
const NAME = /^[\p{L}\p{N}_][\p{L}\p{N}_.-]*$/u;
const MULTIADDR = /^(?:\/ip6zone\/[^/]+)?\/(ip4|ip6|dns[46]?)\/([^/]+)\/(?:tcp|udp)\/(\d{1,5})(\/.*)?$/;
const AFTER_PORT = /^(?:\/(?:wss?|tls|quic-v1|p2p-circuit|(?:p2p|ipfs|sni|http-path)\/[^/\s]+))*\/?$/;
/** Matches a `/dnsaddr` multiaddr, which has no port because libp2p resolves it through the DNS. */
const DNSADDR = /^\/dnsaddr\/[^/\s]+(?:\/p2p\/[^/\s]+)?$/;
const SHOWN_CHARACTERS_MAX = 200;

/**
 * The multiaddr of `host:port`, `[IPv6]:port` or a multiaddr.
 * @throws AspenError `invalid_request`
 */
export function parseNodeAddress(text: string): string {
  const address = DNSADDR.test(text) ? text : multiaddrOf(text, 1);
  if (address !== undefined) return address;
  throw malformed(text, "host:port or a multiaddr such as /ip4/127.0.0.1/tcp/7600");
}

/**
 * Converts an address to listen on into a multiaddr, like `parseNodeAddress`. A port alone, with or without a colon,
 * means all IPv4 interfaces, and port 0 means any free port.
 * @throws AspenError `invalid_request`
 */
export function parseListenAddress(text: string): string {
  const withHost = text.replace(/^:?(?=\d+$)/, "0.0.0.0:").replace(/^localhost:/, "127.0.0.1:");
  const address = multiaddrOf(withHost, 0);
  if (address !== undefined) return address;
  throw malformed(text, ":port, host:port or a multiaddr such as /ip4/0.0.0.0/tcp/7600");
}

function multiaddrOf(text: string, portMin: number): string | undefined {
  const isPort = (digits: string): boolean => Number(digits) >= portMin && Number(digits) <= PORT_MAX;
  if (text.startsWith("/")) {
    const [, protocol, host = "", port = "", rest = ""] = MULTIADDR.exec(text) ?? [];
    return protocol !== undefined &&
      isHost(protocol, host) &&
      isPort(port) &&
      (AFTER_PORT.test(rest) || isIrohAddress(text))
      ? text
      : undefined;
  }
  const [, bracketed, name = "", port] = HOST_AND_PORT.exec(text) ?? [];
  const protocol = bracketed === undefined ? (/^[\d.]+$/.test(name) ? "ip4" : "dns") : "ip6";
  const host = bracketed ?? name;
  return port !== undefined && isHost(protocol, host) && isPort(port)
    ? `/${protocol}/${host}/tcp/${Number(port)}`
    : undefined;
}

function isHost(protocol: string, host: string): boolean {
  if (protocol === "ip6") return /^[\da-f:.]+$/i.test(host) && URL.canParse(`tcp://[${host}]`);
  return (protocol === "ip4" ? IP4 : NAME).test(host);
}

function malformed(text: string, forms: string): AspenError {
  return new AspenError(
    "invalid_request",
    `"${shownAddress(text).slice(0, SHOWN_CHARACTERS_MAX)}" is not an address; use ${forms}`,
  );
}

/**
 * Shortens a plain TCP multiaddr to `host:port` for messages. Other addresses only lose their token, if they have one.
 */
export function shortAddress(address: string): string {
  const [, protocol, host, port] = /^\/(ip4|ip6|dns)\/([^/]+)\/tcp\/(\d+)$/.exec(address) ?? [];
  if (protocol === undefined) return withoutToken(address);
  return protocol === "ip6" ? `[${host}]:${port}` : `${host}:${port}`;
}
