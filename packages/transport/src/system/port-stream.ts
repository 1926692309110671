/**
 * A connection to another thread of this process. Like a local socket it is a `Duplex`, for its first lines and for its end.
 * The session that follows takes the port over as its link, because the queues and callbacks of a `Duplex` cost more for each
 * request than the session itself.
 */
import { Duplex } from "node:stream";
import type { MessagePort } from "node:worker_threads";
import type { PeerId } from "@aspenjs/api";
import { assert, expectDetachedBuffers } from "@aspenjs/runtime/internal";
import { LINK_CLOSED, type LinkState } from "../links/link-state.ts";
import type { LinkReceiver, SessionLink } from "../session-backend.ts";

/** Node.js delivers up to 1,000 messages in a row, also those that arrive meanwhile, before it runs any timer or I/O. */
const MESSAGES_PER_TURN = 32;
/** From this size on, the memory of a message moves to the other thread. Otherwise Node.js copies it twice. */
const MOVED_BYTES_MIN = 8_192;

/** A port has no backpressure. The limits of the session bound what is on its way. */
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

  /** Once the link is attached, it gets what the stream has not read yet, and all later messages. */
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
        // The other thread still gets all earlier messages.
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
    // A message takes along all the memory that the bytes are a view of.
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
