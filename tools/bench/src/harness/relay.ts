import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { HOST } from "./servers.ts";

/**
 * Listens on a free port of loopback, and opens a connection to `port` for each connection that it accepts.
 * @param carry forwards the data of one direction; the direction "up" leads to `port`
 */
export async function startRelay(
  port: number,
  carry: (from: Socket, to: Socket, direction: "up" | "down") => void,
): Promise<{ port: number; close: () => void }> {
  const server = createServer({ noDelay: true }, (near) => {
    const far = connect({ host: HOST, port, noDelay: true });
    near.on("error", () => far.destroy());
    far.on("error", () => near.destroy());
    carry(near, far, "up");
    carry(far, near, "down");
  });
  await once(server.listen(0, HOST), "listening");
  return { port: (server.address() as AddressInfo).port, close: () => server.close() };
}
