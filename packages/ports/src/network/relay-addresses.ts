/** Helpers for addresses that lead through a relay, which is either an iroh relay server or a member of the cluster. */
import { AspenError } from "@aspenjs/runtime";

const IROH = /^\/(?:ip[46]|dns)\/[\w.:-]+\/tcp\/\d+(?:\/tls)?\/iroh(?:\/token\/[\w.~=+-]+)?(?:\/p2p\/\w+)?$/;
/**
 * The longest iroh address. With a peer id appended, it must fit the 190 bytes that discovery allows for an address.
 */
const IROH_CHARACTERS_MAX = 133;

export function isIrohAddress(address: string): boolean {
  return IROH.test(address);
}

/**
 * Converts the URL of an iroh relay into the address to listen on. Error messages never contain the URL's token.
 * @throws AspenError `invalid_request`
 */
export function irohAddressOf(url: string): string {
  const [, secure, token, name, ip6, port = secure ? 443 : 80] =
    /^http(s?):\/\/(?:([^@/]+)@)?(?:([\w.-]+)|\[([\da-fA-F:.]+)\])(?::([1-9]\d*))?\/?$/.exec(url) ?? [];
  const host = name === undefined ? `ip6/${ip6 ?? ""}` : `${/^[\d.]+$/.test(name) ? "ip4" : "dns"}/${name}`;
  const address = `/${host}/tcp/${port}${secure ? "/tls" : ""}/iroh${token ? `/token/${token}` : ""}`;
  if (URL.canParse(url) && isIrohAddress(address) && address.length <= IROH_CHARACTERS_MAX) return address;
  const form = "http://TOKEN@HOST:PORT or https://…, without a path";
  throw new AspenError(
    "invalid_request",
    `the URL of a relay is ${form}, and has up to 100 characters for token and host`,
  );
}

/** The relays of iroh that these addresses of peers lead through, as addresses to listen on. */
export function irohRelaysOf(addresses: readonly string[]): string[] {
  return [...new Set(addresses.filter(isIrohAddress).map((address) => address.replace(/\/p2p\/\w+$/, "")))];
}

/** The address of the node that an address with `/p2p-circuit` leads through. */
export function relayNodeOf(address: string): string | undefined {
  return /^(.+)\/p2p-circuit\b/.exec(address)?.[1];
}
