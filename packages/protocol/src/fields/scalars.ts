/** Cells with one key, value, integer or enumeration value. Writers assert the bounds that readers check. */
import { DecodeError, type RowReader } from "@aspenjs/codec";
import { limits } from "@aspenjs/kv";
import { AssertionFailure } from "@aspenjs/runtime";
import { assert, utf8ByteLength } from "@aspenjs/runtime/internal";
import { protocolLimits } from "../limits.ts";

export function keyCell(key: string): string {
  assert(key.length > 0, "a key must not be empty");
  assert(key.isWellFormed(), "a key must not hold an unpaired surrogate");
  assert(utf8ByteLength(key) <= limits.keyBytesMax, "a key fits its bound");
  return key;
}

/** @throws DecodeError */
export function readKey(row: RowReader): string {
  const key = row.text("key", limits.keyBytesMax);
  if (key.length === 0) throw new DecodeError("a key must not be empty");
  return key;
}

export function valueCell(value: Uint8Array): Uint8Array {
  assert(value.byteLength <= limits.valueBytesMax, "a value fits its bound");
  return value;
}

/** @throws DecodeError */
export function readValue(row: RowReader): Uint8Array {
  return row.bytes("value", limits.valueBytesMax);
}

export function textCell(name: string, text: string, bytesMax: number): string {
  assert(text.isWellFormed(), `${name} holds no unpaired surrogate`);
  assert(utf8ByteLength(text) <= bytesMax, `${name} has at most ${bytesMax} bytes`);
  return text;
}

/** Encodes the message of an error. A message beyond the size limit is shortened, because readers would reject it. */
export function errorMessageCell(message: string): string {
  const { errorMessageBytesMax } = protocolLimits;
  if (utf8ByteLength(message) <= errorMessageBytesMax) return message;
  // A UTF-16 code unit has at most three bytes in UTF-8.
  return message.slice(0, errorMessageBytesMax / 4);
}

/** @throws DecodeError */
export function readErrorMessage(row: RowReader): string {
  return row.text("message", protocolLimits.errorMessageBytesMax);
}

/** Returns the integer after asserting its range. The default range is the same as in `RowReader.integer`. */
export function integerCell(name: string, value: number, min = 0, max = Number.MAX_SAFE_INTEGER): number {
  if (Number.isSafeInteger(value) && value >= min && value <= max) return value;
  throw new AssertionFailure(`${name} is an integer from ${min} to ${max}`);
}

/** An enumeration value travels as its position in the list of values: add new values at the end. */
export function enumCell<Value extends string>(values: readonly Value[], value: Value): number {
  const position = values.indexOf(value);
  assert(position >= 0, "an enumeration value is in its list");
  return position;
}

/** @throws DecodeError */
export function readEnum<Value extends string>(row: RowReader, name: string, values: readonly Value[]): Value {
  const value = values[row.integer(name, 0, values.length - 1)];
  assert(value !== undefined, "every position in range has its value");
  return value;
}

/**
 * Whether the values ascend without duplicates. Sets are encoded in this order, so that each set has only one encoding.
 */
export function isStrictlyAscending(values: readonly (number | string)[]): boolean {
  return values.every((value, position) => {
    const previous = values[position - 1];
    return previous === undefined || previous < value;
  });
}

export function isInteger(cell: unknown, min: number, max = Number.MAX_SAFE_INTEGER): cell is number {
  return typeof cell === "number" && cell >= min && cell <= max;
}
