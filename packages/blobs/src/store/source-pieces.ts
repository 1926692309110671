import { AspenError } from "@aspenjs/runtime";
import { isBytes } from "@aspenjs/runtime/internal";
import { PIECE_BYTES } from "../blake3/blake3.ts";

/** Content to add: all at once, or in chunks of any size. */
export type BlobSource = Uint8Array | AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

/** Returns the pieces of a source, which the caller must check with `assertPiece`. @throws AspenError `invalid_request` */
export function piecesOf(source: BlobSource): AsyncIterable<unknown> | Iterable<unknown> {
  if (isBytes(source)) return piecesOfBytes(source);
  const isObject = typeof source === "object" && source !== null;
  if (isObject && (Symbol.asyncIterator in source || Symbol.iterator in source)) return source;
  throw wrongSource(source);
}

/**
 * Rejects a piece that is not bytes. The types do not prevent that, because a `Readable` may yield anything. For example,
 * `createReadStream(path, "utf8")` yields strings.
 * @throws AspenError `invalid_request`
 */
export function assertPiece(piece: unknown): asserts piece is Uint8Array {
  if (!isBytes(piece)) throw wrongSource(piece);
}

function* piecesOfBytes(bytes: Uint8Array): Generator<Uint8Array, undefined> {
  for (let offset = 0; offset < bytes.byteLength; offset += PIECE_BYTES) {
    yield bytes.subarray(offset, offset + PIECE_BYTES);
  }
}

function wrongSource(found: unknown): AspenError {
  const advice = typeof found === "string" ? ". Encode text with TextEncoder, or read a file without an encoding" : "";
  const message = `the source must be a Uint8Array, or an iterable or a stream of them${advice}`;
  return new AspenError("invalid_request", message, { details: { outcome: "not_applied" } });
}
