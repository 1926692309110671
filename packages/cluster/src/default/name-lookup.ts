import { lookup } from "node:dns/promises";
import { AspenError } from "@aspenjs/api";

/** A name before a peer id means one node, and one before a WebSocket may be that of a proxy. */
const NAME_AND_PORT = /^\/dns([46]?)\/([^/]+)(\/tcp\/\d+|\/udp\/\d+\/quic-v1)$/;

/** A multiaddr for each IP address that the name in this one has now. @throws AspenError `unavailable` */
export async function resolveMember(member: string): Promise<readonly string[]> {
  const [, version, name, rest] = NAME_AND_PORT.exec(member) ?? [];
  if (name === undefined) return [member];
  const found = await lookup(name, { all: true, family: Number(version) }).catch((cause: Error) => {
    throw new AspenError("unavailable", cause.message, { cause });
  });
  return [...new Set(found.map(({ family, address }) => `/ip${family}/${address}${rest}`))];
}
