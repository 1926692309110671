import { networkInterfaces } from "node:os";
import { isIrohAddress } from "@aspenjs/ports/internal";
import { AspenError } from "@aspenjs/runtime";
import { systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { loadDns } from "./name-lookup.ts";

/**
 * Replaces the host name in an address to listen on with its IP address. An address of a relay stays as it is.
 * @throws AspenError `unavailable`
 */
export async function withIpAddress(address: string): Promise<string> {
  const [, host, rest = ""] = /^\/dns\/([^/]+)(\/.*)$/.exec(address) ?? [];
  if (host === undefined || rest.includes("/p2p-circuit") || isIrohAddress(address)) return address;
  try {
    const found = await loadDns().lookup(host, { order: "ipv4first" });
    return `/ip${found.family}/${found.address}${rest}`;
  } catch (cause) {
    const problem = `cannot listen on ${host}: the name does not resolve (${systemErrorCode(cause)})`;
    throw new AspenError("unavailable", `${problem}; give the port alone to listen on all interfaces`, { cause });
  }
}

/** Whether this machine can listen on IPv6. Loopback is enough, because an interface may get its address later. */
export function hasIp6(): boolean {
  try {
    const addresses = Object.values(networkInterfaces()).flatMap((found = []) => found);
    // Link-local addresses do not count, because a listener does not report them.
    return addresses.some(({ family, address }) => family === "IPv6" && !address.startsWith("fe80:"));
  } catch {
    // Some sandboxes hide the interfaces. `InterfaceAddresses` logs that with advice when the node listens on IPv4.
    return false;
  }
}
