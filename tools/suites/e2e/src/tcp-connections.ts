import { readFile } from "node:fs/promises";

export interface TcpConnection {
  readonly localPort: number;
  readonly remotePort: number;
}

const ESTABLISHED = "01";

/** Open IPv4 connections of this network namespace; one between two local programs is listed from both sides. */
export async function openTcpConnections(): Promise<readonly TcpConnection[]> {
  const [, ...lines] = (await readFile("/proc/net/tcp", "utf8")).trim().split("\n");
  return lines.flatMap((line) => {
    const [, local = "", remote = "", state] = line.trim().split(/\s+/);
    return state === ESTABLISHED ? [{ localPort: portOf(local), remotePort: portOf(remote) }] : [];
  });
}

function portOf(endpoint: string): number {
  return Number.parseInt(endpoint.split(":")[1] ?? "", 16);
}
