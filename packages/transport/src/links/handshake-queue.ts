/**
 * Lets incoming connections begin their handshakes at a pace (TL6 of SPEC.md). When thousands of clients connect at once,
 * their handshakes would otherwise block the event loop, and replace each other before any of them is complete.
 */
import type { Duplex } from "node:stream";
import type { Clock } from "@aspenjs/api";
import type { TransportLimits } from "../limits.ts";
import { IncomingHandshakes } from "./incoming-handshakes.ts";

const TLS_HANDSHAKE = 0x16;
const TLS_HEADER_BYTES = 5;
/** The largest TLS record, and some more. A peer sends nothing else before it gets an answer. */
const FIRST_BYTES_MAX = 17 * 1_024;
/** The part of `handshakesMax` that runs at a time. The other places are for slow peers and for the later steps. */
const RUNNING_SHARE = 1 / 4;
/** A peer that needs longer for its handshake no longer keeps the next one waiting. */
export const HANDSHAKE_PATIENCE_MS = 500;

type QueueLimits = Pick<TransportLimits, "connectionsMax" | "handshakesMax" | "handshakeTimeoutMs">;

/** Connections that may wait. Each needs a file descriptor, and a few kilobytes. */
export function waitingSocketsMaxOf({ connectionsMax, handshakesMax }: QueueLimits): number {
  return Math.max(handshakesMax, Math.floor(connectionsMax / 2));
}

export class HandshakeQueue {
  readonly #clock: Clock;
  readonly #limits: QueueLimits;
  readonly #places: IncomingHandshakes;
  readonly #sockets = new Set<Duplex>();
  /** What begins the handshake of each peer that has sent its first message, by host. The last one is next. */
  readonly #ready = new Map<string, (() => void)[]>();
  /** The keys of `#ready`. The last one is next. */
  readonly #hosts: string[] = [];
  #runningCount = 0;
  #isTurnDue = false;
  #isStopped = false;

  constructor(clock: Clock, limits: QueueLimits) {
    this.#clock = clock;
    this.#limits = limits;
    this.#places = new IncomingHandshakes(waitingSocketsMaxOf(limits));
  }

  /** Calls `handshake` when it is the turn of the socket, from which all bytes can still be read; or closes the socket. */
  add(host: string, socket: Duplex, handshake: () => Promise<void>): void {
    const close = (): void => void socket.destroy();
    if (this.#isStopped) close();
    else void this.#places.limit(host, { abort: close }, () => this.#wait(host, socket, handshake));
  }

  /** Closes the sockets that wait, and all later ones. */
  stop(): void {
    this.#isStopped = true;
    for (const socket of this.#sockets) socket.destroy();
  }

  #wait(host: string, socket: Duplex, handshake: () => Promise<void>): Promise<void> {
    const left = Promise.withResolvers<void>();
    const close = (): void => void socket.destroy();
    const cancelTimer = this.#clock.setTimer(this.#limits.handshakeTimeoutMs, close);
    let bytes: Buffer = Buffer.alloc(0);
    const onData = (chunk: Buffer): void => {
      const wasReady = isFirstMessage(bytes);
      bytes = Buffer.concat([bytes, chunk]);
      if (bytes.byteLength > FIRST_BYTES_MAX) close();
      else if (!wasReady && isFirstMessage(bytes)) this.#enqueue(host, begin);
    };
    const leave = (): void => {
      cancelTimer();
      socket.off("data", onData).off("end", close).off("close", leave);
      this.#sockets.delete(socket);
      this.#remove(host, begin);
      left.resolve();
    };
    const begin = (): void => {
      leave();
      if (socket.destroyed) return;
      socket.pause().unshift(bytes);
      this.#run(handshake);
    };
    this.#sockets.add(socket);
    // A peer that has given up costs no handshake. A `close` event follows each error.
    socket.on("data", onData).on("end", close).on("close", leave).on("error", ignore);
    return left.promise;
  }

  /** The newest connection is first: if not all can be served in time, it is the one whose peer still waits. */
  #enqueue(host: string, begin: () => void): void {
    const waiting = this.#ready.get(host);
    if (waiting === undefined) {
      this.#ready.set(host, [begin]);
      this.#hosts.push(host);
    } else waiting.push(begin);
    this.#beginNext();
  }

  #remove(host: string, begin: () => void): void {
    const waiting = this.#ready.get(host) ?? [];
    const position = waiting.lastIndexOf(begin);
    if (position < 0) return;
    waiting.splice(position, 1);
    if (waiting.length > 0) return;
    this.#ready.delete(host);
    this.#hosts.splice(this.#hosts.lastIndexOf(host), 1);
  }

  /** Begins one handshake in a turn of the event loop, so that connected peers are served in between. Hosts take turns. */
  #beginNext(): void {
    if (this.#isTurnDue || this.#runningCount >= this.#limits.handshakesMax * RUNNING_SHARE) return;
    const host = this.#hosts.pop();
    if (host === undefined) return;
    this.#hosts.unshift(host);
    this.#isTurnDue = true;
    this.#clock.defer(() => {
      this.#isTurnDue = false;
      this.#beginNext();
    });
    this.#ready.get(host)?.at(-1)?.();
  }

  #run(handshake: () => Promise<void>): void {
    this.#runningCount += 1;
    const over = Promise.withResolvers<void>();
    const cancelTimer = this.#clock.setTimer(HANDSHAKE_PATIENCE_MS, over.resolve);
    void Promise.race([handshake(), over.promise]).finally(() => {
      cancelTimer();
      this.#runningCount -= 1;
      this.#beginNext();
    });
  }
}

/** A whole TLS record, or any other bytes, which are for libp2p. */
function isFirstMessage(bytes: Buffer): boolean {
  if (bytes[0] !== TLS_HANDSHAKE) return bytes.byteLength > 0;
  return bytes.byteLength >= TLS_HEADER_BYTES && bytes.byteLength >= TLS_HEADER_BYTES + bytes.readUInt16BE(3);
}

function ignore(): void {}
