import type { ValueSource } from "@aspenjs/kv";
import { AspenError, type RepeatableSource } from "@aspenjs/runtime";
import { limits } from "../limits.ts";

const PIECE_BYTES = 262_144;
const NO_BYTES = new Uint8Array(0);

interface PlacedPiece {
  readonly offset: number;
  readonly bytes: Uint8Array;
}

type Pieces = AsyncIterator<Uint8Array> | Iterator<Uint8Array>;

/** Reads the content of an upload by offset, so that the upload can resume from an earlier byte after a failure. */
export class UploadSource {
  readonly #source: ValueSource;
  readonly #recent = new RecentBytes();
  #pieces: Pieces | undefined;
  #last: PlacedPiece = { offset: 0, bytes: NO_BYTES };
  #isDone = false;
  #failure: { readonly error: unknown } | undefined;
  #pulling: Promise<void> | undefined;

  constructor(source: ValueSource) {
    this.#source = source;
  }

  /**
   * The error that the source has thrown. The source is not read again after that, because a generator that has thrown
   * would report its end, and the upload would look complete.
   */
  get failure(): { readonly error: unknown } | undefined {
    return this.#failure;
  }

  /** Whether the source can be read again from any offset. */
  get #isRepeatable(): boolean {
    return this.#source instanceof Uint8Array || isRepeatable(this.#source);
  }

  /** Whether the bytes from this offset on can still be read. */
  has(offset: number): boolean {
    return this.#isRepeatable || offset >= this.#last.offset || this.#recent.has(offset);
  }

  /**
   * Returns the piece that begins at this offset, or `undefined` at the end of the source. It may be called again while
   * an earlier call is pending.
   * @throws what the source throws
   */
  async read(offset: number): Promise<Uint8Array | undefined> {
    if (this.#failure !== undefined) throw this.#failure.error;
    if (this.#source instanceof Uint8Array) return pieceAt({ offset: 0, bytes: this.#source }, offset);
    if (isRepeatable(this.#source) && offset !== this.#end && pieceAt(this.#last, offset) === undefined) {
      await this.#close();
      this.#pieces = this.#source.readFrom(offset)[Symbol.asyncIterator]();
      this.#last = { offset, bytes: NO_BYTES };
      this.#isDone = false;
    }
    while (offset >= this.#end && !this.#isDone) {
      this.#pulling ??= this.#pull()
        .catch((error: unknown) => {
          this.#failure = { error };
          throw error;
        })
        .finally(() => (this.#pulling = undefined));
      await this.#pulling;
    }
    return pieceAt(this.#last, offset) ?? this.#recent.read(offset);
  }

  /** Closes the source without waiting for it, because a source that is blocked may never respond. */
  abandon(): void {
    this.#close().catch(() => {});
  }

  get #end(): number {
    return this.#last.offset + this.#last.bytes.byteLength;
  }

  async #pull(): Promise<void> {
    this.#pieces ??= iteratorOf(this.#source as AsyncIterable<Uint8Array> | Iterable<Uint8Array>);
    // The last piece is copied before the next one is pulled, because the source may reuse its buffer.
    if (!this.#isRepeatable) this.#recent.add(this.#last);
    this.#last = { offset: this.#end, bytes: NO_BYTES };
    const next = await this.#pieces.next();
    if (next.done === true) {
      this.#isDone = true;
      return;
    }
    if (!(next.value instanceof Uint8Array)) throw new AspenError("invalid_request", "a source yields Uint8Arrays");
    this.#last = { offset: this.#end, bytes: next.value };
  }

  async #close(): Promise<void> {
    const pieces = this.#pieces;
    this.#pieces = undefined;
    await pieces?.return?.();
  }
}

function isRepeatable(source: ValueSource): source is RepeatableSource {
  return "readFrom" in source && typeof source.readFrom === "function";
}

function iteratorOf(source: AsyncIterable<Uint8Array> | Iterable<Uint8Array>): Pieces {
  return Symbol.asyncIterator in source ? source[Symbol.asyncIterator]() : source[Symbol.iterator]();
}

function pieceAt({ offset, bytes }: PlacedPiece, start: number): Uint8Array | undefined {
  if (start < offset || start >= offset + bytes.byteLength) return undefined;
  return bytes.subarray(start - offset, start - offset + PIECE_BYTES);
}

/** A ring buffer with copies of the most recent bytes of a stream. */
class RecentBytes {
  readonly #blocks: Uint8Array[] = [];
  /** The position of `#blocks[0]` in the stream, counted in blocks. */
  #first = 0;
  #end = 0;

  has(offset: number): boolean {
    return offset >= this.#first * limits.replayBlockBytes && offset < this.#end;
  }

  add({ offset, bytes }: PlacedPiece): void {
    for (let position = offset; position < offset + bytes.byteLength;) {
      const start = position % limits.replayBlockBytes;
      const part = bytes.subarray(position - offset, position - offset + limits.replayBlockBytes - start);
      this.#blockOf(position).set(part, start);
      position += part.byteLength;
    }
    this.#end = offset + bytes.byteLength;
  }

  read(offset: number): Uint8Array | undefined {
    if (!this.has(offset)) return undefined;
    const start = offset % limits.replayBlockBytes;
    const end = Math.min(limits.replayBlockBytes, start + PIECE_BYTES, start + this.#end - offset);
    return this.#blockOf(offset).subarray(start, end);
  }

  #blockOf(offset: number): Uint8Array {
    const index = Math.floor(offset / limits.replayBlockBytes) - this.#first;
    const known = this.#blocks[index];
    if (known !== undefined) return known;
    const isFull = this.#blocks.length === limits.replayBlocksMax;
    const block = (isFull ? this.#blocks.shift() : undefined) ?? new Uint8Array(limits.replayBlockBytes);
    if (isFull) this.#first += 1;
    this.#blocks.push(block);
    return block;
  }
}
