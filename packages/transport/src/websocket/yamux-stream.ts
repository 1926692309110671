/**
 * Yamux for a connection with one stream, which this side opens. It does no I/O.
 *
 *   frame = version u8 | type u8 | flags u16 | stream id u32 | length u32 | data
 *
 * Keeps the invariants TW3 and TW4 of SPEC.md.
 */
import { violation, type ProtocolViolation } from "@aspenjs/tls/internal";
import { ByteReader, viewOf } from "./byte-reader.ts";

const HEADER_BYTES = 12;
const TYPES = { data: 0, windowUpdate: 1, ping: 2, goAway: 3 } as const;
const FLAGS = { none: 0, syn: 1, ack: 2, fin: 4, reset: 8 } as const;
const CONNECTION_ID = 0;
const STREAM_ID = 1;
const NO_BYTES = new Uint8Array(0);

const KIB = 1_024;
/** The window with which every stream begins, in both directions. */
export const FIRST_WINDOW_BYTES = 256 * KIB;
/**
 * The receive window, which equals the largest one that nodes use. A WebSocket cannot be paused, so only this window
 * limits what the browser buffers for the page.
 */
export const RECEIVE_WINDOW_BYTES = 512 * KIB;
/** A window update is sent only after this many received bytes, because each update costs an encrypted record. */
const GRANT_BYTES = 128 * KIB;

export interface YamuxStreamInit {
  /** The largest frame to send, including its header. */
  readonly frameBytesMax: number;
  readonly send: (frame: Uint8Array) => void;
  readonly onData: (bytes: Uint8Array) => void;
}

export class YamuxStream {
  readonly #init: YamuxStreamInit;
  readonly #reader = new ByteReader();
  /** Written bytes that wait for room in the peer's window. */
  readonly #waiting: Uint8Array[] = [];
  #sendWindowBytes = FIRST_WINDOW_BYTES;
  #receiveWindowBytes = FIRST_WINDOW_BYTES;
  /** How many bytes of the current data frame have not arrived yet. Its bytes are passed on as they come. */
  #missingBytes = 0;
  #hasLastFrameBegun = false;

  constructor(init: YamuxStreamInit) {
    this.#init = init;
  }

  /** Whether written bytes wait for the peer's window. */
  get isBlocked(): boolean {
    return this.#waiting.length > 0;
  }

  /** Whether the peer has ended the stream or the connection. Nothing is read after that. */
  get isEnded(): boolean {
    return this.#hasLastFrameBegun && this.#missingBytes === 0;
  }

  open(): void {
    this.#grant(FLAGS.syn);
  }

  /**
   * Sends the bytes as far as the peer's window allows, and queues the rest. The caller must not change them
   * afterwards.
   */
  write(bytes: Uint8Array): void {
    if (bytes.byteLength > 0) this.#waiting.push(bytes);
    this.#flush();
  }

  /** Sends a Yamux ping, which the peer answers whatever the state of the stream is. */
  ping(): void {
    this.#send(TYPES.ping, FLAGS.syn, CONNECTION_ID, 0);
  }

  end(): void {
    this.#send(TYPES.windowUpdate, FLAGS.fin, STREAM_ID, 0);
  }

  push(bytes: Uint8Array): ProtocolViolation | undefined {
    this.#reader.push(bytes);
    while (!this.#reader.isEmpty && !this.isEnded) {
      if (this.#missingBytes > 0) {
        this.#readData();
        continue;
      }
      const header = this.#reader.read(HEADER_BYTES);
      const fault = header && this.#onHeader(viewOf(header));
      if (fault !== undefined) return fault;
    }
    return undefined;
  }

  #readData(): void {
    const data = this.#reader.readAtMost(this.#missingBytes);
    this.#missingBytes -= data.byteLength;
    this.#receiveWindowBytes -= data.byteLength;
    this.#init.onData(data);
    if (RECEIVE_WINDOW_BYTES - this.#receiveWindowBytes >= GRANT_BYTES) this.#grant(FLAGS.none);
  }

  #onHeader(header: DataView): ProtocolViolation | undefined {
    const type = header.getUint8(1);
    const flags = header.getUint16(2);
    const length = header.getUint32(8);
    if (header.getUint8(0) !== 0 || type > TYPES.goAway) return violation("a frame is not one of Yamux");
    const id = type === TYPES.data || type === TYPES.windowUpdate ? STREAM_ID : CONNECTION_ID;
    if (header.getUint32(4) !== id) return violation("a frame belongs to another stream");
    if (type === TYPES.ping) {
      if ((flags & FLAGS.syn) !== 0) this.#send(TYPES.ping, FLAGS.ack, CONNECTION_ID, length);
      return undefined;
    }
    if (type === TYPES.data) {
      if (length > this.#receiveWindowBytes) return violation("a frame exceeds the window");
      this.#missingBytes = length;
    } else if (type === TYPES.windowUpdate) {
      this.#sendWindowBytes += length;
      this.#flush();
    }
    this.#hasLastFrameBegun = type === TYPES.goAway || (flags & (FLAGS.fin | FLAGS.reset)) !== 0;
    return undefined;
  }

  #grant(flags: number): void {
    const grantedBytes = RECEIVE_WINDOW_BYTES - this.#receiveWindowBytes;
    this.#receiveWindowBytes = RECEIVE_WINDOW_BYTES;
    this.#send(TYPES.windowUpdate, flags, STREAM_ID, grantedBytes);
  }

  #flush(): void {
    for (let [next] = this.#waiting; next !== undefined && this.#sendWindowBytes > 0; [next] = this.#waiting) {
      const data = next.subarray(0, Math.min(this.#sendWindowBytes, this.#init.frameBytesMax - HEADER_BYTES));
      if (data.byteLength === next.byteLength) this.#waiting.shift();
      else this.#waiting[0] = next.subarray(data.byteLength);
      this.#sendWindowBytes -= data.byteLength;
      this.#send(TYPES.data, FLAGS.none, STREAM_ID, data.byteLength, data);
    }
  }

  #send(type: number, flags: number, id: number, length: number, data: Uint8Array = NO_BYTES): void {
    const frame = new Uint8Array(HEADER_BYTES + data.byteLength);
    const header = viewOf(frame);
    header.setUint8(1, type);
    header.setUint16(2, flags);
    header.setUint32(4, id);
    header.setUint32(8, length);
    frame.set(data, HEADER_BYTES);
    this.#init.send(frame);
  }
}
