import { program } from "commander";
import { freePort } from "../../workspace/free-ports.ts";
import { HOST, isInstalled, Servers, untilReady } from "./servers.ts";

export function requireRedis(): void {
  if (!isInstalled("redis-server")) program.error("install redis-server, and put it on the PATH");
}

/** One Redis that syncs every write, unless the flags say otherwise. */
export async function startRedisServer(
  moreFlags: readonly string[] = [],
): Promise<{ port: number; pid: number; stop: () => void }> {
  const port = await freePort();
  const servers = new Servers("redis-server");
  const { pid } = servers.start([
    ...`--bind ${HOST} --port ${port} --appendonly yes --appendfsync always`.split(" "),
    ...moreFlags,
  ]);
  await untilReady(servers, async () => servers.log.includes("Ready to accept connections"));
  return { port, pid: Number(pid), stop: servers.stop };
}
