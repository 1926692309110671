import type { PeerId } from "@aspenjs/ports";
import type { Connection, Stream, StreamMessageEvent } from "@libp2p/interface";
import { assert } from "@aspenjs/runtime/internal";
import {
  errorFrom,
  CLOSE_TIMEOUT_MS,
  LINK_CLOSED,
  type LinkReceiver,
  type SessionLink,
  type LinkState,
} from "@aspenjs/tls/internal";

/** A libp2p connection with its one stream. Both end together. */
export class Libp2pLink implements SessionLink {
  readonly peerId: PeerId;
  readonly isDialer: boolean;
  readonly #stream: Stream;
  readonly #connection: Connection;
  #state: LinkState = { kind: "created" };

  constructor(stream: Stream, connection: Connection) {
    this.peerId = connection.remotePeer.toString();
    this.isDialer = connection.direction === "outbound";
    this.#stream = stream;
    this.#connection = connection;
  }

  get isRelayed(): boolean {
    return this.#connection.remoteAddr.toString().includes("/p2p-circuit");
  }

  attach(receiver: LinkReceiver): void {
    assert(this.#state.kind === "created", "a link has one receiver");
    this.#state = { kind: "attached", receiver };
    this.#stream.addEventListener("message", this.#onMessage);
    this.#stream.addEventListener("drain", this.#onDrain);
    // The link ends with the first of these events.
    this.#stream.addEventListener("remoteCloseWrite", this.#onEnd);
    this.#stream.addEventListener("close", this.#onEnd);
    this.#connection.addEventListener("close", this.#onEnd);
    if (this.#connection.status !== "open" || this.#stream.status !== "open") queueMicrotask(this.#onEnd);
  }

  write(bytes: Uint8Array): boolean {
    // If the stream has just ended, an event will tell the session so. The bytes can therefore be dropped silently.
    if (this.#state.kind === "closed" || this.#stream.writeStatus !== "writable") return false;
    return this.#stream.send(bytes);
  }

  close(): void {
    this.#detach();
    void this.#close();
  }

  readonly #onMessage = (event: StreamMessageEvent): void => {
    const { data } = event;
    if (data instanceof Uint8Array) {
      this.#onBytes(data);
      return;
    }
    for (const piece of data) this.#onBytes(piece);
  };

  readonly #onDrain = (): void => {
    if (this.#state.kind === "attached") this.#state.receiver.onWritable();
  };

  readonly #onEnd = (): void => {
    const state = this.#state;
    this.close();
    if (state.kind === "attached") state.receiver.onClosed();
  };

  #onBytes(bytes: Uint8Array): void {
    if (this.#state.kind === "attached") this.#state.receiver.onData(bytes, true);
  }

  #detach(): void {
    this.#state = LINK_CLOSED;
    this.#stream.removeEventListener("message", this.#onMessage);
    this.#stream.removeEventListener("drain", this.#onDrain);
    this.#stream.removeEventListener("remoteCloseWrite", this.#onEnd);
    this.#stream.removeEventListener("close", this.#onEnd);
    this.#connection.removeEventListener("close", this.#onEnd);
  }

  /**
   * Closes the connection gracefully, so that the peer can read the last frames. Aborts it after `CLOSE_TIMEOUT_MS`.
   */
  async #close(): Promise<void> {
    try {
      const signal = AbortSignal.timeout(CLOSE_TIMEOUT_MS);
      if (this.#stream.status === "open") await this.#stream.close({ signal });
      await this.#connection.close({ signal });
    } catch (error) {
      this.#connection.abort(errorFrom(error));
    }
  }
}
