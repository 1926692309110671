import { assert } from "@aspenjs/runtime/internal";
import {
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
import { writeUtf8 } from "./utf8.ts";

const NO_TARGET = new Uint8Array();

/**
 * Writes consecutive cells in their canonical encoding (RFC 8949, section 4.2.1). The caller provides memory of the
 * right size, computed with `headLength`, and checks `offset` at the end.
 */
export class CellWriter {
  #target = NO_TARGET;
  #at = 0;

  /** Sets the position of the next cell. */
  moveTo(target: Uint8Array<ArrayBuffer>, offset: number): void {
    this.#target = target;
    this.#at = offset;
  }

  /** The position of the next cell. */
  get offset(): number {
    return this.#at;
  }

  /** Writes the head of a list. The next `cellCount` cells are its items. */
  list(cellCount: number): void {
    this.#head(MAJOR_LIST, cellCount);
  }

  integer(value: number): void {
    assert(Number.isSafeInteger(value), "the numbers of a row are safe integers");
    if (value < 0) this.#head(MAJOR_NEGATIVE, -1 - value);
    else this.#head(MAJOR_INTEGER, value);
  }

  /** Writes a text. `byteLength` must be its length in UTF-8. */
  text(value: string, byteLength: number): void {
    this.#head(MAJOR_TEXT, byteLength);
    writeUtf8(this.#target, this.#at, value, byteLength);
    this.#at += byteLength;
  }

  /** Writes only the head of a byte string. The caller puts the bytes themselves after it. */
  bytesHead(byteLength: number): void {
    this.#head(MAJOR_BYTES, byteLength);
  }

  bytes(value: Uint8Array): void {
    this.bytesHead(value.byteLength);
    this.copy(value);
  }

  boolean(value: boolean): void {
    this.#byte(value ? TRUE : FALSE);
  }

  nothing(): void {
    this.#byte(NULL);
  }

  /** Writes cells that are already encoded. */
  copy(encoded: Uint8Array): void {
    this.#target.set(encoded, this.#at);
    this.#at += encoded.byteLength;
  }

  /**
   * Writes a head in its shortest form. The bytes need no masking, because a `Uint8Array` keeps only the low eight bits
   * of a number.
   */
  #head(majorType: number, argument: number): void {
    const major = majorType << MAJOR_SHIFT;
    const target = this.#target;
    const at = this.#at;
    if (argument < ONE_BYTE) {
      target[at] = major + argument;
      this.#at = at + 1;
    } else if (argument < UINT8_RANGE) {
      target[at] = major + ONE_BYTE;
      target[at + 1] = argument;
      this.#at = at + 2;
    } else if (argument < UINT16_RANGE) {
      target[at] = major + TWO_BYTES;
      target[at + 1] = argument >>> 8;
      target[at + 2] = argument;
      this.#at = at + 3;
    } else if (argument < UINT32_RANGE) {
      target[at] = major + FOUR_BYTES;
      writeUint32(target, at + 1, argument);
      this.#at = at + 5;
    } else {
      target[at] = major + EIGHT_BYTES;
      writeUint32(target, at + 1, Math.floor(argument / UINT32_RANGE));
      writeUint32(target, at + 5, argument % UINT32_RANGE);
      this.#at = at + 9;
    }
  }

  #byte(value: number): void {
    this.#target[this.#at] = value;
    this.#at += 1;
  }
}

function writeUint32(target: Uint8Array, at: number, value: number): void {
  target[at] = value >>> 24;
  target[at + 1] = value >>> 16;
  target[at + 2] = value >>> 8;
  target[at + 3] = value;
}
