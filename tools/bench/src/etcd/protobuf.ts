/** The part of Protocol Buffers that the messages of etcd need: unsigned integers, bytes and nested messages. */

/** The number of a field, which is below 16, and its value. A list is a nested message. */
export type Field = readonly [number, number | string | Uint8Array | readonly Field[]];

const VARINT = 0;
const LENGTH_DELIMITED = 2;

// Fields are destructured by index here, which is cheaper than by their iterator.
export function sizeOf(fields: readonly Field[]): number {
  let size = 0;
  for (const { 1: value } of fields) {
    if (typeof value === "number") {
      size += 1 + varintSize(value);
    } else {
      const length = lengthOf(value);
      size += 1 + varintSize(length) + length;
    }
  }
  return size;
}

/** @returns the offset after the message */
export function writeFields(target: Buffer, start: number, fields: readonly Field[]): number {
  let offset = start;
  for (const { 0: number, 1: value } of fields) {
    if (typeof value === "number") {
      target[offset] = number * 8 + VARINT;
      offset = writeVarint(target, offset + 1, value);
      continue;
    }
    const length = lengthOf(value);
    target[offset] = number * 8 + LENGTH_DELIMITED;
    offset = writeVarint(target, offset + 1, length);
    if (typeof value === "string") target.write(value, offset);
    else if (value instanceof Uint8Array) target.set(value, offset);
    else writeFields(target, offset, value);
    offset += length;
  }
  return offset;
}

/** Visits the fields of a message in place, so that a field that is skipped costs no allocation. */
export class FieldReader {
  /** The value of the current field if it is an integer (rounded above 2^53), and otherwise its length in bytes. */
  integer = 0;
  readonly #message: Buffer;
  readonly #end: number;
  #offset: number;

  constructor(message: Buffer, start = 0, end = message.length) {
    this.#message = message;
    this.#offset = start;
    this.#end = end;
  }

  /** @returns the number of the next field, or 0 at the end */
  next(): number {
    if (this.#offset >= this.#end) return 0;
    const tag = this.#varint();
    const type = tag & 7;
    if (type !== VARINT && type !== LENGTH_DELIMITED) throw new Error(`etcd sent a field of the wire type ${type}`);
    this.integer = this.#varint();
    if (type === LENGTH_DELIMITED) this.#offset += this.integer;
    if (this.#offset > this.#end) throw new Error("a message of etcd ends within a field");
    return tag >>> 3;
  }

  /** Moves to the next field with this number, if there is one. */
  seek(number: number): boolean {
    for (let found = this.next(); found !== 0; found = this.next()) if (found === number) return true;
    return false;
  }

  bytes(): Buffer {
    return this.#message.subarray(this.#offset - this.integer, this.#offset);
  }

  nested(): FieldReader {
    return new FieldReader(this.#message, this.#offset - this.integer, this.#offset);
  }

  #varint(): number {
    const first = this.#message[this.#offset++] ?? 0;
    if (first < 0x80) return first;
    let value = first & 0x7f;
    for (let weight = 0x80; ; weight *= 0x80) {
      const byte = this.#message[this.#offset++] ?? 0;
      value += (byte & 0x7f) * weight;
      if (byte < 0x80) return value;
    }
  }
}

function lengthOf(value: Exclude<Field[1], number>): number {
  if (typeof value === "string") return Buffer.byteLength(value);
  return value instanceof Uint8Array ? value.length : sizeOf(value);
}

function varintSize(value: number): number {
  let size = 1;
  for (let rest = value; rest > 0x7f; rest = Math.floor(rest / 0x80)) size += 1;
  return size;
}

function writeVarint(target: Buffer, start: number, value: number): number {
  let offset = start;
  let rest = value;
  for (; rest > 0x7f; rest = Math.floor(rest / 0x80)) target[offset++] = 0x80 + (rest % 0x80);
  target[offset] = rest;
  return offset + 1;
}
