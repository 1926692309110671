import { once } from "node:events";
import { createServer } from "node:net";

/** These ports are below those that the system assigns, and below those that the tests of `aspen up` choose. */
const FIRST_PORT = 19_000;
const PORT_COUNT = 100;

/**
 * Reserves a UDP port until this process ends. Multicast sockets can share a port, so test files that run at the same time
 * would otherwise receive each other's messages. The reservation is a TCP server on the same number, which only one
 * process can have.
 */
export async function reserveUdpPort(): Promise<number> {
  for (let port = FIRST_PORT; port < FIRST_PORT + PORT_COUNT; port += 1) {
    try {
      await once(createServer().listen(port, "127.0.0.1").unref(), "listening");
      return port;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EADDRINUSE") throw error;
    }
  }
  throw new Error(`all ${PORT_COUNT} ports from ${FIRST_PORT} are in use`);
}
