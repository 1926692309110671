/**
 * libp2p writes every piece of an encrypted frame (its length, its ciphertext) to the socket on its own, so one frame
 * and the muxer's answer cost four system calls. That halves the number of requests per second. This workaround corks
 * the socket, so that all writes of one callback leave in one system call.
 */
import type { Socket } from "node:net";
import type { MultiaddrConnection } from "@libp2p/interface";

export function coalesceWrites(connection: MultiaddrConnection, socket: Socket): void {
  const send = connection.send.bind(connection);
  let isCorked = false;
  const uncork = (): void => {
    isCorked = false;
    socket.uncork();
  };
  connection.send = (data) => {
    if (!isCorked) {
      isCorked = true;
      socket.cork();
      process.nextTick(uncork);
    }
    return send(data);
  };
}
