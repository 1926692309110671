import { AspenError } from "@aspenjs/runtime";
import { anInteger, withMethods } from "@aspenjs/runtime/internal";
import { HASH_BYTES } from "../blake3/blake3.ts";
import { hashText, parseBlobHash, type BlobHash } from "../hash/blob-hash.ts";
import type { ByteRange } from "../hash/byte-ranges.ts";
import { limits } from "../limits.ts";
import { decodeMeta, type CollectionMeta } from "./collection-names.ts";
import { encodeDirectoryIndex } from "./directory-index.ts";
import { decodeSequence } from "./hash-sequence.ts";
import type { IndexedFile } from "./indexed-file.ts";

/** A blob whose size is known. */
interface SizedBlob {
  readonly hash: BlobHash;
  readonly byteLength: number;
}

/** The functions with which `openDirectory` reads blobs, from a local store or from elsewhere. */
export interface BlobReads {
  /** Returns the size of a blob, or `undefined` if there is no such blob. */
  sizeOf(hash: BlobHash): Promise<number | undefined>;
  read(blob: SizedBlob, range: ByteRange): AsyncIterable<Uint8Array>;
}

/** The files of a stored directory as one stream of bytes. */
export interface DirectoryContent extends AsyncIterable<Uint8Array> {
  /** The size of the whole stream. */
  readonly byteLength: number;
}

type CollectedFile = IndexedFile & SizedBlob;

/** Small files are read in advance, this many at a time. */
const AHEAD_FILES = 8;
const AHEAD_BYTES_MAX = 262_144;

const READS = /* @__PURE__ */ withMethods("BlobReads", "sizeOf", "read");
const AN_OFFSET = /* @__PURE__ */ anInteger();

/**
 * Reads a collection as the stream that `addDirectoryStream` takes, from any byte on.
 * @returns `undefined` if the blob is not a collection
 */
export async function openDirectory(
  reads: BlobReads,
  hash: BlobHash,
  start = 0,
): Promise<DirectoryContent | undefined> {
  READS(reads, "reads");
  AN_OFFSET(start, "start");
  const files = await findFiles(reads, parseBlobHash(hash));
  if (files === undefined) return undefined;
  const index = encodeDirectoryIndex(files);
  const byteLength = files.reduce((sum, file) => sum + file.byteLength, index.byteLength);
  const pieces = piecesFrom(reads, files, { index, start });
  return { byteLength, [Symbol.asyncIterator]: () => pieces };
}

async function findFiles(reads: BlobReads, hash: BlobHash): Promise<readonly CollectedFile[] | undefined> {
  const byteLength = (await reads.sizeOf(hash)) ?? 0;
  const mayBeSequence = byteLength > 0 && byteLength % HASH_BYTES === 0;
  if (!mayBeSequence || byteLength > limits.childrenMax * HASH_BYTES) return undefined;
  // Other content may happen to have the size of a hash sequence. In a collection, the first 32 bytes are the hash of a
  // blob that lists the names, so check that first.
  const names = hashText(await collect(reads, { hash, byteLength }, HASH_BYTES));
  const namesBytes = await reads.sizeOf(names);
  if (namesBytes === undefined || namesBytes > limits.collectionNamesBytesMax) return undefined;
  const meta = metaOf(await collect(reads, { hash: names, byteLength: namesBytes }, namesBytes));
  const [, ...hashes] = decodeSequence(await collect(reads, { hash, byteLength }, byteLength));
  if (meta === undefined || meta.names.length !== hashes.length) return undefined;
  const files: CollectedFile[] = [];
  for (const [position, name] of meta.names.entries()) {
    const child = hashes[position] ?? "";
    const file = meta.files?.[position] ?? { name, byteLength: await sizeOfChild(reads, child), isExecutable: false };
    files.push({ ...file, hash: child });
  }
  return files;
}

function metaOf(bytes: Uint8Array): CollectionMeta | undefined {
  try {
    return decodeMeta(bytes);
  } catch (error) {
    if (AspenError.isCode(error, "corrupt")) return undefined;
    throw error;
  }
}

async function sizeOfChild(reads: BlobReads, hash: BlobHash): Promise<number> {
  const byteLength = await reads.sizeOf(hash);
  if (byteLength !== undefined) return byteLength;
  throw new AspenError("not_found", `blob ${hash} of the collection is missing`);
}

async function* piecesFrom(
  reads: BlobReads,
  files: readonly CollectedFile[],
  { index, start }: { readonly index: Uint8Array; readonly start: number },
): AsyncGenerator<Uint8Array, undefined> {
  if (start < index.byteLength) yield index.subarray(start);
  let end = index.byteLength;
  const ahead = new Map<number, Promise<Uint8Array>>();
  const isSmall = ({ byteLength }: CollectedFile): boolean => byteLength > 0 && byteLength <= AHEAD_BYTES_MAX;
  for (const [position, file] of files.entries()) {
    const skipped = Math.max(0, start - end);
    end += file.byteLength;
    if (skipped >= file.byteLength) continue;
    for (const [offset, next] of files.slice(position, position + AHEAD_FILES).entries()) {
      if (!isSmall(next) || ahead.has(position + offset)) continue;
      const reading = collect(reads, next, next.byteLength);
      // This only prevents an unhandled rejection. The read is awaited when the loop reaches its file.
      reading.catch(() => {});
      ahead.set(position + offset, reading);
    }
    const whole = ahead.get(position);
    ahead.delete(position);
    if (whole === undefined) yield* reads.read(file, { start: skipped, end: file.byteLength });
    else yield (await whole).subarray(skipped);
  }
}

async function collect(reads: BlobReads, blob: SizedBlob, end: number): Promise<Uint8Array> {
  const bytes = new Uint8Array(end);
  let offset = 0;
  for await (const piece of reads.read(blob, { start: 0, end })) {
    bytes.set(piece, offset);
    offset += piece.byteLength;
  }
  return bytes;
}
