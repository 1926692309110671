import { utf8ByteLength } from "@aspenjs/runtime/internal";
import { DecodeError } from "../cbor/cell.ts";

/**
 * Reads the cells of a row in order. Each method checks the type and the limits of one cell, and `end` checks that no
 * cell is left. They throw a `DecodeError` that names the cell.
 */
export class RowReader {
  readonly #ownName: string;
  readonly #outer: RowReader | undefined;
  readonly #cells: readonly unknown[];
  #next = 0;

  private constructor(name: string, cells: readonly unknown[], outer?: RowReader) {
    this.#ownName = name;
    this.#outer = outer;
    this.#cells = cells;
  }

  static of(name: string, value: unknown): RowReader {
    if (!Array.isArray(value)) throw new DecodeError(`${name}: expected a list of cells`);
    return new RowReader(name, value);
  }

  /** The dotted path of this row, for error messages. It is built only on demand, because most rows have no error. */
  get #name(): string {
    return this.#outer === undefined ? this.#ownName : `${this.#outer.#name}.${this.#ownName}`;
  }

  get remaining(): number {
    return this.#cells.length - this.#next;
  }

  /** A safe integer between `min` and `max`, both included. */
  integer(name: string, min = 0, max = Number.MAX_SAFE_INTEGER): number {
    const value = this.#take(name);
    if (typeof value !== "number" || !Number.isSafeInteger(value)) throw this.#wrong(name, "a safe integer");
    if (value < min || value > max) throw new DecodeError(`${this.#name}.${name}: ${value} is not in ${min}..${max}`);
    return value;
  }

  boolean(name: string): boolean {
    const value = this.#take(name);
    if (typeof value !== "boolean") throw this.#wrong(name, "a boolean");
    return value;
  }

  /** Text of at most `bytesMax` bytes in UTF-8. */
  text(name: string, bytesMax: number): string {
    const value = this.#take(name);
    if (typeof value !== "string") throw this.#wrong(name, "text");
    // The length in UTF-8 is one to three times that in UTF-16, so most texts need not be measured.
    if (value.length > bytesMax || (value.length * 3 > bytesMax && utf8ByteLength(value) > bytesMax)) {
      throw new DecodeError(`${this.#name}.${name}: longer than ${bytesMax} bytes`);
    }
    return value;
  }

  bytes(name: string, bytesMax: number): Uint8Array {
    const value = this.#take(name);
    if (!(value instanceof Uint8Array)) throw this.#wrong(name, "bytes");
    if (value.byteLength > bytesMax) throw new DecodeError(`${this.#name}.${name}: longer than ${bytesMax} bytes`);
    return value;
  }

  /** Exactly `byteLength` bytes, such as a hash or a cryptographic key. */
  fixedBytes(name: string, byteLength: number): Uint8Array {
    const value = this.bytes(name, byteLength);
    if (value.byteLength !== byteLength) throw this.#wrong(name, `${byteLength} bytes`);
    return value;
  }

  /** Reads a text that must be one of the given words. */
  word<Word extends string>(name: string, words: readonly Word[]): Word {
    const value = this.#take(name);
    const word = words.find((candidate) => candidate === value);
    if (word === undefined) throw this.#wrong(name, words.join(" or "));
    return word;
  }

  /** A cell of any type, which the caller must check. */
  any(name: string): unknown {
    return this.#take(name);
  }

  row(name: string): RowReader {
    const value = this.#take(name);
    if (!Array.isArray(value)) throw this.#wrong(name, "a list of cells");
    return new RowReader(name, value, this);
  }

  /** Returns `undefined` for `null`. Otherwise `read` reads the cell. */
  optional<Value>(read: (reader: this) => Value): Value | undefined {
    if (this.#next < this.#cells.length && this.#cells[this.#next] === null) {
      this.#next += 1;
      return undefined;
    }
    return read(this);
  }

  /** Reads a list. `readItem` reads one item from a reader over the list. */
  list<Value>(name: string, itemsMax: number, readItem: (items: RowReader) => Value): Value[] {
    const items = this.row(name);
    if (items.remaining > itemsMax) {
      throw new DecodeError(`${this.#name}.${name}: ${items.remaining} items exceed ${itemsMax}`);
    }
    const values: Value[] = [];
    while (items.remaining > 0) values.push(readItem(items));
    return values;
  }

  /** Checks that no cell is left. A longer row belongs to another version of the schema. */
  end(): void {
    if (this.remaining > 0) throw new DecodeError(`${this.#name}: ${this.remaining} cells too many`);
  }

  #take(name: string): unknown {
    if (this.#next >= this.#cells.length) throw new DecodeError(`${this.#name}.${name}: missing`);
    const value = this.#cells[this.#next];
    this.#next += 1;
    return value;
  }

  #wrong(name: string, expected: string): DecodeError {
    return new DecodeError(`${this.#name}.${name}: expected ${expected}`);
  }
}
