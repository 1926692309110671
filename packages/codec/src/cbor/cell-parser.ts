/**
 * Parses canonical bytes into cells. Accepts only the subset of CBOR that rows use, and each value only in its
 * canonical encoding (RFC 8949, section 4.2.1): shortest heads, definite lengths, well-formed UTF-8.
 *
 * BC1  Memory for a value is allocated only after its bytes are known to be present.
 * BC2  Cells are counted before they are allocated. A cell of one byte can take a hundred bytes of memory, an empty
 *      text or byte string four hundred.
 * BC3  Parsed values own their memory, and share none with the input, unless the caller asks for views.
 */
import { assert } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";
import {
  ARGUMENT_BITS,
  EIGHT_BYTES,
  FALSE,
  FOUR_BYTES,
  MAJOR_BYTES,
  MAJOR_INTEGER,
  MAJOR_LIST,
  MAJOR_NEGATIVE,
  MAJOR_SHIFT,
  MAJOR_TEXT,
  NULL,
  ONE_BYTE,
  TRUE,
  TWO_BYTES,
  UINT16_RANGE,
  UINT32_RANGE,
  UINT8_RANGE,
} from "./cell-head.ts";
import { type Cell, DecodeError } from "./cell.ts";
import type { SlabAllocator } from "../rows/slab-allocator.ts";
import { readUtf8 } from "./utf8.ts";

/**
 * Byte strings up to this length are copied into the pool. Longer ones are not, because they make up most of their
 * input anyway.
 */
const POOLED_BYTES_MAX = 1_024;
/** Up to this size, a loop copies bytes faster than `set`, for which a view must be created first. */
const LOOPED_BYTES_MAX = 48;

export class CellParser {
  readonly #bytes: Uint8Array;
  #at = 0;
  readonly #sharesBytes: boolean;
  readonly #pool: SlabAllocator | undefined;
  #cellsLeft: number;

  /**
   * @param sharesBytes return byte strings as views of the given bytes, which then must not change
   * @param pool memory to copy short byte strings into, so that they do not keep the given bytes alive
   */
  constructor(bytes: Uint8Array, cellsMax: number, sharesBytes = false, pool?: SlabAllocator) {
    this.#sharesBytes = sharesBytes;
    this.#pool = pool;
    // A `Buffer` is wrapped in a plain `Uint8Array`, because `Buffer.slice` returns a view, and parsed values must own
    // their memory (BC3).
    const isPlain = Object.getPrototypeOf(bytes) === Uint8Array.prototype;
    this.#bytes = isPlain ? bytes : new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    this.#cellsLeft = cellsMax;
  }

  get isDone(): boolean {
    return this.#at === this.#bytes.byteLength;
  }

  /** The position of the next cell. */
  get offset(): number {
    return this.#at;
  }

  /** Continues with the cell at this position. */
  moveTo(offset: number): void {
    this.#at = offset;
  }

  /**
   * Skips the head of a byte string whose content is cells, which are then read one by one.
   * @returns the position after the byte string
   * @throws DecodeError
   */
  enterBytes(): number {
    const head = this.#byte();
    if (head >> MAJOR_SHIFT !== MAJOR_BYTES) throw new DecodeError("a cell is not bytes");
    const start = this.#skip(this.#argument(head));
    const end = this.#at;
    this.#at = start;
    return end;
  }

  /** Skips the head of a list if one with this many cells comes next. Its cells are then read one by one. */
  skipsListHead(cellCount: number): boolean {
    assert(cellCount < ONE_BYTE, "the head of a short list has one byte");
    if (this.#bytes[this.#at] !== (MAJOR_LIST << MAJOR_SHIFT) + cellCount) return false;
    this.#count(1);
    this.#at += 1;
    return true;
  }

  /**
   * Skips the head of a list of any length, whose cells are then read one by one.
   * @returns how many cells follow; `undefined` if no list comes next
   * @throws DecodeError
   */
  listLength(): number | undefined {
    const head = this.#bytes[this.#at] ?? 0;
    if (head >> MAJOR_SHIFT !== MAJOR_LIST) return undefined;
    this.#count(1);
    this.#at += 1;
    return this.#argument(head);
  }

  /** @throws DecodeError */
  cell(depth = 0): Cell {
    const head = this.#byte();
    switch (head >> MAJOR_SHIFT) {
      case MAJOR_INTEGER:
        this.#count(1);
        return this.#argument(head);
      case MAJOR_NEGATIVE:
        this.#count(1);
        return this.#negative(head);
      case MAJOR_BYTES: {
        this.#count(limits.cellsPerBuffer);
        const start = this.#skip(this.#argument(head));
        if (this.#pool !== undefined && this.#at - start <= POOLED_BYTES_MAX) return this.#pooled(this.#pool, start);
        return this.#sharesBytes ? this.#bytes.subarray(start, this.#at) : this.#bytes.slice(start, this.#at);
      }
      case MAJOR_TEXT: {
        this.#count(limits.cellsPerBuffer);
        const start = this.#skip(this.#argument(head));
        return this.#text(start, this.#at);
      }
      case MAJOR_LIST:
        this.#count(1);
        return this.#list(this.#argument(head), depth);
      default:
        this.#count(1);
        return constantOf(head);
    }
  }

  #list(cellCount: number, depth: number): readonly Cell[] {
    if (depth === limits.rowDepthMax) throw new DecodeError("lists are nested too deeply");
    // Every cell takes at least one byte and counts towards the limit, so a list that cannot fit is refused early.
    if (cellCount > this.#bytes.byteLength - this.#at) throw new DecodeError("not a canonical row: it ends too early");
    if (cellCount > this.#cellsLeft) throw new DecodeError("too many cells");
    const cells: Cell[] = [];
    for (let index = 0; index < cellCount; index += 1) cells.push(this.cell(depth + 1));
    return cells;
  }

  #pooled(pool: SlabAllocator, start: number): Uint8Array {
    const own = pool.take(this.#at - start);
    if (own.byteLength > LOOPED_BYTES_MAX) own.set(this.#bytes.subarray(start, this.#at));
    else for (let from = start, to = 0; from < this.#at; from += 1, to += 1) own[to] = this.#bytes[from] ?? 0;
    return own;
  }

  #text(start: number, end: number): string {
    try {
      return readUtf8(this.#bytes, start, end);
    } catch (cause) {
      throw new DecodeError("not a canonical row: malformed text", { cause });
    }
  }

  #negative(head: number): number {
    return safe(-1 - this.#argument(head));
  }

  /**
   * Reads the argument of a head: a length or a number of at most 2^53 - 1. Refuses it unless it is in its shortest
   * form.
   */
  #argument(head: number): number {
    const kind = head & ARGUMENT_BITS;
    if (kind < ONE_BYTE) return kind;
    switch (kind) {
      case ONE_BYTE:
        return shortest(this.#byte(), ONE_BYTE);
      case TWO_BYTES:
        return shortest(this.#unsigned(2), UINT8_RANGE);
      case FOUR_BYTES:
        return shortest(this.#unsigned(4), UINT16_RANGE);
      case EIGHT_BYTES:
        return shortest(safe(this.#unsigned(8)), UINT32_RANGE);
      default:
        throw new DecodeError("not a canonical row: a length is missing");
    }
  }

  /** Reads a big-endian unsigned integer. It loses precision only above the safe integers, which `safe` refuses. */
  #unsigned(byteLength: number): number {
    const bytes = this.#bytes;
    let value = 0;
    for (let at = this.#skip(byteLength); at < this.#at; at += 1) value = value * 0x100 + (bytes[at] ?? 0);
    return value;
  }

  #byte(): number {
    const byte = this.#bytes[this.#at];
    if (byte === undefined) throw new DecodeError("not a canonical row: it ends too early");
    this.#at += 1;
    return byte;
  }

  /**
   * Skips bytes, after checking that they are present, so that nothing is allocated for missing bytes (BC1).
   * @returns their start
   */
  #skip(byteLength: number): number {
    const start = this.#at;
    if (byteLength > this.#bytes.byteLength - start) throw new DecodeError("not a canonical row: it ends too early");
    this.#at += byteLength;
    return start;
  }

  /** Counts cells against the limit before they are allocated (BC2). */
  #count(cells: number): void {
    this.#cellsLeft -= cells;
    if (this.#cellsLeft < 0) throw new DecodeError("too many cells");
  }
}

function safe(value: number): number {
  if (!Number.isSafeInteger(value)) throw new DecodeError("not a canonical row: an integer is not safe");
  return value;
}

function shortest(value: number, min: number): number {
  if (value < min) throw new DecodeError("not a canonical row: an integer is not minimal");
  return value;
}

function constantOf(head: number): boolean | null {
  if (head === NULL) return null;
  if (head === TRUE) return true;
  if (head === FALSE) return false;
  throw new DecodeError("not a canonical row: a cell of an unknown type");
}
