import type { Duplex } from "node:stream";
import { freeBytes, assert } from "@aspenjs/runtime/internal";
import type { PeerId } from "@aspenjs/api";
import type { LinkReceiver, SessionLink } from "../session-backend.ts";
import { CLOSE_TIMEOUT_MS, LINK_CLOSED, type LinkState } from "../links/link-state.ts";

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
    this.#socket.on("data", this.#onData);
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
