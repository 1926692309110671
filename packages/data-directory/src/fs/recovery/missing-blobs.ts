import { decodeValueBlob, type KeyValueEntry, type ValueBlob } from "@aspenjs/api";
import { openBlobStore } from "@aspenjs/blobs/fs";
import { isPresent } from "@aspenjs/runtime/internal/fs";

/** Large values whose content is on other nodes only. */
export interface MissingValues {
  readonly blobCount: number;
  readonly byteLength: number;
  readonly keyCount: number;
  /** The first of the keys, in their order. */
  readonly keys: readonly string[];
}

const KEYS_SHOWN_MAX = 10;

export class MissingBlobs {
  readonly #blobs: ReadonlyMap<string, ValueBlob>;
  readonly #keys: string[] = [];
  #keyCount = 0;

  private constructor(blobs: readonly ValueBlob[]) {
    this.#blobs = new Map(blobs.map((blob) => [blob.hash, blob]));
  }

  /** @param directory of the blobs of a stopped node */
  static async find(directory: string, named: readonly ValueBlob[]): Promise<MissingBlobs> {
    if (named.length === 0 || !(await isPresent(directory))) return new MissingBlobs(named);
    const store = await openBlobStore({ directory });
    try {
      return new MissingBlobs(named.filter(({ hash }) => store.status(hash).kind !== "complete"));
    } finally {
      await store.close();
    }
  }

  get values(): MissingValues {
    const byteLength = [...this.#blobs.values()].reduce((sum, blob) => sum + blob.byteLength, 0);
    return { blobCount: this.#blobs.size, byteLength, keyCount: this.#keyCount, keys: this.#keys };
  }

  noteEntries(entries: readonly KeyValueEntry[]): void {
    if (this.#blobs.size === 0) return;
    for (const { key, value } of entries) {
      const blob = decodeValueBlob(value);
      if (blob === undefined || !this.#blobs.has(blob.hash)) continue;
      this.#keyCount += 1;
      if (this.#keys.length < KEYS_SHOWN_MAX) this.#keys.push(key);
    }
  }
}
