import { once } from "node:events";
import { connect } from "node:net";
import { program } from "commander";
import { freePort } from "../../../support/helpers/free-ports.ts";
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
  await untilReady(servers, () => answersPing(port));
  return { port, pid: Number(pid), stop: servers.stop };
}

async function answersPing(port: number): Promise<boolean> {
  const socket = connect(port, HOST);
  socket.write("PING\r\n");
  const answer = await once(socket, "data").finally(() => socket.destroy());
  return String(answer[0]).startsWith("+PONG");
}
