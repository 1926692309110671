/**
 * TLS and libp2p share one TCP port, because tickets, settings and firewalls name only one. But libp2p hands every
 * connection on its ports to its own handshake. So each new socket is first passed to a function of this type, which
 * either keeps it for TLS or calls `toLibp2p`.
 */
import type { Socket } from "node:net";
import type { Transport } from "@libp2p/interface";
import { withAdaptedListeners } from "../adapted-listeners.ts";

export type AcceptSocket = (socket: Socket, toLibp2p: () => void) => void;

/** Wraps a libp2p transport so that its listeners pass each new socket to `accept` before libp2p sees it. */
export function sharePorts<Components>(
  create: (components: Components) => Transport,
  accept: AcceptSocket,
): (components: Components) => Transport {
  return withAdaptedListeners(create, (_listener, server) => {
    const libp2pListeners = server.listeners("connection");
    server.removeAllListeners("connection");
    server.on("connection", (socket: Socket) => {
      accept(socket, () => {
        // libp2p throws for a connection that it gets after its port has closed.
        if (!server.listening) socket.destroy();
        else for (const toLibp2p of libp2pListeners) toLibp2p.call(server, socket);
      });
    });
  });
}
