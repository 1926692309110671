/**
 * A minimal gRPC client that writes HTTP/2 frames directly to one socket. `node:http2` and the gRPC libraries need
 * several times the CPU time, which on a small machine would be taken from etcd. Response headers are not decoded, so a
 * call counts as failed if it ends without a message.
 */
import type { Socket } from "node:net";
import { sizeOf, writeFields, type Field } from "./protobuf.ts";

export interface StreamListener {
  onMessage(message: Buffer): void;
  /** Is called once when the stream ends, unless the client closes the connection first. */
  onEnd(error: Error): void;
}

interface Stream {
  readonly id: number;
  readonly path: string;
  readonly listener: StreamListener;
  /** Whether this is a unary call, which sends one message and receives one. */
  readonly isCall: boolean;
  sendWindow: number;
  receivedBytes: number;
  /** The received parts of a message that spans frames. `missingBytes` must arrive before it can be read further. */
  parts: Buffer[];
  missingBytes: number;
}

const PREFACE = Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
const FRAME = { data: 0, headers: 1, reset: 3, settings: 4, ping: 6, goAway: 7, windowUpdate: 8 } as const;
const FLAG = { endStream: 1, acknowledge: 1, endHeaders: 4 } as const;
const SETTING_INITIAL_WINDOW = 4;
const FRAME_HEADER_BYTES = 9;
const MESSAGE_HEADER_BYTES = 5;
const FRAME_BYTES_MAX = 16_384;
const OUTPUT_BYTES_MIN = 1_024;
const OUTPUT_BYTES_MAX = 262_144;
const DEFAULT_WINDOW_BYTES = 65_535;
const RECEIVE_WINDOW_BYTES = 2 ** 30;
/** The first index of the dynamic table of HPACK. */
const NEWEST_HEADER = 62;
const EMPTY: Buffer = Buffer.alloc(0);

export class GrpcConnection {
  readonly #socket: Socket;
  readonly #streams = new Map<number, Stream>();
  /** The headers in the server's HPACK table, newest first. The few paths of etcd never fill that table. */
  readonly #knownHeaders: string[] = [];
  readonly #headerBlocks = new Map<string, Buffer>();
  /** Messages that wait for the flow control of the server, in order. */
  readonly #blocked: { readonly stream: Stream; rest: Buffer }[] = [];
  #output = Buffer.allocUnsafe(OUTPUT_BYTES_MIN);
  #outputStart = 0;
  #outputEnd = 0;
  #input = EMPTY;
  #nextStreamId = 1;
  #sendWindow = DEFAULT_WINDOW_BYTES;
  #initialStreamWindow = DEFAULT_WINDOW_BYTES;
  #receivedBytes = 0;
  #failure: Error | undefined;

  constructor(socket: Socket) {
    this.#socket = socket.setNoDelay();
    socket.on("data", (chunk: Buffer) => this.#onData(chunk));
    socket.on("error", (error) => this.#fail(error));
    socket.on("close", () => this.#fail(new Error("the connection to etcd has closed")));
    const start = this.#reserve(PREFACE.length);
    this.#output.set(PREFACE, start);
    this.#writeFrame(FRAME.settings, 0, 0, Buffer.from([0, SETTING_INITIAL_WINDOW, ...uint32(RECEIVE_WINDOW_BYTES)]));
    this.#writeFrame(FRAME.windowUpdate, 0, 0, uint32(RECEIVE_WINDOW_BYTES));
  }

  call(path: string, request: readonly Field[]): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      this.#send(this.#open(path, { onMessage: resolve, onEnd: reject }, true), request);
    });
  }

  /** @returns a function that sends a message on the new stream */
  openStream(path: string, listener: StreamListener): (message: readonly Field[]) => void {
    const stream = this.#open(path, listener, false);
    return (message) => this.#send(stream, message);
  }

  /** Closes the connection. Pending calls are rejected, and streams end without a call of their `onEnd`. */
  close(): void {
    for (const stream of this.#streams.values()) if (!stream.isCall) this.#streams.delete(stream.id);
    this.#fail(new Error("the client of etcd is closed"));
  }

  #open(path: string, listener: StreamListener, isCall: boolean): Stream {
    if (this.#failure !== undefined) throw this.#failure;
    const id = this.#nextStreamId;
    this.#nextStreamId += 2;
    const sendWindow = this.#initialStreamWindow;
    const stream: Stream = { id, path, listener, isCall, sendWindow, receivedBytes: 0, parts: [], missingBytes: 0 };
    this.#streams.set(id, stream);
    this.#writeFrame(FRAME.headers, FLAG.endHeaders, id, this.#headerBlocks.get(path) ?? this.#headerBlockOf(path));
    return stream;
  }

  #headerBlockOf(path: string): Buffer {
    const scheme = "encrypted" in this.#socket ? "https" : "http";
    const headers = [":method POST", `:scheme ${scheme}`, `:path ${path}`, ":authority etcd"];
    const knownCount = this.#knownHeaders.length;
    const bytes = [...headers, "content-type application/grpc", "te trailers"].flatMap((header) => {
      const position = this.#knownHeaders.indexOf(header);
      if (position >= 0) return [0x80 + NEWEST_HEADER + position];
      this.#knownHeaders.unshift(header);
      return [0x40, ...header.split(" ").flatMap((text) => [text.length, ...Buffer.from(text)])];
    });
    const block = Buffer.from(bytes);
    // The cached header blocks are dropped when a header is added to the HPACK table, because that shifts all indexes.
    if (this.#knownHeaders.length === knownCount) this.#headerBlocks.set(path, block);
    else this.#headerBlocks.clear();
    return block;
  }

  #send(stream: Stream, fields: readonly Field[]): void {
    const size = sizeOf(fields);
    const length = MESSAGE_HEADER_BYTES + size;
    if (this.#blocked.length === 0 && length <= this.#roomOf(stream)) {
      const start = this.#beginData(stream, length, true);
      return writeMessage(this.#output, start, size, fields);
    }
    const rest = Buffer.allocUnsafe(length);
    writeMessage(rest, 0, size, fields);
    this.#blocked.push({ stream, rest });
    this.#sendBlocked();
  }

  #sendBlocked(): void {
    for (let next = this.#blocked[0]; next !== undefined; next = this.#blocked[0]) {
      const { stream, rest } = next;
      if (!this.#streams.has(stream.id)) {
        this.#blocked.shift();
        continue;
      }
      const size = Math.min(rest.length, this.#roomOf(stream));
      if (size <= 0) return;
      const start = this.#beginData(stream, size, size === rest.length);
      rest.copy(this.#output, start, 0, size);
      if (size === rest.length) this.#blocked.shift();
      else next.rest = rest.subarray(size);
    }
  }

  #roomOf(stream: Stream): number {
    return Math.min(FRAME_BYTES_MAX, this.#sendWindow, stream.sendWindow);
  }

  #beginData(stream: Stream, length: number, endsMessage: boolean): number {
    this.#sendWindow -= length;
    stream.sendWindow -= length;
    return this.#beginFrame(FRAME.data, endsMessage && stream.isCall ? FLAG.endStream : 0, stream.id, length);
  }

  #writeFrame(type: number, flags: number, streamId: number, payload: Buffer): void {
    const start = this.#beginFrame(type, flags, streamId, payload.length);
    this.#output.set(payload, start);
  }

  /** Writes a frame's header, and returns the offset for its payload. `#output` may be another buffer afterwards. */
  #beginFrame(type: number, flags: number, streamId: number, length: number): number {
    const start = this.#reserve(FRAME_HEADER_BYTES + length);
    this.#output.writeInt32BE((length << 8) | type, start);
    this.#output[start + 4] = flags;
    this.#output.writeInt32BE(streamId, start + 5);
    return start + FRAME_HEADER_BYTES;
  }

  /**
   * Reserves bytes in the output buffer, and returns their offset. The buffer is written on the next tick, so that many
   * frames share one system call.
   */
  #reserve(byteLength: number): number {
    if (this.#outputEnd + byteLength > this.#output.length) {
      this.#flush();
      // The buffer starts small and grows with use, so that thousands of quiet connections take little memory.
      this.#output = Buffer.allocUnsafe(Math.max(byteLength, Math.min(OUTPUT_BYTES_MAX, 2 * this.#output.length)));
      this.#outputStart = this.#outputEnd = 0;
    }
    if (this.#outputStart === this.#outputEnd) process.nextTick(this.#flush);
    this.#outputEnd += byteLength;
    return this.#outputEnd - byteLength;
  }

  readonly #flush = (): void => {
    if (this.#outputStart === this.#outputEnd || this.#failure !== undefined) return;
    this.#socket.write(this.#output.subarray(this.#outputStart, this.#outputEnd));
    this.#outputStart = this.#outputEnd;
  };

  #onData(chunk: Buffer): void {
    const input = this.#input.length === 0 ? chunk : Buffer.concat([this.#input, chunk]);
    let offset = 0;
    while (input.length - offset >= FRAME_HEADER_BYTES) {
      const lengthAndType = input.readInt32BE(offset);
      const end = offset + FRAME_HEADER_BYTES + (lengthAndType >>> 8);
      if (end > input.length) break;
      const type = lengthAndType & 0xff;
      const flags = input[offset + 4] ?? 0;
      const streamId = input.readInt32BE(offset + 5);
      const start = offset + FRAME_HEADER_BYTES;
      if (type === FRAME.data) this.#onStreamData(streamId, input, start, end);
      else if (type !== FRAME.headers) this.#onControl(type, flags, streamId, input.subarray(start, end));
      else if ((flags & FLAG.endStream) !== 0) this.#onStreamEnd(streamId);
      offset = end;
    }
    this.#input = offset === input.length ? EMPTY : input.subarray(offset);
  }

  #onStreamEnd(streamId: number): void {
    const stream = this.#streams.get(streamId);
    if (stream === undefined) return;
    this.#streams.delete(streamId);
    stream.listener.onEnd(new Error(`etcd ${stream.isCall ? "refused" : "ended"} ${stream.path}`));
    this.#sendBlocked();
  }

  #onControl(type: number, flags: number, streamId: number, payload: Buffer): void {
    const stream = this.#streams.get(streamId);
    if (type === FRAME.reset) {
      this.#onStreamEnd(streamId);
    } else if (type === FRAME.windowUpdate) {
      if (streamId === 0) this.#sendWindow += payload.readUInt32BE(0);
      else if (stream !== undefined) stream.sendWindow += payload.readUInt32BE(0);
      this.#sendBlocked();
    } else if (type === FRAME.goAway) {
      this.#fail(new Error(`etcd ended the connection: ${payload.toString("utf8", 8)}`));
    } else if ((type === FRAME.ping || type === FRAME.settings) && (flags & FLAG.acknowledge) === 0) {
      this.#writeFrame(type, FLAG.acknowledge, 0, type === FRAME.ping ? payload : EMPTY);
      if (type === FRAME.settings) this.#onSettings(payload);
    }
  }

  #onSettings(settings: Buffer): void {
    for (let offset = 0; offset < settings.length; offset += 6) {
      if (settings.readUInt16BE(offset) !== SETTING_INITIAL_WINDOW) continue;
      const window = settings.readUInt32BE(offset + 2);
      for (const stream of this.#streams.values()) stream.sendWindow += window - this.#initialStreamWindow;
      this.#initialStreamWindow = window;
    }
    this.#sendBlocked();
  }

  #onStreamData(streamId: number, input: Buffer, start: number, end: number): void {
    this.#receivedBytes = this.#renewWindow(0, this.#receivedBytes + end - start);
    const stream = this.#streams.get(streamId);
    if (stream === undefined) return;
    stream.receivedBytes = this.#renewWindow(streamId, stream.receivedBytes + end - start);
    if (stream.parts.length === 0) return this.#readMessages(stream, input, start, end);
    stream.parts.push(input.subarray(start, end));
    stream.missingBytes -= end - start;
    if (stream.missingBytes > 0) return;
    const whole = Buffer.concat(stream.parts.splice(0));
    this.#readMessages(stream, whole, 0, whole.length);
  }

  #readMessages(stream: Stream, input: Buffer, start: number, end: number): void {
    for (let offset = start; offset < end;) {
      const body = offset + MESSAGE_HEADER_BYTES;
      const next = body + (body > end ? 0 : input.readInt32BE(offset + 1));
      if (next > end) {
        stream.parts.push(input.subarray(offset, end));
        stream.missingBytes = next - end;
        return;
      }
      if (stream.isCall) this.#streams.delete(stream.id);
      stream.listener.onMessage(input.subarray(body, next));
      offset = next;
    }
  }

  /**
   * Extends the server's flow-control window once half of it is used.
   * @returns the received bytes that no window update has covered yet
   */
  #renewWindow(streamId: number, receivedBytes: number): number {
    if (receivedBytes < RECEIVE_WINDOW_BYTES / 2) return receivedBytes;
    this.#writeFrame(FRAME.windowUpdate, 0, streamId, uint32(receivedBytes));
    return 0;
  }

  #fail(error: Error): void {
    if (this.#failure !== undefined) return;
    this.#failure = error;
    this.#socket.destroy();
    const streams = [...this.#streams.values()];
    this.#streams.clear();
    for (const stream of streams) stream.listener.onEnd(error);
  }
}

function writeMessage(target: Buffer, start: number, size: number, fields: readonly Field[]): void {
  target[start] = 0;
  target.writeInt32BE(size, start + 1);
  writeFields(target, start + MESSAGE_HEADER_BYTES, fields);
}

function uint32(value: number): Buffer {
  const bytes = Buffer.allocUnsafe(4);
  bytes.writeUInt32BE(value);
  return bytes;
}
