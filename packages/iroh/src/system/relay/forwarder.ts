/** Version 2 of iroh's relay protocol: an endpoint proves its key, and then sends encrypted packets to other keys. */
import { createPublicKey, randomBytes, verify } from "node:crypto";
import { once } from "node:events";
import { blake3 } from "@noble/hashes/blake3.js";
import type { WebSocket } from "ws";
import { limits } from "../../limits.ts";

const FRAME = { challenge: 0, proof: 1, confirmation: 2, packet: 4, packets: 5, ping: 9, pong: 10 } as const;
/** Adding this to the kind of a received frame with packets gives the kind of the frame that delivers them. */
const DELIVERED = 2;
const KEY_END = 33;
/** The length of the frame in which an endpoint proves its key: kind, key, length of the signature, and signature. */
const PROOF_BYTES = KEY_END + 1 + 64;
const PING_BYTES = 9;
const CONTEXT = Buffer.from("iroh-relay handshake v1 challenge signature");

export class Forwarder {
  readonly #bytesPerSecondMax: number;
  /** The sockets of the endpoints that have proved their key, by that key in hex. */
  readonly #sockets = new Map<string, WebSocket>();

  constructor(bytesPerSecondMax: number) {
    this.#bytesPerSecondMax = bytesPerSecondMax;
  }

  add(socket: WebSocket): void {
    const challenge = randomBytes(16);
    const timer = setTimeout(() => socket.terminate(), limits.handshakeTimeoutMs);
    socket.once("close", () => clearTimeout(timer));
    socket.once("message", (frame: Buffer) => {
      clearTimeout(timer);
      if (isProof(frame, challenge)) this.#serve(socket, frame.toString("hex", 1, KEY_END));
      else socket.terminate();
    });
    send(socket, Buffer.of(FRAME.challenge, ...challenge));
  }

  /**
   * Whether an endpoint with this key is connected and answers a ping. An open socket is not enough, because the socket
   * of a machine that has lost power stays open.
   */
  async isAnswering(key: string): Promise<boolean> {
    const socket = this.#sockets.get(key);
    if (socket === undefined) return false;
    socket.ping();
    return once(socket, "pong", { signal: AbortSignal.timeout(limits.pongTimeoutMs) }).then(
      () => true,
      () => false,
    );
  }

  #serve(socket: WebSocket, key: string): void {
    // An earlier socket with this key is stale, because the endpoint has restarted or has a new address.
    this.#sockets.get(key)?.terminate();
    this.#sockets.set(key, socket);
    // A silent socket is closed. An endpoint that only receives sends no pings, but its QUIC acknowledgements count as
    // traffic.
    const silence = setTimeout(() => socket.terminate(), limits.silenceMsMax);
    socket.once("close", () => {
      clearTimeout(silence);
      if (this.#sockets.get(key) === socket) this.#sockets.delete(key);
    });
    const pace = pacer(socket, this.#bytesPerSecondMax);
    socket.on("ping", pace).on("pong", pace).on("message", pace);
    socket.on("message", (frame: Buffer) => {
      silence.refresh();
      const [kind] = frame;
      // A frame that is too short is not forwarded, because it would make its receiver reconnect. After the key, it
      // needs a byte of congestion bits and, for several packets, their size.
      if ((kind === FRAME.packet || kind === FRAME.packets) && frame.length > KEY_END + 3) {
        const target = this.#sockets.get(frame.toString("hex", 1, KEY_END));
        frame[0] = kind + DELIVERED;
        frame.write(key, 1, "hex");
        if (target !== undefined) send(target, frame);
      } else if (kind === FRAME.ping && frame.length === PING_BYTES) send(socket, frame.fill(FRAME.pong, 0, 1));
      else if (kind !== FRAME.pong) socket.terminate();
    });
    send(socket, Buffer.of(FRAME.confirmation));
  }
}

/** Sends a frame, or drops it if the receiver is slow, as a router would. QUIC retransmits lost packets. */
function send(socket: WebSocket, frame: Buffer): void {
  if (socket.bufferedAmount < limits.relayQueueBytesMax) socket.send(frame);
}

/**
 * Returns a listener that limits a socket's rate: it pauses reading while the socket is ahead of the rate. A burst of
 * one second's worth is allowed.
 */
function pacer(socket: WebSocket, bytesPerSecond: number): (frame: Buffer) => void {
  let paidUntilMs = -Infinity;
  return ({ length }) => {
    const nowMs = performance.now();
    paidUntilMs =
      Math.max(paidUntilMs, nowMs - 1_000) + (1_000 * Math.max(length, limits.frameCostBytes)) / bytesPerSecond;
    if (paidUntilMs <= nowMs || socket.isPaused) return;
    socket.pause();
    setTimeout(() => socket.resume(), Math.min(paidUntilMs - nowMs, limits.silenceMsMax)).unref();
  };
}

function isProof(frame: Buffer, challenge: Uint8Array): boolean {
  if (frame.length !== PROOF_BYTES || frame[0] !== FRAME.proof) return false;
  const key = createPublicKey({
    format: "jwk",
    key: { kty: "OKP", crv: "Ed25519", x: frame.toString("base64url", 1, KEY_END) },
  });
  return verify(null, blake3(challenge, { context: CONTEXT }), key, frame.subarray(KEY_END + 1));
}
