import { Socket } from "node:net";
import type { Duplex } from "node:stream";
import type { PeerId } from "@aspenjs/ports";
import { freeBytes, assert } from "@aspenjs/runtime/internal";
import type { LinkReceiver, SessionLink } from "../session-backend.ts";
import { CLOSE_TIMEOUT_MS, LINK_CLOSED, type LinkState } from "../link-state.ts";

/** A TLS connection, or a local one, to a peer that has authenticated. */
export class TlsLink implements SessionLink {
  readonly peerId: PeerId;
  readonly isDialer: boolean;
  readonly #socket: Duplex;
  #state: LinkState = { kind: "created" };

  constructor(socket: Duplex, peerId: PeerId, isDialer: boolean) {
    this.peerId = peerId;
    this.isDialer = isDialer;
    this.#socket = socket;
  }

  attach(receiver: LinkReceiver): void {
    assert(this.#state.kind === "created", "a link has one receiver");
    this.#state = { kind: "attached", receiver };
    onChunks(this.#socket, this.#onData);
    this.#socket.on("drain", this.#onDrain);
    // The link ends with the first of these events. An `error` is followed by `close`.
    this.#socket.on("end", this.#onEnd);
    this.#socket.on("close", this.#onEnd);
    if (this.#socket.destroyed) queueMicrotask(this.#onEnd);
  }

  write(bytes: Uint8Array, mayFree = false): boolean {
    // If the socket has just ended, an event will tell the session so. The bytes can therefore be dropped silently.
    if (this.#state.kind === "closed" || !this.#socket.writable) return false;
    return mayFree
      ? this.#socket.write(bytes, () => freeBytes(new Uint8Array(bytes.buffer)))
      : this.#socket.write(bytes);
  }

  /** Ends the socket gracefully, so that the peer can read the last frames. Destroys it after `CLOSE_TIMEOUT_MS`. */
  close(): void {
    if (this.#state.kind === "closed") return;
    this.#state = LINK_CLOSED;
    const socket = this.#socket;
    const timer = setTimeout(() => socket.destroy(), CLOSE_TIMEOUT_MS);
    socket.once("close", () => clearTimeout(timer));
    socket.end();
    // The socket must keep reading, because it sees the peer's end only after all bytes before it have been read.
    socket.resume();
  }

  readonly #onData = (bytes: Uint8Array): void => {
    if (this.#state.kind !== "attached") return;
    this.#state.receiver.onData(bytes, true, bytes.byteLength === bytes.buffer.byteLength);
  };

  readonly #onDrain = (): void => {
    if (this.#state.kind === "attached") this.#state.receiver.onWritable();
  };

  readonly #onEnd = (): void => {
    const state = this.#state;
    this.close();
    if (state.kind === "attached") state.receiver.onClosed();
  };
}

/**
 * Calls the listener with each chunk, as the `data` event does. After that event, a stream asks its source for more in a
 * `nextTick`, which a socket does not need: it reads until `push` tells it to stop. That pass took about 5 % of a
 * replicated put. The option `onread` avoids it, but a TLS server cannot set it. So a chunk goes from `push` straight to
 * the listener, unless the stream is paused or holds earlier bytes. All else, including the end, takes the usual path.
 */
function onChunks(stream: Duplex, listener: (bytes: Uint8Array) => void): void {
  stream.on("data", listener);
  // The code below replaces `push`, and so skips the calls of `read` with which Node.js asks a stream for more data.
  // A socket delivers data without being asked again. Another kind of stream might stop, so it is left unchanged.
  if (!(stream instanceof Socket)) return;
  const push = stream.push.bind(stream);
  stream.push = (chunk: unknown, encoding) => {
    if (!(chunk instanceof Uint8Array) || stream.readableFlowing !== true || stream.readableLength > 0) {
      return push(chunk, encoding);
    }
    listener(chunk);
    return true;
  };
}
