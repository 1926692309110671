/**
 * A load balancer hands a WebSocket to any node, but the client may need a certain node, such as the leader. The
 * messages of a WebSocket hold the same bytes that a node's TCP port accepts. So the node that got the WebSocket
 * forwards them to the TCP port of the wanted node, and cannot read them, because they are encrypted (TO2 of SPEC.md).
 */
import { connect } from "node:net";
import { pipeline } from "node:stream";
import type { PeerId } from "@aspenjs/ports";
import type { Logger } from "@aspenjs/runtime";
import { limitedLogger } from "@aspenjs/runtime/internal";
import { createWebSocketStream, type WebSocket } from "ws";
import type { Endpoint } from "@aspenjs/tls/internal";
import { tcpAddressOf, type LinkParts, type TcpAddress } from "@aspenjs/tls/internal/system";
import { PEER_PROTOCOL_PREFIX } from "../websocket/web-socket-address.ts";

interface Route {
  port: Promise<TcpAddress> | undefined;
  readonly webSockets: Set<WebSocket>;
}

export class WebSocketForwarder {
  readonly #endpoint: Endpoint;
  readonly #limits: LinkParts["limits"];
  readonly #logger: Logger;
  /**
   * The forwarding routes by target node. A route exists only while that node is connected, because the address of a
   * disconnected node may belong to any program by now.
   */
  readonly #routes = new Map<PeerId, Route>();
  #count = 0;

  constructor(endpoint: Endpoint, { limits, logger, clock }: LinkParts) {
    this.#endpoint = endpoint;
    this.#limits = limits;
    this.#logger = limitedLogger({ logger, clock, linesPerSecondMax: limits.refusalLinesPerSecondMax });
    endpoint.onPeerEvent(({ kind, peerId }) => {
      if (kind === "connected") return;
      for (const webSocket of this.#routes.get(peerId)?.webSockets ?? []) webSocket.terminate();
      this.#routes.delete(peerId);
    });
  }

  /**
   * Forwards the WebSocket if its subprotocol names another node that this endpoint stays connected to (a desired
   * peer).
   * @returns `undefined` if it names no such node. Otherwise a promise that resolves when that node has answered, or
   * the WebSocket is closed.
   */
  forward(webSocket: WebSocket): Promise<void> | undefined {
    const peerId = webSocket.protocol.slice(PEER_PROTOCOL_PREFIX.length);
    if (!this.#endpoint.isDesired(peerId)) return undefined;
    return this.#join(webSocket, peerId).catch((error: unknown) => {
      webSocket.terminate();
      this.#logger.log("warn", "a WebSocket cannot be passed on to its node", { peerId, reason: String(error) });
    });
  }

  async #join(webSocket: WebSocket, peerId: PeerId): Promise<void> {
    const near = createWebSocketStream(webSocket).on("error", (error) => this.#noteEnd(error));
    if (this.#endpoint.sessionLoad(peerId) === undefined) return webSocket.terminate();
    webSocket.on("ping", (data) => {
      if (webSocket.bufferedAmount === 0) webSocket.pong(data);
    });
    // The limit is half of `connectionsMax`, because each forwarded WebSocket takes two file descriptors.
    if (this.#count >= this.#limits.connectionsMax / 2) throw new Error("too many are open; raise clients-max");
    const route = this.#routes.get(peerId) ?? { port: undefined, webSockets: new Set() };
    this.#routes.set(peerId, route);
    route.webSockets.add(webSocket);
    this.#count += 1;
    webSocket.once("close", () => {
      route.webSockets.delete(webSocket);
      this.#count -= 1;
    });
    const { host, port } = await (route.port ??= this.#findPort(peerId, route));
    if (webSocket.readyState !== webSocket.OPEN) return webSocket.terminate();
    const far = connect({ host, port, noDelay: true });
    far.once("connectionAttemptFailed", () => (route.port = undefined));
    webSocket.once("close", () => far.destroy());
    pipeline(near, far, near, (error) => this.#noteEnd(error));
    await new Promise((resolve) => void far.once("data", resolve).once("close", resolve));
  }

  /**
   * Finds a TCP address at which the peer proves its identity. All its addresses are probed, because some, such as its
   * loopback addresses, lead to another program from this machine.
   */
  async #findPort(peerId: PeerId, route: Route): Promise<TcpAddress> {
    const found = new AbortController();
    const options = { deadlineMs: this.#limits.connectTimeoutMs, signal: found.signal };
    const probes = this.#endpoint.addressesOf(peerId).map(async (address) => {
      const port = tcpAddressOf(address);
      if (port !== undefined && (await this.#endpoint.probe(address, options)) === peerId) return port;
      throw new Error(`${address} is not its TCP port`);
    });
    try {
      return await Promise.any(probes);
    } catch (cause) {
      route.port = undefined;
      throw new Error("nodes that share a URL must reach each other over TCP; check listen and announce", { cause });
    } finally {
      found.abort();
    }
  }

  #noteEnd(error: Error | null): void {
    if (error) this.#logger.log("debug", "a WebSocket that was passed on has broken", { reason: error.message });
  }
}
