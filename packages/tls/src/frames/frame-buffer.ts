import { varintByteLength, writeVarint } from "@aspenjs/codec/internal";
import { freeBytes } from "@aspenjs/runtime/internal";
import type { FrameKind } from "./frame-kind.ts";

const SLAB_BYTES_MIN = 4 * 1_024;
/**
 * The largest slab (a buffer that frames are encoded into). One write to the link comes from one slab, so frames beyond
 * this size in one turn of the event loop need a second write.
 */
const SLAB_BYTES_MAX = 256 * 1_024;
/** A new slab is sized for this many turns of the event loop with as many bytes as the last turn, up to the maximum. */
const TURNS_PER_SLAB = 4;
/** A new slab is larger by this fraction, because the next turn may need a little more than the last one. */
const SPARE_SHARE = 1 / 16;

/** Slabs from this size on are freed explicitly. For smaller ones, the garbage collector is cheaper. */
const FREED_BYTES_MIN = 32 * 1_024;

const NO_BYTES = new Uint8Array(0);
const NO_FIELD = -1;

/**
 * Encodes outgoing frames one after the other into large buffers, called slabs. A frame never spans two slabs, so what
 * `take` returns always starts and ends with a whole frame. One slab serves several turns of the event loop: `take`
 * returns its filled part, and later frames are written after that part.
 */
export class FrameBuffer {
  readonly #full: Uint8Array[] = [];
  #slab: Uint8Array = NO_BYTES;
  /** The offset in the slab of the first byte that `take` has not returned yet. */
  #firstByte = 0;
  #endByte = 0;
  #slabBytesNext = SLAB_BYTES_MIN;
  byteLength = 0;
  /** Whether `expect` allocated the current slab for one long write. Such a slab is not used again after that write. */
  #isForOneWrite = false;

  /** Length of what the next `take` would return. */
  get headByteLength(): number {
    return this.#full[0]?.byteLength ?? this.#endByte - this.#firstByte;
  }

  /** Copies one frame: up to two varint fields, then the body. Returns its length with the length prefix. */
  writeFrame(kind: FrameKind, id: number, body: Uint8Array = NO_BYTES, first = NO_FIELD, second = NO_FIELD): number {
    const fieldBytes = fieldByteLength(first) + fieldByteLength(second);
    const frameBytes = 1 + varintByteLength(id) + fieldBytes + body.byteLength;
    const totalBytes = varintByteLength(frameBytes) + frameBytes;
    this.#reserve(totalBytes);
    const slab = this.#slab;
    let at = writeVarint(slab, this.#endByte, frameBytes);
    slab[at] = kind;
    at = writeVarint(slab, at + 1, id);
    if (first !== NO_FIELD) at = writeVarint(slab, at, first);
    if (second !== NO_FIELD) at = writeVarint(slab, at, second);
    slab.set(body, at);
    this.#endByte += totalBytes;
    this.byteLength += totalBytes;
    return totalBytes;
  }

  /**
   * Allocates room for a long write in advance. Otherwise the buffer would grow in steps, and copy its bytes each time.
   */
  expect(byteLength: number): void {
    const slabBytes = this.#endByte - this.#firstByte + byteLength;
    if (byteLength < FREED_BYTES_MIN || slabBytes > SLAB_BYTES_MAX) return;
    if (this.#endByte + byteLength <= this.#slab.byteLength) return;
    this.#moveTo(new Uint8Array(slabBytes));
    this.#isForOneWrite = true;
  }

  /** Removes and returns the oldest frames, as many as go into one write to the link. The caller owns the bytes. */
  take(): Uint8Array | undefined {
    const head = this.#full.shift() ?? this.#takeFilledPart();
    if (head !== undefined) this.byteLength -= head.byteLength;
    return head;
  }

  /**
   * Whether the bytes that `take` has just returned are large and their buffer is no longer in use here, so that the
   * link should free the buffer after sending them.
   */
  isLastOfSlab({ byteLength, buffer }: Uint8Array): boolean {
    return byteLength >= FREED_BYTES_MIN && buffer !== this.#slab.buffer;
  }

  clear(): void {
    this.#full.length = 0;
    this.#useSlab(NO_BYTES);
    this.byteLength = 0;
  }

  #reserve(byteLength: number): void {
    if (this.#endByte + byteLength <= this.#slab.byteLength) return;
    const open = this.#slab.subarray(this.#firstByte, this.#endByte);
    const neededBytes = open.byteLength + byteLength;
    if (open.byteLength > 0 && neededBytes > SLAB_BYTES_MAX) {
      this.#full.push(open);
      this.#useSlab(new Uint8Array(Math.max(byteLength, this.#slabBytesNext)));
      return;
    }
    this.#moveTo(new Uint8Array(Math.max(neededBytes, open.byteLength * 2, this.#slabBytesNext)));
  }

  /** Switches to a new slab, and copies into it the frames that `take` has not returned yet. */
  #moveTo(grown: Uint8Array): void {
    const open = this.#slab.subarray(this.#firstByte, this.#endByte);
    grown.set(open);
    const openBytes = open.byteLength;
    // The old slab can be freed if `take` never returned a part of it, because then nothing else refers to it.
    if (this.#firstByte === 0 && openBytes >= FREED_BYTES_MIN) freeBytes(this.#slab);
    this.#useSlab(grown);
    this.#endByte = openBytes;
  }

  #takeFilledPart(): Uint8Array | undefined {
    const filledBytes = this.#endByte - this.#firstByte;
    if (filledBytes === 0) return undefined;
    const part = this.#slab.subarray(this.#firstByte, this.#endByte);
    if (this.#isForOneWrite) {
      this.#useSlab(NO_BYTES);
      return part;
    }
    this.#firstByte = this.#endByte;
    this.#slabBytesNext = slabBytesFor(filledBytes);
    // The next turn usually needs about as many bytes. If they do not fit here, a new slab saves copying them.
    if (this.#slab.byteLength - this.#endByte < filledBytes) this.#useSlab(NO_BYTES);
    return part;
  }

  #useSlab(slab: Uint8Array): void {
    this.#slab = slab;
    this.#isForOneWrite = false;
    this.#firstByte = 0;
    this.#endByte = 0;
  }
}

/**
 * Returns the size of the next slab: a whole multiple of the bytes written in one turn of the event loop, plus a
 * margin. Room for a fraction of a turn would be allocated and never used.
 */
function slabBytesFor(turnBytes: number): number {
  const turns = Math.min(TURNS_PER_SLAB, Math.max(1, Math.floor(SLAB_BYTES_MAX / turnBytes)));
  const slabBytes = Math.ceil(turns * turnBytes * (1 + SPARE_SHARE));
  return Math.min(SLAB_BYTES_MAX, Math.max(SLAB_BYTES_MIN, slabBytes));
}

function fieldByteLength(field: number): number {
  return field === NO_FIELD ? 0 : varintByteLength(field);
}
