/** Removes the blobs that nothing protects. Keeps the invariants WG1, WG2 and WS2 of SPEC.md. */
import type { BlobHash, BlobReference } from "../hash/blob-hash.ts";
import { limits } from "../limits.ts";
import type { BlobCatalog, BlobRecord } from "../ports/catalog.ts";

/** What a garbage collection has removed, or would remove in a dry run. */
export interface GarbageReport {
  readonly removedBlobs: number;
  readonly removedBytes: number;
  readonly keptBlobs: number;
}

export interface GarbageSources {
  readonly catalog: BlobCatalog;
  /** What holds name at this moment. */
  readonly holds: Iterable<BlobReference>;
  /** What else the program needs, such as the blobs that keys name. */
  readonly references: () => AsyncIterable<BlobReference> | Iterable<BlobReference>;
  /** Children of a sequence; none if it is not complete. */
  readonly childrenOf: (hash: BlobHash) => Promise<readonly BlobHash[]>;
  readonly removeFiles: (records: readonly BlobRecord[]) => Promise<void>;
}

export interface SweepOptions {
  readonly isDryRun: boolean;
  /** Whether a blob that nothing protects may be removed. */
  readonly mayRemove: (record: BlobRecord) => boolean;
}

export class GarbageCollection {
  readonly #sources: GarbageSources;
  readonly #marked = new Set<BlobHash>();
  /** Sequences whose children are not marked yet. */
  readonly #sequences: BlobHash[] = [];
  readonly #seenSequences = new Set<BlobHash>();

  constructor(sources: GarbageSources) {
    this.#sources = sources;
  }

  /** May be called at any time of the run. */
  mark({ hash, format }: BlobReference): void {
    this.#marked.add(hash);
    if (format !== "sequence" || this.#seenSequences.has(hash)) return;
    this.#seenSequences.add(hash);
    this.#sequences.push(hash);
  }

  async run(options: SweepOptions): Promise<GarbageReport> {
    const { catalog, holds, references } = this.#sources;
    for (const reference of holds) this.mark(reference);
    for await (const reference of references()) this.mark(reference);
    for (let after: string | undefined; ;) {
      const tags = catalog.listTags("", { after, count: limits.pageItemsMax });
      for (const { reference } of tags) this.mark(reference);
      after = tags.at(-1)?.name;
      if (after === undefined) break;
      await this.#markChildren();
    }
    return this.#sweep(options);
  }

  async #sweep({ isDryRun, mayRemove }: SweepOptions): Promise<GarbageReport> {
    const { catalog, removeFiles } = this.#sources;
    const report = { removedBlobs: 0, removedBytes: 0, keptBlobs: 0 };
    for (let after: string | undefined; ;) {
      await this.#markChildren();
      // From here to the end of `write` nothing else runs, so nothing can become protected in between.
      const records = catalog.list({ after, count: limits.removedRecordsMax });
      after = records.at(-1)?.hash;
      if (after === undefined) return report;
      const garbage = records.filter((record) => !this.#marked.has(record.hash) && mayRemove(record));
      if (garbage.length > 0 && !isDryRun) catalog.write(garbage.map(({ hash }) => ({ kind: "remove", hash })));
      report.removedBlobs += garbage.length;
      report.keptBlobs += records.length - garbage.length;
      for (const { byteLength } of garbage) report.removedBytes += byteLength;
      if (garbage.length === 0 || isDryRun) continue;
      await catalog.flush();
      await removeFiles(garbage);
    }
  }

  async #markChildren(): Promise<void> {
    for (let sequence = this.#sequences.pop(); sequence !== undefined; sequence = this.#sequences.pop()) {
      for (const hash of await this.#sources.childrenOf(sequence)) this.#marked.add(hash);
    }
  }
}
