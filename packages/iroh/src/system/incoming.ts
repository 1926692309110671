import type { Logger } from "@aspenjs/runtime";
import type { Connection, Endpoint, Incoming } from "@number0/iroh";
import { limits } from "../limits.ts";

/**
 * Accepts connections until the endpoint closes, and passes each to `greet`. A connection is closed if `greet` does not
 * finish within the handshake timeout.
 * @returns a function that closes the endpoint. Use it instead of `endpoint.close`, because the handshake of a
 * connection that is accepted during that call never ends, and keeps the process alive.
 */
export function acceptAll(
  endpoint: Endpoint,
  logger: Logger,
  greet: (connection: Connection, from: string) => Promise<void>,
): () => Promise<void> {
  const running = new Set<Promise<unknown>>();
  const acceptCalls = new Set<Promise<unknown>>();
  let isClosing = false;
  const accept = async (incoming: Incoming): Promise<void> => {
    if (running.size > limits.handshakesMax) return incoming.refuse();
    const { kind, addr = "" } = await incoming.remoteAddr();
    // Once half of the allowed handshakes run, a sender must first prove its address by a QUIC retry, so that packets
    // with forged senders cannot use up the rest.
    if (running.size > limits.handshakesMax / 2 && kind === "ip" && !(await incoming.remoteAddrValidated())) {
      return incoming.retry();
    }
    if (isClosing) return incoming.refuse();
    const call = incoming.accept();
    acceptCalls.add(call);
    const handshake = await call.finally(() => acceptCalls.delete(call));
    const connection = narrowed(await handshake.connect());
    const timer = setTimeout(() => connection.close(0n, []), limits.handshakeTimeoutMs);
    await greet(connection, addr).finally(() => clearTimeout(timer));
  };
  const serve = async (): Promise<void> => {
    for (let incoming = await endpoint.acceptNext(); incoming !== null; incoming = await endpoint.acceptNext()) {
      const accepting: Promise<unknown> = accept(incoming)
        .catch((error: unknown) => logger.log("debug", "an incoming connection over iroh failed", { error }))
        .finally(() => running.delete(accepting));
      running.add(accepting);
    }
  };
  void serve();
  return async () => {
    isClosing = true;
    await Promise.allSettled(acceptCalls);
    await endpoint.close();
  };
}

export function narrowed(connection: Connection): Connection {
  connection.setMaxConcurrentBiStreams(1n);
  connection.setMaxConcurrentUniStreams(0n);
  connection.setReceiveWindow(BigInt(limits.windowBytes));
  return connection;
}
