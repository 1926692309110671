import { AspenError } from "@aspenjs/runtime";

/**
 * Matches a DNS multiaddr that may stand for several nodes. It excludes one with a peer id, which means a single node,
 * and a WebSocket address, whose name may be that of a proxy.
 */
const NAME_AND_PORT = /^\/dns([46]?)\/([^/]+)(\/tcp\/\d+|\/udp\/\d+\/quic-v1)$/;

/**
 * Resolves the DNS name in a multiaddr, and returns one multiaddr for each of its IP addresses.
 * @throws AspenError `unavailable`
 */
export async function resolveMember(member: string): Promise<readonly string[]> {
  const [, version, name, rest] = NAME_AND_PORT.exec(member) ?? [];
  if (name === undefined) return [member];
  const found = await loadDns()
    .lookup(name, { all: true, family: Number(version) })
    .catch((cause: Error) => {
      throw new AspenError("unavailable", cause.message, { cause });
    });
  return [...new Set(found.map(({ family, address }) => `/ip${family}/${address}${rest}`))];
}

/** Loads the resolver on first use, so that a command which dials by a ticket starts without it. */
export function loadDns() {
  return process.getBuiltinModule("node:dns/promises");
}
