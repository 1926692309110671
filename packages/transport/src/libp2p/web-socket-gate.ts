/**
 * Takes a socket of a WebSocket port from its first byte to the handshake of libp2p. It waits in the same queue, and counts
 * towards the same limits, as a socket of a TCP port (TL5 and TL6 of SPEC.md). Pages of other origins are refused (TO1).
 */
import type { IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import type { WebSocket } from "ws";
import type { Logger } from "@aspenjs/api";
import { limitedLogger } from "@aspenjs/runtime/internal";
import type { HandshakeQueue } from "../links/handshake-queue.ts";
import type { LinkParts } from "../links/link-parts.ts";
import {
  ORIGIN_REFUSED_CODE,
  ORIGIN_REFUSED_REASON,
  shownOrigin,
  type OriginFilter,
} from "../origins/allowed-origins.ts";

type GateParts = Pick<LinkParts, "clock" | "logger" | "limits" | "incomingHandshakes">;

/** Hands a socket whose origin is allowed to the handshake, and ends its turn in the queue after that. */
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

  /** Calls `readRequest` when it is the turn of the socket, or closes it. */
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
      // The queue has paused the socket.
      socket.resume();
      await incomingHandshakes.limit(host, { abort }, () => requested.promise);
      cancelTimer();
      this.#requesting.delete(socket);
      await handshaking;
    });
  }

  /** Calls `handshake`, which must not reject, unless the origin is refused. A refused socket stays within the limits. */
  onWebSocket(webSocket: WebSocket, { socket, headers }: IncomingMessage, handshake: () => Promise<void>): void {
    // Clients of version 8 of the protocol use another header.
    const origin = headers.origin ?? headers["sec-websocket-origin"]?.toString();
    if (this.#isAllowed(origin)) {
      this.#requesting.get(socket)?.(handshake);
      return;
    }
    const fields = { origin: shownOrigin(origin ?? "").slice(1, -1), host: socket.remoteAddress ?? "" };
    this.#refusals.log("warn", "refused a page whose origin is not among the allowed origins", fields);
    // A `close` event follows.
    webSocket.on("error", () => {}).close(ORIGIN_REFUSED_CODE, ORIGIN_REFUSED_REASON);
  }
}
