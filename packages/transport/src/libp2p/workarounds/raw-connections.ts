/**
 * libp2p shows raw connections, those before the handshake, only to its connection gater, and an outbound one only if
 * the dialled address names a peer. The other workarounds need all of them: to cork sockets, to watch them, and to
 * limit handshakes. So this file wraps the upgrader of a transport, which every raw connection passes.
 */
import type { Connection, MultiaddrConnection, Transport, Upgrader } from "@libp2p/interface";

export interface RawConnectionObserver {
  /** Called before any byte has travelled on the connection. */
  onConnection(connection: MultiaddrConnection): void;
  /** Calls `handshake`, in which an incoming peer authenticates, and waits for its end. */
  duringHandshake(connection: MultiaddrConnection, handshake: () => Promise<void>): Promise<void>;
}

/** Wraps a libp2p transport so that the observer sees each of its connections before the handshake. */
export function observeRawConnections<Components>(
  create: (components: Components) => Transport,
  observer: RawConnectionObserver,
): (components: Components) => Transport {
  return (components) => {
    const transport = create(components);
    const dial = transport.dial.bind(transport);
    const createListener = transport.createListener.bind(transport);
    transport.dial = (address, dialOptions) =>
      dial(address, { ...dialOptions, upgrader: observedUpgrader(dialOptions.upgrader, observer) });
    transport.createListener = (listenOptions) =>
      createListener({ ...listenOptions, upgrader: observedUpgrader(listenOptions.upgrader, observer) });
    return transport;
  };
}

function observedUpgrader(upgrader: Upgrader, observer: RawConnectionObserver): Upgrader {
  return {
    upgradeInbound: (connection, options): Promise<void> => {
      observer.onConnection(connection);
      return observer.duringHandshake(connection, () => upgrader.upgradeInbound(connection, options));
    },
    upgradeOutbound: (connection, options): Promise<Connection> => {
      observer.onConnection(connection);
      return upgrader.upgradeOutbound(connection, options);
    },
    createInboundAbortSignal: (signal) => upgrader.createInboundAbortSignal(signal),
    getConnectionEncrypters: () => upgrader.getConnectionEncrypters(),
    getStreamMuxers: () => upgrader.getStreamMuxers(),
  };
}
