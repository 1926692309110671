import { once } from "node:events";
import type { Server } from "node:net";

/** @returns the free port that the server listens on */
export async function listenOnLoopback(server: Server): Promise<number> {
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const address = server.address();
  if (address === null || typeof address === "string") throw new Error("the server listens on a port");
  return address.port;
}
