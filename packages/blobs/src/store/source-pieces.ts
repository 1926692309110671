import { AspenError } from "@aspenjs/runtime";
import { isBytes } from "@aspenjs/runtime/internal";
import { PIECE_BYTES } from "../blake3/blake3.ts";

/**
 * Content to add: all at once, as a `Blob` or `File`, or in chunks of any size. A source may overwrite a chunk as soon as
 * it is asked for the next one.
 */
export type BlobSource =
  | Uint8Array
  | AsyncIterable<Uint8Array>
  | Iterable<Uint8Array>
  | { readonly size: number; slice(start: number, end: number): { arrayBuffer(): Promise<ArrayBuffer> } };

type WebBlob = Extract<BlobSource, { readonly size: number }>;

/** Returns the pieces of a source, which the caller must check with `assertPiece`. @throws AspenError `invalid_request` */
export function piecesOf(source: BlobSource): AsyncIterable<unknown> | Iterable<unknown> {
  if (isBytes(source)) return piecesOfBytes(source);
  // Another typed array is iterable too, and an empty one would yield nothing to refuse.
  if (typeof source !== "object" || source === null || ArrayBuffer.isView(source)) throw wrongSource(source);
  if (Symbol.asyncIterator in source || Symbol.iterator in source) return source;
  if (Number.isSafeInteger(source.size) && typeof source.slice === "function") return piecesOfBlob(source);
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

/** Reads slices instead of `stream()`, whose result is not iterable in Safari. */
async function* piecesOfBlob(blob: WebBlob): AsyncGenerator<Uint8Array, undefined> {
  for (let offset = 0; offset < blob.size; offset += PIECE_BYTES) {
    yield new Uint8Array(await blob.slice(offset, Math.min(blob.size, offset + PIECE_BYTES)).arrayBuffer());
  }
}

function wrongSource(found: unknown): AspenError {
  const advice = typeof found === "string" ? ". Encode text with TextEncoder, or read a file without an encoding" : "";
  const message = `the source must be a Uint8Array, an iterable or a stream of them, or a Blob${advice}`;
  return new AspenError("invalid_request", message, { details: { outcome: "not_applied" } });
}
