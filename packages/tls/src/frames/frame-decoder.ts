/**
 * Splits incoming bytes into frames, however the link cuts them. Pure and synchronous. Keeps the invariants TF1 to TF4
 * of SPEC.md: an announced length costs no memory before its bytes arrive, and decoding stops at the first violation.
 */
import { ByteCursor, SlabAllocator, VARINT_TRUNCATED } from "@aspenjs/codec/internal";
import { freeBytes } from "@aspenjs/runtime/internal";
import { violation, type ProtocolViolation } from "../transport-error.ts";
import { copyBytes } from "./body-assembly.ts";
import { isFrameKind, type FrameKind } from "./frame-kind.ts";

/**
 * Receives each decoded frame. The body is a view that is valid only during the call; to keep it longer, pass it to
 * `FrameDecoder.keepBody`.
 */
type FrameReceiver = (kind: FrameKind, id: number, body: Uint8Array) => ProtocolViolation | undefined;

type DecoderState =
  | { readonly kind: "between_frames" }
  | { readonly kind: "in_length"; readonly bytes: readonly number[] }
  | PartialFrame
  | { readonly kind: "failed"; readonly fault: ProtocolViolation };

interface PartialFrame {
  readonly kind: "in_frame";
  readonly frameBytes: number;
  /** The earlier pieces of the frame, in order. The bytes in `buffer` follow them. */
  readonly parts: Uint8Array[];
  /** Received chunks that ended inside this frame. Their memory is freed once the frame has been joined. */
  readonly spent: Uint8Array[];
  partBytes: number;
  buffer: Uint8Array;
  filledBytes: number;
}

const NO_BYTES = new Uint8Array();
const BETWEEN_FRAMES: DecoderState = { kind: "between_frames" };
/** Four bytes hold lengths up to 256 MiB, far more than any frame may have. */
const LENGTH_BYTES_MAX = 4;
const FRAME_BYTES_MIN = 2;
const BUFFER_BYTES_MIN = 256;
/** A piece of an incomplete frame with at least this length is kept separately, and not appended to a shared buffer. */
const PART_BYTES_MIN = 4_096;

/**
 * Short bodies of requests and responses share memory from this allocator, because allocating a buffer for each takes
 * four times as long as copying the body.
 */
const callBodies = new SlabAllocator(8_192);

export class FrameDecoder {
  #frameBytesMax: number;
  #state: DecoderState = BETWEEN_FRAMES;
  framesDecoded = 0;
  /**
   * Whether the frame that is being delivered arrived in pieces, and was joined in a buffer of its own. Its body can
   * then be kept without a copy.
   */
  #isJoined = false;
  #isChunkLasting = false;
  readonly #cursor = new ByteCursor();
  readonly #receive: FrameReceiver;

  constructor(frameBytesMax: number, receive: FrameReceiver) {
    this.#frameBytesMax = frameBytesMax;
    this.#receive = receive;
  }

  /** Changes the largest allowed frame, from the next frame on. The session raises it after the peer's hello. */
  setFrameBytesMax(frameBytesMax: number): void {
    this.#frameBytesMax = frameBytesMax;
  }

  get isMidFrame(): boolean {
    return this.#state.kind === "in_frame" || this.#state.kind === "in_length";
  }

  /** Memory held for an incomplete frame. */
  get heldBytes(): number {
    return this.#state.kind === "in_frame" ? this.#state.partBytes + this.#state.buffer.byteLength : 0;
  }

  /**
   * Like `keepBody`, for a whole message, whose memory is never freed explicitly. If the message makes up most of the
   * received chunk, as is usual, it stays there.
   */
  keepMessage(body: Uint8Array): Uint8Array {
    return this.#mayStay(body) ? body : copyBytes(body);
  }

  /** Like `keepMessage`, for requests and responses. These are short-lived, so short ones can share a buffer. */
  keepCallBody(body: Uint8Array): Uint8Array {
    if (this.#mayStay(body)) return body;
    const own = callBodies.take(body.byteLength);
    own.set(body);
    return own;
  }

  /**
   * Returns the body of the frame that is being delivered in memory that stays valid afterwards, copying it if needed.
   */
  keepBody(body: Uint8Array): Uint8Array {
    return this.#isJoined ? body : copyBytes(body);
  }

  /**
   * Decodes the next received bytes and delivers every frame that they complete. Returns the violation, if there is
   * one.
   * @param isLasting the caller never changes the chunk afterwards, so the decoder need not copy it
   * @param mayFree nothing else uses the buffer of the chunk, so the decoder may free it
   */
  push(chunk: Uint8Array, isLasting = false, mayFree = false): ProtocolViolation | undefined {
    this.#isChunkLasting = isLasting;
    let offset = 0;
    while (offset < chunk.byteLength) {
      const state = this.#state;
      if (state.kind === "failed") return state.fault;
      const next =
        state.kind === "in_frame" ? this.#continueFrame(state, chunk, offset) : this.#beginFrame(chunk, offset);
      if (typeof next !== "number") return this.#fail(next);
      offset = next;
    }
    const state = this.#state;
    if (mayFree && state.kind === "in_frame" && state.parts.at(-1)?.buffer === chunk.buffer) state.spent.push(chunk);
    return state.kind === "failed" ? state.fault : undefined;
  }

  /** A chunk with such a body is not freed either: `addPart` keeps a part of it only if that is half of it or more. */
  #mayStay(body: Uint8Array): boolean {
    return this.#isJoined || (this.#isChunkLasting && 2 * body.byteLength > body.buffer.byteLength);
  }

  /** Reads a length, and the frame if the chunk has all of it. Returns the offset after the bytes it used. */
  #beginFrame(chunk: Uint8Array, offset: number): number | ProtocolViolation {
    if (this.#state.kind === "in_length") return this.#continueLength(this.#state.bytes, chunk, offset);
    this.#cursor.reset(chunk, offset, Math.min(chunk.byteLength, offset + LENGTH_BYTES_MAX));
    const frameBytes = this.#cursor.varint();
    if (frameBytes === VARINT_TRUNCATED) {
      if (chunk.byteLength - offset >= LENGTH_BYTES_MAX) return violation("frame length is malformed");
      this.#state = { kind: "in_length", bytes: Array.from(chunk.subarray(offset)) };
      return chunk.byteLength;
    }
    const fault = this.#checkLength(frameBytes);
    if (fault !== undefined) return fault;
    const start = this.#cursor.offset;
    const end = start + frameBytes;
    if (end <= chunk.byteLength) return this.#deliver(chunk, start, end, false) ?? end;
    this.#startPartial(frameBytes, chunk.subarray(start));
    return chunk.byteLength;
  }

  #continueLength(bytes: readonly number[], chunk: Uint8Array, offset: number): number | ProtocolViolation {
    const collected = [...bytes, chunk[offset] ?? 0];
    this.#cursor.reset(Uint8Array.from(collected));
    const frameBytes = this.#cursor.varint();
    if (frameBytes === VARINT_TRUNCATED) {
      if (collected.length >= LENGTH_BYTES_MAX) return violation("frame length is malformed");
      this.#state = { kind: "in_length", bytes: collected };
      return offset + 1;
    }
    const fault = this.#checkLength(frameBytes);
    if (fault !== undefined) return fault;
    this.#startPartial(frameBytes, chunk.subarray(0, 0));
    return offset + 1;
  }

  #checkLength(frameBytes: number): ProtocolViolation | undefined {
    if (frameBytes < 0) return violation("frame length is malformed");
    if (frameBytes < FRAME_BYTES_MIN) return violation("frame is too short");
    if (frameBytes > this.#frameBytesMax) return violation("frame is too long");
    return undefined;
  }

  #startPartial(frameBytes: number, arrived: Uint8Array): void {
    const state: PartialFrame = {
      kind: "in_frame",
      frameBytes,
      parts: [],
      spent: [],
      partBytes: 0,
      buffer: NO_BYTES,
      filledBytes: 0,
    };
    addPart(state, arrived, this.#isChunkLasting);
    this.#state = state;
  }

  #continueFrame(state: PartialFrame, chunk: Uint8Array, offset: number): number | ProtocolViolation {
    const missingBytes = state.frameBytes - state.partBytes - state.filledBytes;
    const end = Math.min(chunk.byteLength, offset + missingBytes);
    const part = chunk.subarray(offset, end);
    if (part.byteLength < missingBytes) {
      addPart(state, part, this.#isChunkLasting);
      return end;
    }
    const frame = new Uint8Array(state.frameBytes);
    let at = 0;
    for (const earlier of [...state.parts, state.buffer.subarray(0, state.filledBytes), part]) {
      frame.set(earlier, at);
      at += earlier.byteLength;
    }
    // The received chunks are freed explicitly. TLS delivers a new buffer for each 16 KiB, and left to the garbage
    // collector, these would cause a full collection after every 64 MiB.
    for (const spent of state.spent) freeBytes(spent, PART_BYTES_MIN);
    return this.#deliver(frame, 0, state.frameBytes, true) ?? end;
  }

  #deliver(bytes: Uint8Array, start: number, end: number, isJoined: boolean): ProtocolViolation | undefined {
    this.#state = BETWEEN_FRAMES;
    this.#isJoined = isJoined;
    const kind = bytes[start] ?? 0;
    if (!isFrameKind(kind)) return violation("frame kind is unknown");
    this.#cursor.reset(bytes, start + 1, end);
    const id = this.#cursor.varint();
    if (id < 0) return violation("frame id is malformed");
    this.framesDecoded += 1;
    const { offset } = this.#cursor;
    return this.#receive(kind, id, new Uint8Array(bytes.buffer, bytes.byteOffset + offset, end - offset));
  }

  #fail(fault: ProtocolViolation): ProtocolViolation {
    this.#state = { kind: "failed", fault };
    return fault;
  }
}

/**
 * Adds received bytes to an incomplete frame, using at most twice their memory (TF2). A long part is kept without a
 * copy, unless the link reuses its memory or it is a view of a much larger buffer. Short parts are copied into one
 * growing buffer.
 */
function addPart(state: PartialFrame, part: Uint8Array, isLasting: boolean): void {
  if (part.byteLength >= PART_BYTES_MIN) {
    if (state.filledBytes > 0) state.parts.push(state.buffer.subarray(0, state.filledBytes));
    state.parts.push(isLasting && part.buffer.byteLength <= 2 * part.byteLength ? part : copyBytes(part));
    state.partBytes += state.filledBytes + part.byteLength;
    state.buffer = NO_BYTES;
    state.filledBytes = 0;
    return;
  }
  const filledBytes = state.filledBytes + part.byteLength;
  if (filledBytes > state.buffer.byteLength) {
    const capacity = Math.min(state.frameBytes - state.partBytes, Math.max(BUFFER_BYTES_MIN, filledBytes * 2));
    const grown = new Uint8Array(capacity);
    grown.set(state.buffer.subarray(0, state.filledBytes));
    state.buffer = grown;
  }
  state.buffer.set(part, state.filledBytes);
  state.filledBytes = filledBytes;
}
