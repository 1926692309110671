import { AspenError, type ErrorCode, type ErrorDetails } from "@aspenjs/runtime";
import { DecodeError } from "../cbor/cell.ts";
import type { RowReader } from "./row-reader.ts";
import { decodeRow } from "./row.ts";

/** Runs a decoder, and returns `undefined` if it throws a `DecodeError`. */
export function tryDecode<Value>(decode: (bytes: Uint8Array) => Value, bytes: Uint8Array): Value | undefined {
  try {
    return decode(bytes);
  } catch (error) {
    if (error instanceof DecodeError) return undefined;
    throw error;
  }
}

/**
 * Decodes a row with `read`. Returns `undefined` if the bytes are not a row, `read` refuses them, or cells are left
 * unread.
 */
export function tryDecodeRow<Value>(
  bytes: Uint8Array,
  bytesMax: number,
  read: (row: RowReader) => Value,
): Value | undefined {
  return tryDecode(() => {
    const row = decodeRow(bytes, bytesMax);
    const value = read(row);
    row.end();
    return value;
  }, bytes);
}

/**
 * Runs a decoder, and converts its `DecodeError`.
 * @throws AspenError with this code and message for bytes that the decoder refuses
 */
export function mustDecode<Value>(
  decode: (bytes: Uint8Array) => Value,
  bytes: Uint8Array,
  code: ErrorCode,
  message: string | ((reason: string) => string),
  details: ErrorDetails = {},
): Value {
  try {
    return decode(bytes);
  } catch (cause) {
    if (!(cause instanceof DecodeError)) throw cause;
    throw new AspenError(code, typeof message === "string" ? message : message(cause.message), { cause, details });
  }
}
