/**
 * Makes Node.js programs prefer TCP to the WebSocket addresses that nodes offer for web pages. On Node.js, a WebSocket
 * link needs libp2p, which is slow to load, and each request on it costs more. A plain fallback would also choose the
 * WebSocket for a peer that was merely down or cut off at the moment of the TCP dial. So this backend first checks that
 * the WebSocket port answers, then tries TCP once more, and uses the WebSocket only if that fails (TD7 of SPEC.md).
 */
import { once } from "node:events";
import { connect as connectTcp, isIP } from "node:net";
import { connect as connectTls } from "node:tls";
import type { PeerId } from "@aspenjs/ports";
import { isIrohAddress, isWebSocketAddress, webSocketPathOf } from "@aspenjs/ports/internal";
import { AspenError } from "@aspenjs/runtime";
import { dialError, tcpAddressOf, type LinkParts, type TcpAddress } from "@aspenjs/tls/internal/system";
import { deadlinePassed, type SessionBackend, type SessionLink } from "@aspenjs/tls/internal";

const WEB_SOCKET_PART = /(\/tcp\/\d+)\/(wss?|tls\/ws)(?:\/http-path\/[^/]+)?/;
/**
 * The retry over TCP may take this multiple of the time that the WebSocket upgrade took. A TLS handshake needs about
 * twice the round trips of an upgrade, and some computing.
 */
const TIMEOUT_PER_UPGRADE = 4;

export class TcpPreference implements SessionBackend {
  readonly #backend: SessionBackend;
  readonly #parts: Pick<LinkParts, "clock" | "random" | "limits">;
  /**
   * For each peer, the TCP address that worked last or, if none has worked, the one dialled first. The map is in
   * least-recently-used order.
   */
  readonly #tcpAddresses = new Map<PeerId, string>();
  #hasDialledWebSocket = false;

  constructor(backend: SessionBackend, parts: Pick<LinkParts, "clock" | "random" | "limits">) {
    this.#backend = backend;
    this.#parts = parts;
  }

  get localPeerId(): PeerId {
    return this.#backend.localPeerId;
  }

  get addresses(): readonly string[] {
    return this.#backend.addresses;
  }

  start(onLink: (link: SessionLink) => void): Promise<void> {
    return this.#backend.start(onLink);
  }

  stop(): Promise<void> {
    return this.#backend.stop();
  }

  peerIdOf(address: string): PeerId | undefined {
    return this.#backend.peerIdOf(address);
  }

  probe(address: string, expected: PeerId | undefined, signal: AbortSignal): Promise<SessionLink> {
    return this.#backend.dial(address, expected, signal);
  }

  async dial(address: string, expected: PeerId | undefined, signal: AbortSignal): Promise<SessionLink> {
    if (isWebSocketAddress(address)) return this.#dialWebSocket(address, expected, signal);
    if (isIrohAddress(address)) return this.#dialIroh(address, expected, signal);
    if (tcpAddressOf(address) === undefined) return this.#backend.dial(address, expected, signal);
    if (expected !== undefined) this.#remember(expected, this.#tcpAddresses.get(expected) ?? address);
    const link = await this.#backend.dial(address, expected, signal);
    this.#remember(link.peerId, address);
    return link;
  }

  /**
   * Dials over iroh, and then gives TCP one more try. An iroh dial waits for a peer that is down, so without that try
   * it would always win over TCP when the peer comes back.
   */
  async #dialIroh(address: string, expected: PeerId | undefined, signal: AbortSignal): Promise<SessionLink> {
    const link = await this.#backend.dial(address, expected, signal);
    const tcpAddress = this.#tcpAddresses.get(link.peerId);
    if (tcpAddress === undefined) return link;
    let best: SessionLink | undefined;
    try {
      best = (await this.#tryTcp(tcpAddress, link.peerId, this.#parts.limits.addressHeadStartMs, signal)) ?? link;
      return best;
    } finally {
      if (best !== link) link.close();
    }
  }

  async #dialWebSocket(address: string, expected: PeerId | undefined, signal: AbortSignal): Promise<SessionLink> {
    const { clock, limits } = this.#parts;
    const tcpAddress = expected === undefined ? undefined : this.#tcpAddresses.get(expected);
    const target = tcpAddressOf(address.replace(WEB_SOCKET_PART, "$1"));
    if (target !== undefined && (tcpAddress !== undefined || !this.#hasDialledWebSocket)) {
      const startMs = clock.nowMs();
      await this.#requireUpgrade(target, address, signal);
      const waitMsMax = limits.addressHeadStartMs + TIMEOUT_PER_UPGRADE * (clock.nowMs() - startMs);
      const link = tcpAddress === undefined ? undefined : await this.#tryTcp(tcpAddress, expected, waitMsMax, signal);
      if (link !== undefined) return link;
    }
    this.#hasDialledWebSocket = true;
    return this.#backend.dial(address, expected, signal);
  }

  /**
   * Dials the TCP address once more, now that the peer is known to be up. Returns `undefined` if that fails or is too
   * slow. The error is dropped, because the caller has already had one from this address.
   */
  async #tryTcp(
    address: string,
    expected: PeerId | undefined,
    waitMsMax: number,
    signal: AbortSignal,
  ): Promise<SessionLink | undefined> {
    const { clock, limits } = this.#parts;
    const timeout = new AbortController();
    const timeoutMs = Math.min(waitMsMax, limits.connectTimeoutMs / 4);
    const cancelTimer = clock.setTimer(timeoutMs, () => timeout.abort(deadlinePassed()));
    try {
      return await this.#backend.dial(address, expected, AbortSignal.any([signal, timeout.signal]));
    } catch (error) {
      if (signal.aborted || !(error instanceof AspenError)) throw error;
      return undefined;
    } finally {
      cancelTimer();
    }
  }

  /**
   * Checks that the node is up by requesting a WebSocket and closing it again. An open port would not prove that,
   * because a proxy accepts connections for a node that is down.
   */
  async #requireUpgrade({ host, port }: TcpAddress, address: string, signal: AbortSignal): Promise<void> {
    const isSecure = WEB_SOCKET_PART.exec(address)?.[2] !== "ws";
    const socket = isSecure
      ? connectTls({ host, port, ...(isIP(host) === 0 && { servername: host }) })
      : connectTcp({ host, port });
    // This listener ignores errors, because `once` below reports the first one, and another may follow while the socket
    // closes.
    socket.on("error", () => {}).on("end", () => socket.destroy(new Error("the connection was closed")));
    const authority = `${isIP(host) === 6 ? `[${host}]` : host}${port === (isSecure ? 443 : 80) ? "" : `:${port}`}`;
    const key = btoa(String.fromCharCode(...this.#parts.random.bytes(16)));
    const headers = ["Connection: Upgrade", "Upgrade: websocket", "Sec-WebSocket-Version: 13"];
    socket.write(
      [
        `GET ${webSocketPathOf(address) || "/"} HTTP/1.1`,
        `Host: ${authority}`,
        ...headers,
        `Sec-WebSocket-Key: ${key}`,
        "",
        "",
      ].join("\r\n"),
    );
    try {
      const [bytes] = (await once(socket, "data", { signal })) as unknown[];
      // Only an HTTP status from 200 up counts as a refusal. Any other answer is left for the real dial to judge.
      const status = /^HTTP\/1\.[01] ([2-5]\d\d)/.exec(String(bytes))?.[1];
      if (status !== undefined) throw new Error(`the request for a WebSocket got HTTP status ${status}`);
    } catch (error) {
      throw dialError(error, signal);
    } finally {
      socket.destroy();
    }
  }

  #remember(peerId: PeerId, address: string): void {
    this.#tcpAddresses.delete(peerId);
    this.#tcpAddresses.set(peerId, address);
    const [oldest] = this.#tcpAddresses.keys();
    if (oldest !== undefined && this.#tcpAddresses.size > this.#parts.limits.dialsMax) {
      this.#tcpAddresses.delete(oldest);
    }
  }
}
