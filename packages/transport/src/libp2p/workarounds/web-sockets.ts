/**
 * `@libp2p/websockets` accepts messages of 100 MiB before the peer has authenticated, so any host that finds the port
 * could hold memory. This is a transport of our own over `ws`, which carries the same Noise and Yamux, with limits on
 * time, sockets and messages.
 */
import { once, setMaxListeners } from "node:events";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { webSocketPathOf } from "@aspenjs/ports/internal";
import {
  transportSymbol,
  TypedEventEmitter,
  type AbortOptions,
  type ComponentLogger,
  type Connection,
  type CreateListenerOptions,
  type DialTransportOptions,
  type Listener,
  type ListenerEvents,
  type Logger,
  type MessageStreamDirection,
  type Transport,
  type Upgrader,
} from "@libp2p/interface";
import { AbstractMultiaddrConnection, getNetConfig, ipPortToMultiaddr, type SendResult } from "@libp2p/utils";
import type { Multiaddr } from "@multiformats/multiaddr";
import { WebSocket, WebSocketServer } from "ws";
import type { InterfaceAddresses } from "@aspenjs/tls/internal/system";
import { errorFrom } from "@aspenjs/tls/internal";
import { protocolsFor } from "../../websocket/web-socket-address.ts";
import { peerIdOfAddress, transportKindOf } from "../addresses.ts";
import type { WebSocketGate } from "../web-socket-gate.ts";
import { reachableAt } from "./listener-addresses.ts";

/** The largest message in either direction: a few encrypted frames, which have at most 64 KiB each. */
export const MESSAGE_BYTES_MAX = 256 * 1_024;
/** When the socket buffers this many bytes, the connection tells the multiplexer to wait. */
const BUFFERED_BYTES_MAX = 512 * 1_024;
/** The close code that a WebSocket reports when its connection broke without a closing handshake. */
const ABNORMAL_CLOSURE = 1_006;
const UPGRADE_REQUIRED = 426;

/** `autoPong` is off, because `ws` would buffer pongs without limit for a peer that sends pings and reads nothing. */
const SOCKET_OPTIONS = { maxPayload: MESSAGE_BYTES_MAX, perMessageDeflate: false, autoPong: false };

export interface WebSocketTransportOptions {
  readonly gate: WebSocketGate;
  /** Takes over a WebSocket that is meant for another node. Returns `undefined` if this node should serve it. */
  readonly forward: (webSocket: WebSocket) => Promise<void> | undefined;
  readonly socketsMax: number;
  readonly interfaces: InterfaceAddresses;
}

export function webSocketTransport(
  options: WebSocketTransportOptions,
): (components: { readonly logger: ComponentLogger }) => Transport {
  return ({ logger }) => new WebSocketTransport(logger, options);
}

class WebSocketTransport implements Transport {
  readonly [transportSymbol] = true;
  readonly [Symbol.toStringTag] = "@aspenjs/websocket";
  readonly #log: Logger;
  readonly #options: WebSocketTransportOptions;

  constructor(logger: ComponentLogger, options: WebSocketTransportOptions) {
    this.#log = logger.forComponent("aspen:websocket");
    this.#options = options;
  }

  async dial(address: Multiaddr, options: DialTransportOptions): Promise<Connection> {
    const connection = await this.#open(address, options.signal);
    try {
      return await options.upgrader.upgradeOutbound(connection, options);
    } catch (error) {
      connection.abort(errorFrom(error));
      throw error;
    }
  }

  createListener({ upgrader }: CreateListenerOptions): Listener {
    return new WebSocketListener(upgrader, this.#log, this.#options);
  }

  listenFilter(addresses: Multiaddr[]): Multiaddr[] {
    return addresses.filter((address) => transportKindOf(address) === "websocket");
  }

  dialFilter(addresses: Multiaddr[]): Multiaddr[] {
    return addresses.filter((address) => ["websocket", "secure-websocket"].includes(transportKindOf(address) ?? ""));
  }

  async #open(address: Multiaddr, signal: AbortSignal): Promise<WebSocketConnection> {
    signal.throwIfAborted();
    const webSocket = new WebSocket(urlOf(address), protocolsFor(peerIdOfAddress(address.toString())), SOCKET_OPTIONS);
    try {
      // The connection is created within the event, so that it receives what the peer sends at once.
      const connected = Promise.withResolvers<WebSocketConnection>();
      webSocket.once("upgrade", ({ socket }: IncomingMessage) => {
        const init = { webSocket, socket, remoteAddr: address, direction: "outbound", log: this.#log } as const;
        connected.resolve(new WebSocketConnection(init));
      });
      const [connection] = await Promise.all([connected.promise, once(webSocket, "open", { signal })]);
      return connection;
    } catch (error) {
      webSocket.on("error", () => {});
      webSocket.terminate();
      throw error;
    }
  }
}

/** A port that opens WebSockets and answers every other HTTP request with 426. */
export class WebSocketListener extends TypedEventEmitter<ListenerEvents> implements Listener {
  readonly #upgrader: Upgrader;
  readonly #log: Logger;
  readonly #server: Server;
  readonly #webSockets = new WebSocketServer({ ...SOCKET_OPTIONS, noServer: true, clientTracking: false });
  readonly #sockets = new Set<Socket>();
  readonly #closing = new AbortController();
  readonly #interfaces: InterfaceAddresses;
  #address: Multiaddr | undefined;

  constructor(upgrader: Upgrader, log: Logger, options: WebSocketTransportOptions) {
    super();
    const { interfaces, gate, forward, socketsMax } = options;
    this.#interfaces = interfaces;
    // Every running handshake listens to this signal, so Node.js's warning about many listeners is turned off.
    setMaxListeners(0, this.#closing.signal);
    this.#upgrader = upgrader;
    this.#log = log;
    const server = createServer(refuseRequest);
    this.#server = server;
    server.maxConnections = socketsMax;
    const httpListeners = server.listeners("connection");
    server.removeAllListeners("connection");
    server.on("connection", (socket: Socket) => {
      this.#sockets.add(socket.once("close", () => this.#sockets.delete(socket)));
      gate.onSocket(socket, () => {
        for (const readRequest of httpListeners) readRequest.call(server, socket);
      });
    });
    server.on("upgrade", (request, socket, head) => {
      this.#webSockets.handleUpgrade(request, socket, head, (webSocket) => {
        gate.onWebSocket(webSocket, request, () => forward(webSocket) ?? this.#accept(webSocket, request));
      });
    });
  }

  /** Serves a socket that another server has accepted, and whose HTTP request has not been read yet. */
  adopt(socket: Socket): void {
    this.#server.emit("connection", socket);
  }

  async listen(address: Multiaddr): Promise<void> {
    const { host, port, type } = getNetConfig(address);
    const listening = once(this.#server, "listening");
    this.#server.listen({ host, port, ipv6Only: type === "ip6" });
    await listening;
    // The system reports here that it cannot accept a connection, for example without a free file descriptor.
    this.#server.on("error", (error) => this.#log.error("the port failed: %s", error.message));
    this.#address = address;
    this.safeDispatchEvent("listening");
  }

  getAddrs(): Multiaddr[] {
    const bound = this.#server.address();
    if (this.#address === undefined || bound === null || typeof bound === "string") return [];
    return reachableAt(this.#interfaces, this.#address, bound.port).map((address) => address.encapsulate("/ws"));
  }

  updateAnnounceAddrs(): void {
    // There is nothing to update, because these addresses have no parts that are known only at run time.
  }

  async close(): Promise<void> {
    this.#closing.abort();
    if (this.#server.listening) {
      const closed = once(this.#server, "close");
      this.#server.close();
      for (const socket of this.#sockets) socket.destroy();
      await closed;
    }
    this.safeDispatchEvent("close");
  }

  async #accept(webSocket: WebSocket, { socket }: IncomingMessage): Promise<void> {
    const { remoteAddress, remotePort } = socket;
    if (remoteAddress === undefined || remotePort === undefined) {
      webSocket.terminate();
      return;
    }
    const remoteAddr = ipPortToMultiaddr(remoteAddress, remotePort).encapsulate("/ws");
    const log = this.#log.newScope("connection");
    const connection = new WebSocketConnection({ webSocket, socket, remoteAddr, direction: "inbound", log });
    try {
      await this.#upgrader.upgradeInbound(connection, { signal: this.#closing.signal });
    } catch (error) {
      connection.abort(errorFrom(error));
    }
  }
}

interface WebSocketConnectionInit {
  readonly webSocket: WebSocket;
  readonly socket: Socket;
  readonly remoteAddr: Multiaddr;
  readonly direction: MessageStreamDirection;
  readonly log: Logger;
}

/**
 * Presents an open WebSocket to libp2p as a raw connection, on which libp2p then runs Noise and Yamux. The boundaries
 * of its messages have no meaning.
 */
class WebSocketConnection extends AbstractMultiaddrConnection {
  /** The underlying TCP socket, exposed so that it can be closed when this machine loses the socket's IP address. */
  readonly socket: Socket;
  readonly #webSocket: WebSocket;

  constructor({ webSocket, socket, ...init }: WebSocketConnectionInit) {
    super({ ...init, maxMessageSize: MESSAGE_BYTES_MAX });
    this.socket = socket;
    this.#webSocket = webSocket;
    webSocket.on("message", (data, isBinary) => {
      if (isBinary && Buffer.isBuffer(data)) this.onData(data);
      else this.abort(new Error("messages must be binary"));
    });
    webSocket.on("ping", (data) => {
      if (webSocket.bufferedAmount < BUFFERED_BYTES_MAX) webSocket.pong(data, undefined, this.#onSent);
    });
    webSocket.on("close", (code) => {
      if (code === ABNORMAL_CLOSURE && this.status === "open") this.onRemoteReset();
      else this.onTransportClosed();
    });
    // An error is only logged, because a `close` event follows and ends the connection.
    webSocket.on("error", (error) => this.log("the WebSocket failed: %s", error.message));
  }

  sendData(data: { readonly byteLength: number; subarray(): Uint8Array }): SendResult {
    this.#webSocket.send(data.subarray(), this.#onSent);
    return { sentBytes: data.byteLength, canSendMore: this.#webSocket.bufferedAmount < BUFFERED_BYTES_MAX };
  }

  sendReset(): void {
    this.#webSocket.terminate();
  }

  async sendClose(options?: AbortOptions): Promise<void> {
    if (this.#webSocket.readyState === this.#webSocket.CLOSED) return;
    this.#webSocket.close();
    await once(this.#webSocket, "close", options);
  }

  sendPause(): void {
    this.#webSocket.pause();
  }

  sendResume(): void {
    this.#webSocket.resume();
  }

  readonly #onSent = (): void => {
    if (!this.writableNeedsDrain || this.#webSocket.bufferedAmount >= BUFFERED_BYTES_MAX) return;
    this.safeDispatchEvent("drain");
  };
}

function refuseRequest(_request: IncomingMessage, response: ServerResponse): void {
  response.writeHead(UPGRADE_REQUIRED, { connection: "close", upgrade: "websocket" }).end();
}

function urlOf(address: Multiaddr): string {
  const { host, port = 0, type } = getNetConfig(address);
  const scheme = transportKindOf(address) === "websocket" ? "ws" : "wss";
  return `${scheme}://${type === "ip6" ? `[${host}]` : host}:${port}${webSocketPathOf(address.toString())}`;
}
