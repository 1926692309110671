/**
 * A link over a WebSocket of the platform: Noise, in it Yamux, and in that one stream for the session. Keeps the
 * invariants TW4 and TW5 of SPEC.md.
 */
import type { PeerId } from "@aspenjs/ports";
import { AspenError, type CancelTimer, type Clock } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import { CLOSE_TIMEOUT_MS, type LinkReceiver, type SessionLink } from "@aspenjs/tls/internal";
import { ByteReader } from "./byte-reader.ts";
import { NoiseChannel, PLAINTEXT_BYTES_MAX, type NoiseChannelInit } from "./noise-channel.ts";
import { ProtocolSelection } from "./protocol-selection.ts";
import { YamuxStream } from "./yamux-stream.ts";

const SESSION_PROTOCOL = "/aspen/session/1";
const SOCKET_OPEN = 1;

/** When the socket buffers this many bytes, the session must wait. Usually the node's Yamux window stops it earlier. */
export const BUFFERED_BYTES_MAX = 1_048_576;
/** The link ends when the socket buffers this much. Only a peer that sends pings and reads nothing can cause that. */
export const BUFFERED_BYTES_FATAL = 8 * BUFFERED_BYTES_MAX;
/** How often a full send buffer is checked, because a WebSocket has no event for a buffer that has room again. */
const BUFFER_POLL_MS = 20;
/**
 * The liveness check waits for several short timers instead of one long one. A page that is busy after waking up then
 * gets to read the answer between them.
 */
const CHECK_TICKS = 4;
const CHECK_TICK_MS = 400;

/** What a link needs of a WebSocket. */
export type Socket = Pick<
  WebSocket,
  "addEventListener" | "binaryType" | "bufferedAmount" | "close" | "readyState" | "send"
>;

export interface WebSocketLinkInit extends Pick<NoiseChannelInit, "credentials" | "ephemeralKeys" | "refusalOf"> {
  /** The WebSocket, which must not be open yet. */
  readonly socket: Socket;
  readonly clock: Pick<Clock, "setTimer">;
  /** Returns the error with which the dial fails when the socket closes with this code. */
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
  /**
   * The phase `closing` means that this side has closed the link, but its last bytes still wait for the peer's window.
   */
  #phase: "opening" | "open" | "closing" | "closed" = "opening";
  #peerId: PeerId | undefined;
  #receiver: LinkReceiver | undefined;
  /** Bytes that arrived together with the end of the handshake, and are kept until the receiver is attached. */
  readonly #early: Uint8Array[] = [];
  #isWriterWaiting = false;
  /**
   * Cancels the current timer: the poll of a full send buffer while the link is open, or the timeout while it closes.
   */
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
    // An error ends the link too, because on some runtimes no `close` event follows a failed connection attempt.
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
    // The first calls of the receiver are deferred, because the session is not ready for them until `attach` has
    // returned.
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

  /**
   * Ends the link at once, without waiting for the socket's `close` event, which can take minutes if the network is
   * gone.
   */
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

  /**
   * Consumes the peer's answer to the proposal of the session protocol, and opens the link once the peer has agreed.
   * @returns the bytes after that answer
   */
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

  /**
   * Whether the session may write more. If not, `#continueWriting` will be called later, by the peer's next message or
   * by the timer that this method sets.
   */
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
    // Nothing is written to a socket that is closing, because a browser logs an error for each such write. The socket's
    // `close` event will end the link.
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
