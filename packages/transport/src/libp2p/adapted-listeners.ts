import { Server } from "node:net";
import type { Listener, Transport } from "@libp2p/interface";

/**
 * Wraps a libp2p transport so that `adapt` is called for each new listener with its Node.js `Server`. libp2p does not
 * promise that a listener has such a server; a listener without one is left unchanged.
 */
export function withAdaptedListeners<Components>(
  create: (components: Components) => Transport,
  adapt: (listener: Listener, server: Server) => void,
): (components: Components) => Transport {
  return (components) => {
    const transport = create(components);
    const createListener = transport.createListener.bind(transport);
    transport.createListener = (options) => {
      const listener = createListener(options);
      if ("server" in listener && listener.server instanceof Server) adapt(listener, listener.server);
      return listener;
    };
    return transport;
  };
}
