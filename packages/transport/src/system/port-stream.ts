/**
 * A connection to another thread of this process, over a `MessagePort`. Like a local socket, it is a `Duplex`, which is
 * used for the opening lines of JSON and to signal the end. The session that follows uses the port directly, because
 * the queues and callbacks of a `Duplex` would cost more for each request than the session itself.
 */
import { Duplex } from "node:stream";
import type { MessagePort } from "node:worker_threads";
import type { PeerId } from "@aspenjs/ports";
import { assert, expectDetachedBuffers } from "@aspenjs/runtime/internal";
import { LINK_CLOSED, type LinkState, type LinkReceiver, type SessionLink } from "@aspenjs/tls/internal";

/** Node.js delivers up to 1,000 messages in a row, also those that arrive meanwhile, before it runs any timer or I/O. */
const MESSAGES_PER_TURN = 32;
/** From this size on, the memory of a message moves to the other thread. Otherwise Node.js copies it twice. */
const MOVED_BYTES_MIN = 8_192;

/**
 * Wraps a message port as a stream. A port has no backpressure, so only the session's limits bound the bytes in flight.
 */
export function portStream(port: MessagePort): Duplex {
  return new PortStream(port);
}

export class PortStream extends Duplex {
  readonly #port: MessagePort;
  #link: LinkState = { kind: "created" };
  #messageCount = 0;
  /** Messages that wait for the next turn of the event loop. */
  #held: Uint8Array[] | undefined;

  constructor(port: MessagePort) {
    super();
    expectDetachedBuffers();
    this.#port = port;
    port.on("message", (bytes: Uint8Array) => this.#onMessage(bytes));
    port.on("close", () => {
      this.#release();
      this.destroy();
    });
  }

  /**
   * Returns a session link over the port. Once it is attached, it gets the stream's unread bytes and all later
   * messages.
   */
  toLink(peerId: PeerId, isDialer: boolean): SessionLink {
    return {
      peerId,
      isDialer,
      attach: (receiver) => this.#attach(receiver),
      write: (bytes, mayFree = false) => {
        this.#post(bytes, mayFree);
        return true;
      },
      close: () => {
        this.#link = LINK_CLOSED;
        // Closing the port loses nothing, because the other thread still gets all messages that were posted before.
        this.destroy();
      },
    };
  }

  override _read(): void {}

  override _write(bytes: Uint8Array, _encoding: string, done: () => void): void {
    this.#post(bytes, false);
    done();
  }

  override _final(done: () => void): void {
    this.#port.close();
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#port.close();
    done(error);
  }

  #attach(receiver: LinkReceiver): void {
    assert(this.#link.kind === "created", "a link has one receiver");
    this.#link = { kind: "attached", receiver };
    const unread = this.read() as Uint8Array | null;
    if (unread !== null) {
      this.#held = [unread, ...(this.#held ?? [])];
      queueMicrotask(this.#release);
    }
    const end = (): void => {
      const link = this.#link;
      this.#link = LINK_CLOSED;
      if (link.kind === "attached") link.receiver.onClosed();
    };
    if (this.destroyed) queueMicrotask(end);
    else this.once("close", end);
  }

  #post(bytes: Uint8Array, mayFree: boolean): void {
    // `postMessage` sends the whole buffer behind a view. So the bytes are copied first, unless the caller has given up
    // that buffer.
    const own = mayFree ? bytes : new Uint8Array(bytes);
    if (own.byteLength < MOVED_BYTES_MIN) this.#port.postMessage(own);
    else this.#port.postMessage(own, [own.buffer as ArrayBuffer]);
  }

  #onMessage(bytes: Uint8Array): void {
    if (this.#held !== undefined) return void this.#held.push(bytes);
    this.#deliver(bytes);
    this.#messageCount = (this.#messageCount + 1) % MESSAGES_PER_TURN;
    if (this.#messageCount > 0) return;
    this.#held = [];
    setImmediate(this.#release);
  }

  readonly #release = (): void => {
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const bytes of held) this.#deliver(bytes);
  };

  #deliver(bytes: Uint8Array): void {
    if (this.#link.kind === "attached") this.#link.receiver.onData(bytes, true);
    else if (this.#link.kind === "created") this.push(bytes);
  }
}
