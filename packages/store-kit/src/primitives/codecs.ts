/** Calls a user's codec, and turns whatever it throws into an `AspenError`. */
import { AspenError, type ErrorDetails } from "@aspenjs/runtime";
import type { Codec } from "../codecs/codec.ts";
import { json } from "../codecs/json-codec.ts";

/** @throws AspenError `invalid_request` */
export function assertCodec<Value>(codec: Codec<Value>): void {
  if (typeof codec?.encode === "function" && typeof codec.decode === "function") return;
  throw new AspenError("invalid_request", "a codec is json(), text(), bytes(), or has the functions encode and decode");
}

export function encodeWith<Value>(codec: Codec<Value>, value: Value): Uint8Array {
  let bytes: unknown;
  try {
    bytes = codec.encode(value);
  } catch (cause) {
    throw cause instanceof AspenError
      ? cause
      : new AspenError("invalid_request", "the value cannot be written", { cause });
  }
  if (bytes instanceof Uint8Array) return bytes;
  throw new AspenError("invalid_request", "the value must be a Uint8Array, or the codec must return one");
}

export function decodeWith<Value>(codec: Codec<Value>, bytes: Uint8Array, details: ErrorDetails): Value {
  try {
    return codec.decode(bytes);
  } catch (cause) {
    const message = cause instanceof AspenError ? cause.message : "the value cannot be read";
    const where = "key" in details ? ` (key ${JSON.stringify(details["key"])})` : "";
    throw new AspenError("unsupported", message + where, { details, cause });
  }
}

/**
 * Decodes JSON, or returns `undefined` if the bytes are not JSON. It is for keys that a person may have overwritten.
 */
export function jsonOrNothing(bytes: Uint8Array): unknown {
  try {
    return json().decode(bytes);
  } catch (error) {
    if (error instanceof AspenError) return undefined;
    throw error;
  }
}
