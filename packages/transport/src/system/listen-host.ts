import { isIrohAddress } from "@aspenjs/api/internal";
import { lookup } from "node:dns/promises";
import { AspenError } from "@aspenjs/api";
import { systemErrorCode } from "@aspenjs/runtime/internal/fs";

/**
 * Replaces the host name in an address to listen on with its IP address. An address of a relay stays as it is.
 * @throws AspenError `unavailable`
 */
export async function withIpAddress(address: string): Promise<string> {
  const [, host, rest = ""] = /^\/dns\/([^/]+)(\/.*)$/.exec(address) ?? [];
  if (host === undefined || rest.includes("/p2p-circuit") || isIrohAddress(address)) return address;
  try {
    const found = await lookup(host, { order: "ipv4first" });
    return `/ip${found.family}/${found.address}${rest}`;
  } catch (cause) {
    const problem = `cannot listen on ${host}: the name does not resolve (${systemErrorCode(cause)})`;
    throw new AspenError("unavailable", `${problem}; give the port alone to listen on all interfaces`, { cause });
  }
}
