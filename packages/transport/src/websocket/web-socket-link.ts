/**
 * A link over a WebSocket of the platform: Noise, in it Yamux, and in that one stream for the session. Keeps the
 * invariants TW4 and TW5 of SPEC.md.
 */
import { AspenError, type CancelTimer, type Clock, type PeerId } from "@aspenjs/api";
import { assert } from "@aspenjs/runtime/internal";
import { CLOSE_TIMEOUT_MS } from "../links/link-state.ts";
import type { LinkReceiver, SessionLink } from "../session-backend.ts";
import { ByteReader } from "./byte-reader.ts";
import { NoiseChannel, PLAINTEXT_BYTES_MAX, type NoiseChannelInit } from "./noise-channel.ts";
import { ProtocolSelection } from "./protocol-selection.ts";
import { YamuxStream } from "./yamux-stream.ts";

const SESSION_PROTOCOL = "/aspen/session/1";
const SOCKET_OPEN = 1;

/** With more bytes in the socket's buffer, the session waits. The window of a node usually stops it earlier. */
export const BUFFERED_BYTES_MAX = 1_048_576;
/** Only a peer that sends pings and reads nothing fills the buffer this far. */
export const BUFFERED_BYTES_FATAL = 8 * BUFFERED_BYTES_MAX;
/** A WebSocket has no event for a buffer that has room again. */
const BUFFER_POLL_MS = 20;
/** A check waits for several timers, so that a page that is busy after it woke up reads the answer in between. */
const CHECK_TICKS = 4;
const CHECK_TICK_MS = 400;

/** What a link needs of a WebSocket. */
export type Socket = Pick<
  WebSocket,
  "addEventListener" | "binaryType" | "bufferedAmount" | "close" | "readyState" | "send"
>;

export interface WebSocketLinkInit extends Pick<NoiseChannelInit, "credentials" | "ephemeralKeys" | "refusalOf"> {
  /** Not open yet. */
  readonly socket: Socket;
  readonly clock: Pick<Clock, "setTimer">;
  /** Why a dial has failed whose socket has closed with this code. */
  readonly errorOfClose: (code: number | undefined) => AspenError;
  /** Called once, when the socket has been closed. */
  readonly onReleased: () => void;
}

export class WebSocketLink implements SessionLink {
  readonly isDialer = true;
  readonly #init: WebSocketLinkInit;
  readonly #opened = Promise.withResolvers<void>();
  readonly #channel: NoiseChannel;
  readonly #stream: YamuxStream;
  readonly #selection = new ProtocolSelection(SESSION_PROTOCOL);
  readonly #reader = new ByteReader();
  /** `closing`: this side has closed the link, and its last bytes wait for the peer's window. */
  #phase: "opening" | "open" | "closing" | "closed" = "opening";
  #peerId: PeerId | undefined;
  #receiver: LinkReceiver | undefined;
  /** What has arrived together with the end of the handshake, before the receiver was attached. */
  readonly #early: Uint8Array[] = [];
  #isWriterWaiting = false;
  /** For the socket's buffer while the link is open, and for the peer's window while it closes. */
  #cancelWait: CancelTimer | undefined;
  #cancelCheck: CancelTimer | undefined;

  constructor(init: WebSocketLinkInit) {
    this.#init = init;
    const { socket } = init;
    this.#channel = new NoiseChannel({
      ...init,
      send: (bytes) => this.#send(bytes),
      onSecured: (peerId) => this.#onSecured(peerId),
      onPlaintext: (bytes) => {
        const fault = this.#stream.push(bytes);
        return fault && new AspenError("unavailable", fault.message);
      },
    });
    this.#stream = new YamuxStream({
      frameBytesMax: PLAINTEXT_BYTES_MAX,
      send: (frame) => this.#channel.write(frame),
      onData: (bytes) => this.#onStreamData(bytes),
    });
    socket.binaryType = "arraybuffer";
    socket.addEventListener("open", () => this.#channel.start());
    socket.addEventListener("message", (event) => this.#onMessage(event.data));
    socket.addEventListener("close", (event) => this.abort(init.errorOfClose(event.code)));
    // Node.js 22 reports a failed connection without a `close` event.
    socket.addEventListener("error", () => this.abort(init.errorOfClose(undefined)));
  }

  /** Resolves when the peer has accepted the stream of the session. */
  get opened(): Promise<void> {
    return this.#opened.promise;
  }

  get isOpening(): boolean {
    return this.#phase === "opening";
  }

  get peerId(): PeerId {
    assert(this.#peerId !== undefined, "the peer of an open link is known");
    return this.#peerId;
  }

  attach(receiver: LinkReceiver): void {
    // The session is not ready for calls before `attach` has returned.
    queueMicrotask(() => {
      for (const bytes of this.#early.splice(0)) receiver.onData(bytes, true);
      if (this.#phase === "open") this.#receiver = receiver;
      else receiver.onClosed();
    });
  }

  write(bytes: Uint8Array): boolean {
    if (this.#phase !== "open") return false;
    this.#stream.write(bytes);
    this.#isWriterWaiting = !this.#hasRoom();
    return !this.#isWriterWaiting;
  }

  close(): void {
    if (this.#phase !== "open") return;
    this.#phase = "closing";
    this.#receiver = undefined;
    this.#cancelWait?.();
    this.#cancelWait = this.#init.clock.setTimer(CLOSE_TIMEOUT_MS, () => this.#release());
    this.#continueWriting();
  }

  /** Ends the link at once. The `close` event of a socket whose network is gone can take minutes. */
  abort(error: AspenError): void {
    this.#opened.reject(error);
    const receiver = this.#receiver;
    this.#release();
    receiver?.onClosed();
  }

  /** Pings the peer, and ends the link unless something arrives soon (TW5). */
  check(): void {
    if (this.#phase !== "open" || this.#cancelCheck !== undefined) return;
    this.#stream.ping();
    const wait = (ticks: number): void => {
      if (ticks === 0) this.abort(new AspenError("unavailable", "the node does not answer"));
      else this.#cancelCheck = this.#init.clock.setTimer(CHECK_TICK_MS, () => wait(ticks - 1));
    };
    wait(CHECK_TICKS);
  }

  #endCheck(): void {
    this.#cancelCheck?.();
    this.#cancelCheck = undefined;
  }

  #onSecured(peerId: PeerId): void {
    this.#peerId = peerId;
    this.#stream.open();
    this.#stream.write(this.#selection.proposal);
  }

  #onMessage(data: unknown): void {
    if (this.#phase === "closed") return;
    this.#endCheck();
    const fault =
      typeof data === "string"
        ? new AspenError("unavailable", "the server is not an Aspen node")
        : this.#channel.push(new Uint8Array(data as ArrayBuffer));
    if (fault !== undefined) {
      this.abort(fault);
    } else if (this.#stream.isEnded) {
      this.abort(new AspenError("unavailable", "the node has closed the connection"));
    } else if (this.#init.socket.bufferedAmount > BUFFERED_BYTES_FATAL) {
      this.abort(new AspenError("unavailable", "the node does not read"));
    } else {
      this.#continueWriting();
    }
  }

  #onStreamData(bytes: Uint8Array): void {
    const data = this.#phase === "opening" ? this.#readSelection(bytes) : bytes;
    if (this.#phase !== "open" || data.byteLength === 0) return;
    if (this.#receiver === undefined) this.#early.push(data);
    else this.#receiver.onData(data, true);
  }

  /** @returns the bytes after the peer's answer */
  #readSelection(bytes: Uint8Array): Uint8Array {
    this.#reader.push(bytes);
    if (!this.#selection.read(this.#reader)) {
      this.abort(new AspenError("unavailable", "the server is not an Aspen node"));
    } else if (this.#selection.isAgreed) {
      this.#phase = "open";
      this.#opened.resolve();
    }
    return this.#reader.readAtMost(bytes.byteLength);
  }

  #continueWriting(): void {
    if (this.#phase === "closing" && !this.#stream.isBlocked) {
      this.#stream.end();
      this.#release();
    } else if (this.#phase === "open" && this.#isWriterWaiting && this.#hasRoom()) {
      this.#isWriterWaiting = false;
      this.#receiver?.onWritable();
    }
  }

  /** When the answer is `false`, a message of the peer or a timer leads to `#continueWriting`. */
  #hasRoom(): boolean {
    if (this.#stream.isBlocked) return false;
    if (this.#init.socket.bufferedAmount < BUFFERED_BYTES_MAX) return true;
    this.#cancelWait ??= this.#init.clock.setTimer(BUFFER_POLL_MS, () => {
      this.#cancelWait = undefined;
      this.#continueWriting();
    });
    return false;
  }

  #send(bytes: Uint8Array<ArrayBuffer>): void {
    const { socket } = this.#init;
    // A browser logs an error for each write to a socket that is closing. Its `close` event ends the link.
    if (socket.readyState === SOCKET_OPEN) socket.send(bytes);
  }

  #release(): void {
    if (this.#phase === "closed") return;
    this.#phase = "closed";
    this.#receiver = undefined;
    this.#cancelWait?.();
    this.#endCheck();
    this.#init.socket.close();
    this.#init.onReleased();
  }
}
