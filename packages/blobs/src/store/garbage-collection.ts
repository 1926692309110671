/**
 * A mark-and-sweep collection of the blobs that nothing protects.
 *
 * The store stays in use meanwhile, so marking only at the start would miss new tags and holds. The store therefore
 * marks each blob at the moment that it becomes protected, and the sweep checks and removes each page of records
 * without yielding. A blob that is protected at any moment of the run stays (WG1), and an old one that nothing has
 * protected is removed (WG2). Records go before their files, so that no record lacks its content (WS2). The ids refer
 * to SPEC.md.
 */
import { catalogReference } from "../arguments/store-arguments.ts";
import type { BlobHash, BlobReference } from "../hash/blob-hash.ts";
import { limits } from "../limits.ts";
import type { BlobCatalog, BlobRecord } from "../ports/catalog.ts";
import { setUnusedSince } from "./unused-blobs.ts";

/** What a garbage collection has removed, or would remove in a dry run. */
export interface GarbageReport {
  readonly removedBlobs: number;
  readonly removedBytes: number;
  readonly keptBlobs: number;
}

export interface GarbageSources {
  readonly catalog: BlobCatalog;
  /** The blobs that holds currently protect. */
  readonly holds: Iterable<BlobReference>;
  /** Lists further blobs that the application needs, such as the large values of keys. */
  readonly references: () => AsyncIterable<BlobReference> | Iterable<BlobReference>;
  /** Returns the hashes that a sequence lists, or none if the store does not have all of the sequence. */
  readonly childrenOf: (hash: BlobHash) => Promise<readonly BlobHash[]>;
  readonly removeFiles: (records: readonly BlobRecord[]) => Promise<void>;
}

export interface SweepOptions {
  readonly isDryRun: boolean;
  /** Whether a blob that nothing protects may be removed. */
  readonly mayRemove: (record: BlobRecord) => boolean;
  /** If it is given, unprotected blobs that stay are recorded as unused since this time, unless they are already. */
  readonly unusedSinceMs?: number;
  /** The blob that is being deleted. The tag that is named by its hash does not protect it, and is removed with it. */
  readonly deleted?: BlobHash;
}

export class GarbageCollection {
  readonly #sources: GarbageSources;
  readonly #marked = new Set<BlobHash>();
  /** The hash sequences that are marked, and whose children still have to be marked. */
  readonly #sequences: BlobHash[] = [];
  readonly #seenSequences = new Set<BlobHash>();

  constructor(sources: GarbageSources) {
    this.#sources = sources;
  }

  /** Keeps a blob, and the children of a sequence, from being removed. It may be called at any time during the run. */
  mark({ hash, format }: BlobReference): void {
    this.#marked.add(hash);
    if (format !== "sequence" || this.#seenSequences.has(hash)) return;
    this.#seenSequences.add(hash);
    this.#sequences.push(hash);
  }

  async run(options: SweepOptions): Promise<GarbageReport> {
    const { catalog, holds, references } = this.#sources;
    for (const reference of holds) this.mark(reference);
    // A wrong item ends the run before anything is removed, because the blob that it was meant to keep would go.
    for await (const item of references()) this.mark(catalogReference(item, "an item of options.references"));
    for (let after: string | undefined; ;) {
      const tags = catalog.listTags("", { after, count: limits.pageItemsMax });
      for (const { name, reference } of tags) {
        if (name !== options.deleted || name !== reference.hash) this.mark(reference);
      }
      after = tags.at(-1)?.name;
      if (after === undefined) break;
      await this.#markChildren();
    }
    return this.#sweep(options);
  }

  async #sweep(options: SweepOptions): Promise<GarbageReport> {
    const { isDryRun, mayRemove } = options;
    const { catalog, removeFiles } = this.#sources;
    const report = { removedBlobs: 0, removedBytes: 0, keptBlobs: 0 };
    for (let after: string | undefined; ;) {
      // A sequence may also become protected in the moment between the end of the marking and the next line.
      do await this.#markChildren();
      while (this.#sequences.length > 0);
      // There is no `await` from here to `catalog.write`, so no blob can become protected between check and removal.
      const records = catalog.list({ after, count: limits.removedRecordsMax });
      after = records.at(-1)?.hash;
      if (after === undefined) return report;
      const garbage = records.filter((record) => !this.#marked.has(record.hash) && mayRemove(record));
      if (!isDryRun) this.#write(records, new Set(garbage), options);
      report.removedBlobs += garbage.length;
      report.keptBlobs += records.length - garbage.length;
      for (const { byteLength } of garbage) report.removedBytes += byteLength;
      if (garbage.length === 0 || isDryRun) continue;
      await catalog.flush();
      await removeFiles(garbage);
    }
  }

  #write(
    records: readonly BlobRecord[],
    garbage: ReadonlySet<BlobRecord>,
    { unusedSinceMs, deleted }: SweepOptions,
  ): void {
    const { catalog } = this.#sources;
    const changes = records.flatMap((record) => {
      if (garbage.has(record)) return { kind: "remove", hash: record.hash } as const;
      const sinceMs = this.#marked.has(record.hash) ? undefined : (record.unusedSinceMs ?? unusedSinceMs);
      return setUnusedSince(catalog, record, sinceMs);
    });
    const untagged = [...garbage].filter(
      ({ hash }) => hash === deleted && catalog.findTag(hash)?.reference.hash === hash,
    );
    if (changes.length === 0) return;
    catalog.write([...untagged.map(({ hash }) => ({ kind: "untag", name: hash }) as const), ...changes]);
  }

  async #markChildren(): Promise<void> {
    for (let sequence = this.#sequences.pop(); sequence !== undefined; sequence = this.#sequences.pop()) {
      for (const hash of await this.#sources.childrenOf(sequence)) this.#marked.add(hash);
    }
  }
}
