import { openBlobStore } from "@aspenjs/blobs/fs";
import { decodeValueBlob, type KeyValueEntry } from "@aspenjs/kv";
import type { ValueBlob } from "@aspenjs/ports";
import { isPresent } from "@aspenjs/runtime/internal/fs";

/** Large values whose content is damaged, or on other nodes only. */
export interface MissingValues {
  readonly blobCount: number;
  readonly byteLength: number;
  readonly keyCount: number;
  /** The keys whose values are missing, in key order. */
  readonly keys: readonly string[];
}

export class MissingBlobs {
  readonly #blobs: ReadonlyMap<string, ValueBlob>;
  readonly #keys: string[] = [];

  private constructor(blobs: readonly ValueBlob[]) {
    this.#blobs = new Map(blobs.map((blob) => [blob.hash, blob]));
  }

  /** Finds which of the named blobs the node lacks. @param directory the blob folder of a stopped node */
  static async find(directory: string, named: readonly ValueBlob[]): Promise<MissingBlobs> {
    const missing = await incompleteBlobs(
      directory,
      named.map(({ hash }) => hash),
    );
    return new MissingBlobs(named.filter(({ hash }) => missing.has(hash)));
  }

  get values(): MissingValues {
    const byteLength = [...this.#blobs.values()].reduce((sum, blob) => sum + blob.byteLength, 0);
    return { blobCount: this.#blobs.size, byteLength, keyCount: this.#keys.length, keys: this.#keys };
  }

  noteEntries(entries: readonly KeyValueEntry[]): void {
    if (this.#blobs.size === 0) return;
    for (const { key, value } of entries) {
      const blob = decodeValueBlob(value);
      if (blob === undefined || !this.#blobs.has(blob.hash)) continue;
      this.#keys.push(key);
    }
  }
}

export async function incompleteBlobs(directory: string, hashes: readonly string[]): Promise<ReadonlySet<string>> {
  if (hashes.length === 0 || !(await isPresent(directory))) return new Set(hashes);
  const store = await openBlobStore({ directory });
  try {
    return new Set(hashes.filter((hash) => store.status(hash).kind !== "complete"));
  } finally {
    await store.close();
  }
}
