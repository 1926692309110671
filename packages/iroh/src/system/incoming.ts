import type { Connection, Endpoint, Incoming } from "@number0/iroh";
import type { Logger } from "@aspenjs/api";
import { limits } from "../limits.ts";

/**
 * Accepts connections until the endpoint closes, and passes each to `greet`. A connection is closed if `greet` does not
 * finish within the handshake timeout.
 */
export async function acceptAll(
  endpoint: Endpoint,
  logger: Logger,
  greet: (connection: Connection, from: string) => Promise<void>,
): Promise<void> {
  const running = new Set<Promise<unknown>>();
  const accept = async (incoming: Incoming): Promise<void> => {
    if (running.size > limits.handshakesMax) return incoming.refuse();
    const { kind, addr = "" } = await incoming.remoteAddr();
    // Once half of the allowed handshakes run, a sender must first prove its address by a QUIC retry, so that packets
    // with forged senders cannot use up the rest.
    if (running.size > limits.handshakesMax / 2 && kind === "ip" && !(await incoming.remoteAddrValidated())) {
      return incoming.retry();
    }
    const connection = narrowed(await (await incoming.accept()).connect());
    const timer = setTimeout(() => connection.close(0n, []), limits.handshakeTimeoutMs);
    await greet(connection, addr).finally(() => clearTimeout(timer));
  };
  for (let incoming = await endpoint.acceptNext(); incoming !== null; incoming = await endpoint.acceptNext()) {
    const accepting: Promise<unknown> = accept(incoming)
      .catch((error: unknown) => logger.log("debug", "an incoming connection over iroh failed", { error }))
      .finally(() => running.delete(accepting));
    running.add(accepting);
  }
}

export function narrowed(connection: Connection): Connection {
  connection.setMaxConcurrentBiStreams(1n);
  connection.setMaxConcurrentUniStreams(0n);
  connection.setReceiveWindow(BigInt(limits.windowBytes));
  return connection;
}
