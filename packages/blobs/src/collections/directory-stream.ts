/**
 * Reads a directory that is sent as one stream: a line of JSON that lists the files, and then their content in that
 * order. A store turns such a stream into a collection whose children are the files.
 */
import { AspenError } from "@aspenjs/runtime";
import { invalidArgument, isBytes, joinBytes } from "@aspenjs/runtime/internal";
import type { Blake3 } from "../blake3/blake3.ts";
import { hashBytes, hashText, type BlobHash } from "../hash/blob-hash.ts";
import { limits } from "../limits.ts";
import { BlobHasher } from "../tree/blob-hasher.ts";
import { encodeFiles } from "./collection-names.ts";
import { decodeDirectoryIndex } from "./directory-index.ts";
import { encodeSequence } from "./hash-sequence.ts";
import type { IndexedFile } from "./indexed-file.ts";

export interface DirectoryPart {
  /** The position of the file in the index. */
  readonly position: number;
  readonly bytes: Uint8Array;
  /** Whether this is the last part of the file. An empty file has one part. */
  readonly isEnd: boolean;
}

const LINE_FEED = 0x0a;

/** Splits a directory stream into the contents of its files. */
export class DirectorySplitter {
  readonly #line: Uint8Array[] = [];
  #lineBytes = 0;
  #files: readonly IndexedFile[] | undefined;
  #position = 0;
  #leftBytes = 0;

  /**
   * Takes the next piece of the stream, and yields the parts of files in it. The parts are views of the piece.
   * @throws AspenError `invalid_request`, `value_too_large`
   */
  *push(piece: Uint8Array): Generator<DirectoryPart, undefined> {
    let rest = this.#files === undefined ? this.#readIndex(piece) : piece;
    const { length } = this.#files ?? [];
    while (this.#position < length) {
      const bytes = rest.subarray(0, this.#leftBytes);
      if (bytes.byteLength === 0 && this.#leftBytes > 0) return;
      rest = rest.subarray(bytes.byteLength);
      this.#leftBytes -= bytes.byteLength;
      const position = this.#position;
      const isEnd = this.#leftBytes === 0;
      if (isEnd) this.#begin(position + 1);
      yield { position, bytes, isEnd };
    }
    if (rest.byteLength > 0) throw malformed("it continues after its last file");
  }

  /**
   * Ends the stream, and returns the list of its files.
   * @throws AspenError `invalid_request` if the stream is incomplete
   */
  finish(): readonly IndexedFile[] {
    if (this.#files === undefined || this.#position < this.#files.length) throw malformed("it ends too early");
    return this.#files;
  }

  #begin(position: number): void {
    this.#position = position;
    this.#leftBytes = this.#files?.[position]?.byteLength ?? 0;
  }

  /** Collects the bytes of the index line and parses it once it is complete. Returns the rest of the piece. */
  #readIndex(piece: Uint8Array): Uint8Array {
    const end = piece.indexOf(LINE_FEED) + 1 || piece.byteLength;
    // The bytes are copied because the source may reuse its memory. `slice` would not copy a `Buffer`.
    this.#line.push(new Uint8Array(piece.subarray(0, end)));
    this.#lineBytes += end;
    if (this.#lineBytes > limits.directoryIndexBytesMax) throw tooLarge(`an index of ${this.#lineBytes} bytes`);
    if (piece[end - 1] !== LINE_FEED) return piece.subarray(end);
    const index = decodeDirectoryIndex(joinBytes(this.#line));
    if (index === undefined) throw malformed("its index cannot be read");
    if (index.files.length > limits.directoryFilesMax) throw tooLarge(`${index.files.length} files`);
    this.#files = index.files;
    this.#begin(0);
    return piece.subarray(end);
  }
}

/** Computes the hash of the collection that a store would make of a directory stream, without storing anything. */
export class DirectoryHasher {
  readonly #splitter = new DirectorySplitter();
  readonly #hashes: BlobHash[] = [];
  readonly #hasher: BlobHasher;

  constructor(blake3: Blake3) {
    this.#hasher = new BlobHasher(blake3);
  }

  update(piece: Uint8Array): void {
    if (!isBytes(piece)) throw invalidArgument("piece", "a Uint8Array", piece);
    for (const { bytes, isEnd } of this.#splitter.push(piece)) {
      this.#hasher.update(bytes);
      if (!isEnd) continue;
      this.#hashes.push(hashText(this.#hasher.finish().hash));
    }
  }

  /**
   * Returns the hash of the collection. Call it once, after the last piece.
   * @throws AspenError `invalid_request`
   */
  finish(): { readonly hash: Uint8Array } {
    const names = this.#hashOf(encodeFiles(this.#splitter.finish()));
    return { hash: hashBytes(this.#hashOf(encodeSequence([names, ...this.#hashes]))) };
  }

  #hashOf(bytes: Uint8Array): BlobHash {
    this.#hasher.update(bytes);
    return hashText(this.#hasher.finish().hash);
  }
}

function malformed(problem: string): AspenError {
  return new AspenError("invalid_request", `not a directory: ${problem}`);
}

function tooLarge(what: string): AspenError {
  const { directoryFilesMax } = limits;
  return new AspenError(
    "value_too_large",
    `${what} are too much for one collection, which has ${directoryFilesMax} files`,
  );
}
