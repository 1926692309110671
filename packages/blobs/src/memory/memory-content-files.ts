import { AspenError } from "@aspenjs/runtime";
import { assert, concatBytes } from "@aspenjs/runtime/internal";
import { Blake3, GROUP_BYTES, PAIR_BYTES } from "../blake3/blake3.ts";
import { limits } from "../limits.ts";
import type { BlobRecord } from "../ports/catalog.ts";
import type { ContentFiles, OpenContent, PartialContent, StagedContent } from "../ports/content-files.ts";
import { BlobHasher } from "../tree/blob-hasher.ts";
import { outboardBytesOf } from "../tree/geometry.ts";
import { memoryContent } from "../tree/memory-content.ts";

interface StoredContent {
  readonly bytes: Uint8Array;
  readonly outboard: Uint8Array;
}

const closed = (): Promise<void> => Promise.resolve();

export class MemoryContentFiles implements ContentFiles {
  readonly #blake3 = new Blake3();
  readonly #files = new Map<string, StoredContent>();
  #lastFile = 0;

  stage(): StagedContent {
    const pieces: Uint8Array[] = [];
    const hasher = new BlobHasher(this.#blake3);
    return {
      append: (bytes) => {
        hasher.update(bytes);
        // The bytes are copied because the source may reuse its memory. `slice` would not copy a `Buffer`.
        pieces.push(new Uint8Array(bytes));
        return Promise.resolve();
      },
      finish: () => {
        const { hash, byteLength, outboard } = hasher.finish();
        const bytes = concatBytes(pieces);
        if (byteLength <= limits.inlineBytesMax) {
          return Promise.resolve({ hash, byteLength, place: { kind: "inline" }, content: bytes });
        }
        return Promise.resolve({ hash, byteLength, place: { kind: "file", file: this.#store({ bytes, outboard }) } });
      },
      discard: closed,
    };
  }

  open({ place }: BlobRecord): Promise<OpenContent> {
    assert(place.kind === "file", "in memory, content has no other place");
    const stored = this.#files.get(place.file);
    if (stored === undefined) return Promise.reject(new AspenError("corrupt", "the content is missing"));
    return Promise.resolve({ ...memoryContent(stored.bytes, stored.outboard), close: closed });
  }

  createPartial(byteLength: number): Promise<{ readonly file: string; readonly content: PartialContent }> {
    const outboard = new Uint8Array(outboardBytesOf(byteLength));
    const file = this.#store({ bytes: new Uint8Array(byteLength), outboard });
    return this.openPartial(file).then((content) => ({ file, content }));
  }

  openPartial(file: string): Promise<PartialContent> {
    const stored = this.#files.get(file);
    if (stored === undefined) return Promise.reject(new AspenError("corrupt", "the content is missing"));
    const { bytes, outboard } = stored;
    return Promise.resolve({
      ...memoryContent(bytes, outboard),
      write: ({ pairs, groups }) => {
        for (const { pairIndex, pair } of pairs) outboard.set(pair, pairIndex * PAIR_BYTES);
        for (const { group, bytes: content } of groups) bytes.set(content, group * GROUP_BYTES);
        return Promise.resolve();
      },
      sync: closed,
      close: closed,
    });
  }

  remove(file: string): Promise<void> {
    this.#files.delete(file);
    return Promise.resolve();
  }

  removeOrphans(): Promise<number> {
    return Promise.resolve(0);
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  #store(content: StoredContent): string {
    this.#lastFile += 1;
    const file = String(this.#lastFile);
    this.#files.set(file, content);
    return file;
  }
}
