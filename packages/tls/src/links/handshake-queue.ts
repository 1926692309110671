/**
 * Lets incoming connections begin their handshakes at a pace (TL6 of SPEC.md). When thousands of clients connect at once,
 * their handshakes would otherwise block the event loop, and replace each other before any of them is complete.
 */
import type { Duplex } from "node:stream";
import type { Clock } from "@aspenjs/runtime";
import type { TransportLimits } from "../limits.ts";
import { IncomingHandshakes } from "./incoming-handshakes.ts";

const TLS_HANDSHAKE = 0x16;
const TLS_HEADER_BYTES = 5;
/**
 * The most bytes that a waiting connection may send: the largest TLS record, and a margin. An honest peer sends nothing
 * more before it gets an answer.
 */
const FIRST_BYTES_MAX = 17 * 1_024;
/**
 * The fraction of `handshakesMax` that the queue runs at a time. The rest of that limit is left for slow peers and for
 * the later steps of a handshake.
 */
const RUNNING_SHARE = 1 / 4;
/**
 * A handshake that takes longer than this stops counting as running, so that a slow peer does not hold up the queue.
 */
export const SLOW_HANDSHAKE_MS = 500;
/**
 * The length of the operating system's queue of connections to accept. That queue is served oldest first, so with a
 * longer one, a busy node would accept only peers that have already given up.
 */
export const LISTEN_BACKLOG = 512;

type QueueLimits = Pick<TransportLimits, "connectionsMax" | "handshakesMax" | "handshakeTimeoutMs">;

/** Returns how many connections may wait for their handshake. Each needs a file descriptor and a few kilobytes. */
export function waitingSocketsMaxOf({ connectionsMax, handshakesMax }: QueueLimits): number {
  return Math.max(handshakesMax, Math.floor(connectionsMax / 2));
}

export class HandshakeQueue {
  readonly #clock: Clock;
  readonly #limits: QueueLimits;
  readonly #places: IncomingHandshakes;
  readonly #sockets = new Set<Duplex>();
  /**
   * For each host, the functions that begin the handshakes of its connections whose first message has arrived. The last
   * function in a list runs next.
   */
  readonly #ready = new Map<string, (() => void)[]>();
  /** The hosts with waiting connections (the keys of `#ready`) in round-robin order. The last host is served next. */
  readonly #hosts: string[] = [];
  #runningCount = 0;
  #isStartScheduled = false;
  #isStopped = false;

  constructor(clock: Clock, limits: QueueLimits) {
    this.#clock = clock;
    this.#limits = limits;
    this.#places = new IncomingHandshakes(waitingSocketsMaxOf(limits));
  }

  /**
   * Queues a new socket. When its turn comes, `handshake` is called, and can still read every byte that has arrived.
   * The socket is closed instead if it waits too long, or is pushed out of a full queue.
   */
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
    // The socket is closed when the peer ends it, so that no handshake is spent on a peer that has given up. Errors are
    // ignored, because a `close` event follows each.
    socket.on("data", onData).on("end", close).on("close", leave).on("error", ignore);
    return left.promise;
  }

  /**
   * Marks a connection as ready for its handshake. The newest connection is served first, because under overload its
   * peer is the most likely to be still waiting.
   */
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

  /**
   * Begins at most one handshake per turn of the event loop, so that connected peers are served in between. Hosts take
   * turns.
   */
  #beginNext(): void {
    if (this.#isStartScheduled || this.#runningCount >= this.#limits.handshakesMax * RUNNING_SHARE) return;
    const host = this.#hosts.pop();
    if (host === undefined) return;
    this.#hosts.unshift(host);
    this.#isStartScheduled = true;
    this.#clock.defer(() => {
      this.#isStartScheduled = false;
      this.#beginNext();
    });
    this.#ready.get(host)?.at(-1)?.();
  }

  #run(handshake: () => Promise<void>): void {
    this.#runningCount += 1;
    const over = Promise.withResolvers<void>();
    const cancelTimer = this.#clock.setTimer(SLOW_HANDSHAKE_MS, over.resolve);
    void Promise.race([handshake(), over.promise]).finally(() => {
      cancelTimer();
      this.#runningCount -= 1;
      this.#beginNext();
    });
  }
}

/**
 * Whether the peer's first message has arrived: a whole TLS record, or any bytes that are not TLS, and so are for
 * libp2p.
 */
function isFirstMessage(bytes: Buffer): boolean {
  if (bytes[0] !== TLS_HANDSHAKE) return bytes.byteLength > 0;
  return bytes.byteLength >= TLS_HEADER_BYTES && bytes.byteLength >= TLS_HEADER_BYTES + bytes.readUInt16BE(3);
}

function ignore(): void {}
