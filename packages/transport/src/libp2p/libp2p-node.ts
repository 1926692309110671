/** The libp2p node of an endpoint. Clients load this file, and libp2p with it, only for an address that needs it. */
import { Socket } from "node:net";
import { privateKeyFromProtobuf } from "@libp2p/crypto/keys";
import type { MultiaddrConnection } from "@libp2p/interface";
import { noise } from "@libp2p/noise";
import { tcp } from "@libp2p/tcp";
import { getNetConfig, isNetworkAddress } from "@libp2p/utils";
import { yamux } from "@libp2p/yamux";
import { createLibp2p, type Libp2p, type Libp2pOptions, type ServiceFactoryMap } from "libp2p";
import type { Endpoint, TransportLimits, SessionBackend } from "@aspenjs/tls/internal";
import {
  HandshakeQueue,
  LISTEN_BACKLOG,
  waitingSocketsMaxOf,
  type LinkParts,
  type TlsConnections,
} from "@aspenjs/tls/internal/system";
import type { Libp2pTransportOptions } from "../links/transport-options.ts";
import { parseAllowedOrigins } from "../origins/allowed-origins.ts";
import { parseAddress, relaysAmong, transportKindOf } from "./addresses.ts";
import { connectionGater, Libp2pBackend, type OwnServices } from "./libp2p-backend.ts";
import { quicDialer, quicTransport } from "./quic-transport.ts";
import { WebSocketForwarder } from "./web-socket-forwarder.ts";
import { WebSocketGate } from "./web-socket-gate.ts";
import { DirectDials } from "./workarounds/direct-dials.ts";
import { withInterfaceAddresses } from "./workarounds/listener-addresses.ts";
import { OwnAddresses } from "./workarounds/own-addresses.ts";
import { observeRawConnections, type RawConnectionObserver } from "./workarounds/raw-connections.ts";
import { RelayTransport } from "./workarounds/relays.ts";
import { SelfDials } from "./workarounds/self-dials.ts";
import { sharePorts, type AcceptSocket } from "./workarounds/shared-ports.ts";
import { webSocketTransport, type WebSocketListener } from "./workarounds/web-sockets.ts";

const KIB = 1_024;
const YAMUX_WINDOW_BYTES_MIN = 256 * KIB;
/**
 * The largest Yamux window, which limits how many bytes can be queued ahead of a small frame. It must stay far below
 * libp2p's read buffer of 4 MiB, because a stream that exceeds that is reset. At a round trip of 50 ms it still allows
 * 10 MiB/s.
 */
const YAMUX_WINDOW_BYTES_MAX = 512 * KIB;

type NodeOptions = Pick<Libp2pTransportOptions, "listen" | "announce" | "allowedOrigins" | "isPortMapped" | "upgrades">;

export interface Libp2pNode {
  readonly backend: SessionBackend;
  /** Gives the node its endpoint, which it needs to reach relays and to forward WebSockets to other nodes. */
  attach(endpoint: Endpoint): void;
}

/**
 * Creates the libp2p node of an endpoint, without starting it.
 * @param connections takes over each incoming TCP socket on which the peer begins a TLS handshake
 */
export async function createLibp2pNode(
  options: NodeOptions,
  parts: LinkParts,
  connections: TlsConnections,
): Promise<Libp2pNode> {
  const relayTransport = new RelayTransport(parts.limits.connectTimeoutMs);
  const queue = new HandshakeQueue(parts.clock, parts.limits);
  let forwarder: WebSocketForwarder | undefined;
  const webSockets = webSocketTransport({
    gate: new WebSocketGate(parts, queue, parseAllowedOrigins(options.allowedOrigins ?? ["*"])),
    forward: (webSocket) => forwarder?.forward(webSocket),
    socketsMax: socketsMaxOf(parts.limits) + waitingSocketsMaxOf(parts.limits),
    interfaces: parts.interfaces,
  });
  const node = await createNode(options, parts, relayTransport, webSockets, (socket, toLibp2p) => {
    const resume = (): void => {
      toLibp2p();
      // The handshake queue has paused the socket, and libp2p's listener does not resume a paused socket.
      socket.resume();
    };
    queue.add(socket.remoteAddress ?? "", socket, () => connections.accept(socket, resume));
  });
  return {
    backend: new Libp2pBackend(node, parts.clock, parts.limits, queue),
    attach: (endpoint) => {
      forwarder = new WebSocketForwarder(endpoint, parts);
      relayTransport.attach(endpoint, relaysAmong(options.listen).length > 0);
    },
  };
}

async function createNode(
  options: NodeOptions,
  parts: LinkParts,
  relayTransport: RelayTransport,
  webSockets: ReturnType<typeof webSocketTransport>,
  accept: AcceptSocket,
): Promise<Libp2p<OwnServices>> {
  const { limits, interfaces } = parts;
  const hasQuic = options.listen.some((address) => transportKindOf(parseAddress(address)) === "quic");
  const observer = createConnectionObserver(parts);
  const selfDials = new SelfDials(parts.random);
  const tcpSockets = sharePorts(withInterfaceAddresses(tcp({ backlog: LISTEN_BACKLOG }), interfaces), accept);
  return createLibp2p<OwnServices>({
    start: false,
    privateKey: privateKeyFromProtobuf(parts.identity.privateKey),
    addresses: { listen: [...options.listen] },
    services: {
      ...(options.isPortMapped === true ? await portMapping() : {}),
      ownAddresses: (components) => new OwnAddresses(components, options.announce ?? []),
      directDials: (components) => new DirectDials(components),
      selfDials: () => selfDials,
    },
    transports: [
      observeRawConnections(tcpSockets, observer),
      (components) => {
        const transport = observeRawConnections(webSockets, observer)(components);
        let listener: WebSocketListener | undefined;
        options.upgrades?.on("socket", (socket) => {
          listener ??= transport.createListener({ upgrader: components.upgrader }) as WebSocketListener;
          listener.adopt(socket);
        });
        return transport;
      },
      hasQuic ? await quicTransport(limits) : quicDialer(limits),
      relayTransport.create,
    ],
    connectionEncrypters: [selfDials.observe(noise())],
    streamMuxers: [
      yamux({
        maxInboundStreams: 2,
        maxOutboundStreams: 2,
        streamOptions: {
          initialStreamWindowSize: YAMUX_WINDOW_BYTES_MIN,
          maxStreamWindowSize: YAMUX_WINDOW_BYTES_MAX,
        },
      }),
    ],
    connectionGater: connectionGater(parts.isRefused),
    // libp2p's monitor closes healthy connections when its pings are late under load. Sessions have their own pings
    // (TL2).
    connectionMonitor: { enabled: false },
    connectionManager: connectionManagerSettings(limits),
  });
}

function connectionManagerSettings(limits: TransportLimits): NonNullable<Libp2pOptions["connectionManager"]> {
  return {
    // This is set high, because libp2p would refuse any peer beyond it, even members of the cluster. `PeerSessions`
    // enforces the real limit, `connectionsMax`.
    maxConnections: 2 * socketsMaxOf(limits),
    // `IncomingHandshakes` enforces `handshakesMax`. libp2p's limit is higher, because it still counts the connections
    // closed there for a moment.
    maxIncomingPendingConnections: 2 * limits.handshakesMax,
    // libp2p's limit of new connections per host and second is set high, because all browsers may come through one
    // proxy. `HandshakeQueue` paces them instead.
    inboundConnectionThreshold: socketsMaxOf(limits),
    inboundUpgradeTimeout: limits.handshakeTimeoutMs,
    inboundStreamProtocolNegotiationTimeout: limits.handshakeTimeoutMs,
    outboundStreamProtocolNegotiationTimeout: limits.handshakeTimeoutMs,
  };
}

/**
 * Returns how many incoming sockets may be open at a time: the sessions of all kinds of peers, plus room for handshakes
 * and for refused connections that are still closing.
 */
function socketsMaxOf({ connectionsMax, desiredPeersMax, handshakesMax, relaysMax }: TransportLimits): number {
  return connectionsMax + desiredPeersMax + relaysMax + 4 * handshakesMax;
}

function createConnectionObserver({ incomingHandshakes, strandedSockets }: LinkParts): RawConnectionObserver {
  return {
    onConnection: (connection) => {
      // Watch the connection's TCP socket, to close it when this machine loses the socket's IP address, as after a change
      // of network. `socket` is not part of libp2p's types, so a connection that lacks it is skipped.
      if (!("socket" in connection) || !(connection.socket instanceof Socket)) return;
      strandedSockets.watch(connection.socket);
    },
    duringHandshake: (connection, handshake) => incomingHandshakes.limit(hostOf(connection), connection, handshake),
  };
}

/**
 * Returns the remote host of a connection. It prefers the address as the socket writes it, as the TLS code does, so
 * that the limits per host count libp2p and TLS connections together.
 */
function hostOf(connection: MultiaddrConnection): string {
  if ("socket" in connection && connection.socket instanceof Socket) return connection.socket.remoteAddress ?? "";
  const { remoteAddr } = connection;
  return isNetworkAddress(remoteAddr) ? getNetConfig(remoteAddr).host : remoteAddr.toString();
}

/** Loads libp2p's UPnP service only when it is used. */
async function portMapping(): Promise<ServiceFactoryMap> {
  const { uPnPNAT } = await import("@libp2p/upnp-nat");
  // The external address is confirmed automatically, because no other peer would confirm it. If the router does not
  // forward the port after all, peers dial the node's next address.
  return { portMapping: uPnPNAT({ autoConfirmAddress: true, portMappingDescription: "aspen" }) };
}
