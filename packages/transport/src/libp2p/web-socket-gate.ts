/**
 * Guards the sockets of a WebSocket port from their first byte until libp2p's handshake. They wait in the same queue,
 * and count towards the same limits, as the sockets of a TCP port (TL5 and TL6 of tls/SPEC.md). Pages from origins that are
 * not allowed are refused (TO1).
 */
import type { IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import type { Logger } from "@aspenjs/runtime";
import type { WebSocket } from "ws";
import { limitedLogger } from "@aspenjs/runtime/internal";
import type { HandshakeQueue, LinkParts } from "@aspenjs/tls/internal/system";
import {
  ORIGIN_REFUSED_CODE,
  ORIGIN_REFUSED_REASON,
  shownOrigin,
  type OriginFilter,
} from "../origins/allowed-origins.ts";

type GateParts = Pick<LinkParts, "clock" | "logger" | "limits" | "incomingHandshakes">;

/**
 * Starts the handshake of a socket whose origin is allowed. The socket's turn in the handshake queue ends when that
 * handshake does.
 */
type Admit = (handshake: () => Promise<void>) => void;

export class WebSocketGate {
  readonly #parts: GateParts;
  readonly #queue: HandshakeQueue;
  readonly #isAllowed: OriginFilter;
  readonly #refusals: Logger;
  readonly #requesting = new WeakMap<Socket, Admit>();

  constructor(parts: GateParts, queue: HandshakeQueue, isAllowed: OriginFilter) {
    const { logger, clock, limits } = parts;
    this.#parts = parts;
    this.#queue = queue;
    this.#isAllowed = isAllowed;
    this.#refusals = limitedLogger({ logger, clock, linesPerSecondMax: limits.refusalLinesPerSecondMax });
  }

  /** Puts a new socket into the handshake queue. Calls `readRequest` when its turn comes, or else closes the socket. */
  onSocket(socket: Socket, readRequest: () => void): void {
    const host = socket.remoteAddress ?? "";
    this.#queue.add(host, socket, async () => {
      const { clock, limits, incomingHandshakes } = this.#parts;
      const abort = (): void => void socket.destroy();
      const cancelTimer = clock.setTimer(limits.handshakeTimeoutMs, abort);
      const requested = Promise.withResolvers<void>();
      let handshaking: Promise<void> = Promise.resolve();
      socket.once("close", () => requested.resolve());
      this.#requesting.set(socket, (handshake) => {
        handshaking = handshake();
        requested.resolve();
      });
      readRequest();
      // The handshake queue has paused the socket, so it must be resumed for the HTTP server to read the request.
      socket.resume();
      await incomingHandshakes.limit(host, { abort }, () => requested.promise);
      cancelTimer();
      this.#requesting.delete(socket);
      await handshaking;
    });
  }

  /**
   * Checks the origin of a new WebSocket, and calls `handshake`, which must not reject, if the origin is allowed. A
   * refused socket keeps counting against the limit on handshakes until it has closed.
   */
  onWebSocket(webSocket: WebSocket, { socket, headers }: IncomingMessage, handshake: () => Promise<void>): void {
    // Clients of version 8 of the WebSocket protocol send the origin in another header.
    const origin = headers.origin ?? headers["sec-websocket-origin"]?.toString();
    if (this.#isAllowed(origin)) {
      this.#requesting.get(socket)?.(handshake);
      return;
    }
    const fields = { origin: shownOrigin(origin ?? "").slice(1, -1), host: socket.remoteAddress ?? "" };
    this.#refusals.log("warn", "refused a page whose origin is not among the allowed origins", fields);
    // Errors of the refused WebSocket are ignored, because a `close` event follows each of them.
    webSocket.on("error", () => {}).close(ORIGIN_REFUSED_CODE, ORIGIN_REFUSED_REASON);
  }
}
