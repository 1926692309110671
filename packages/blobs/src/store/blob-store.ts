import { AspenError } from "@aspenjs/runtime";
import { keepUnproxied, SerialQueue, throwIfAborted } from "@aspenjs/runtime/internal";
import * as check from "../arguments/store-arguments.ts";
import { Blake3, GROUP_BYTES } from "../blake3/blake3.ts";
import { decodeSequence } from "../collections/hash-sequence.ts";
import { hashText, parseBlobHash, type BlobFormat, type BlobHash, type BlobReference } from "../hash/blob-hash.ts";
import type { RequestedRange } from "../hash/byte-ranges.ts";
import type { BlobCatalog, BlobPlace, BlobRecord, CatalogChange } from "../ports/catalog.ts";
import type { ContentFiles, FinishedContent, StagedContent, OpenContent } from "../ports/content-files.ts";
import { groupCountOf } from "../tree/geometry.ts";
import { GroupRanges } from "../tree/group-ranges.ts";
import { memoryContent } from "../tree/memory-content.ts";
import { BlobReader } from "./blob-reader.ts";
import { fileOf, lackError } from "./blob-records.ts";
import { findDamage, type VerifyOptions } from "./damage-search.ts";
import { GarbageCollection, type GarbageReport, type SweepOptions } from "./garbage-collection.ts";
import { GroupCommit } from "./group-commit.ts";
import { IncomingBlob } from "./incoming-blob.ts";
import { A_PAGE, readPages, type PageRequest } from "./page.ts";
import { Protections, type BlobHold } from "./protections.ts";
import { assertPiece, piecesOf, type BlobSource } from "./source-pieces.ts";
import { BlobTags } from "./tags.ts";

/** What a backend provides to make a {@link BlobStore}: a catalog, and a place for content. */
export interface BlobStoreParts {
  readonly catalog: BlobCatalog;
  readonly files: ContentFiles;
  /** Returns the time in milliseconds since 1970, by which the grace period of new content is measured. */
  readonly wallMs: () => number;
  readonly options: BlobStoreOptions;
  readonly onClose?: () => void;
}

/** What protects blobs from garbage collection besides tags and holds. */
export interface BlobStoreOptions {
  /** New content survives garbage collections for this long without any protection. */
  readonly graceMs: number;
  /**
   * Lists the blobs that the application needs besides tags and holds. It is called once in each garbage collection. With
   * this option, the application decides which blobs stay, so `add` sets no tag of its own.
   */
  readonly references?: () => AsyncIterable<BlobReference> | Iterable<BlobReference>;
}

/** How new content is protected from garbage collection, and how to follow or cancel adding it. */
export interface AddOptions {
  /**
   * Sets this tag together with the content, so that a garbage collection cannot come in between. Without a tag or a
   * `hold`, the blob gets a tag that is named by its hash, and so stays until `delete` (WG4).
   */
  readonly tag?: string;
  readonly hold?: BlobHold;
  readonly format?: BlobFormat;
  readonly signal?: AbortSignal;
  readonly onProgress?: (addedBytes: number) => void;
}

/** The hash, format and size of content that the store now has. */
export interface AddedBlob extends BlobReference {
  readonly byteLength: number;
}

/** How much of a blob a store has. A fetch continues a partial one. */
export type BlobStatus =
  | { readonly kind: "absent" }
  | { readonly kind: "partial"; readonly byteLength: number; readonly syncedGroups: number }
  | { readonly kind: "complete"; readonly byteLength: number };

/** A blob in the list of a store, which includes those that are only partly fetched. */
export interface ListedBlob {
  readonly hash: BlobHash;
  readonly byteLength: number;
  readonly isComplete: boolean;
}

/** A blob that is open for peers to read. It may be partial, and grow while it is open. */
export interface SharedContent {
  readonly content: OpenContent;
  /** Returns the groups (16 KiB blocks) that can be read now, or `undefined` if the blob is complete. */
  readonly parts: () => GroupRanges | undefined;
  /** Whether the blob has moved to another file, so that it must be opened again. */
  readonly isReplaced: () => boolean;
}

interface Reception {
  readonly opening: Promise<IncomingBlob>;
  readonly hold: BlobHold;
  /** The result of `opening`, once that has resolved. */
  incoming?: IncomingBlob;
}

interface Addition {
  readonly record: BlobRecord;
  readonly options: AddOptions;
  /** The content itself, if it is small enough to be stored in the catalog. */
  readonly content?: Uint8Array | undefined;
}

type PartialPlace = Extract<BlobPlace, { kind: "partial" }>;

/** Stores content under its BLAKE3 hash. Content is durable when the call that adds it resolves (WS1). */
export class BlobStore {
  static {
    keepUnproxied(this.prototype);
  }

  /** @internal */
  readonly catalog: BlobCatalog;
  /** @internal */
  readonly files: ContentFiles;
  readonly tags: BlobTags;
  /** @internal */
  readonly blake3 = new Blake3();
  readonly #parts: BlobStoreParts;
  readonly #protections: Protections;
  readonly #receptions = new Map<BlobHash, Reception>();
  readonly #inlineAdditions = new GroupCommit<Addition>((additions) => this.#commit(additions));
  #collection: GarbageCollection | undefined;
  readonly #collecting = new SerialQueue();

  constructor(parts: BlobStoreParts) {
    check.STORE_PARTS(parts, "parts");
    this.#parts = parts;
    this.catalog = parts.catalog;
    this.files = parts.files;
    const onProtected = (reference: BlobReference): void => this.#collection?.mark(reference);
    this.#protections = new Protections(onProtected);
    this.tags = new BlobTags(parts.catalog, onProtected);
  }

  async add(source: BlobSource, options: AddOptions = {}): Promise<AddedBlob> {
    check.ADD_OPTIONS(options, "options");
    const { signal, onProgress } = options;
    const staged = this.files.stage();
    try {
      let addedBytes = 0;
      for await (const piece of piecesOf(source)) {
        throwIfAborted(signal);
        assertPiece(piece);
        await staged.append(piece);
        addedBytes += piece.byteLength;
        onProgress?.(addedBytes);
      }
    } catch (error) {
      await staged.discard();
      throw error;
    }
    return this.addStaged(staged, options);
  }

  /** Finishes staged content and adds it. After a failure, it discards the content unless a record names it. @internal */
  async addStaged(staged: StagedContent, options: AddOptions): Promise<AddedBlob> {
    let finished: FinishedContent | undefined;
    try {
      finished = await staged.finish();
      return await this.addFinished(finished, options);
    } catch (error) {
      // A record stays in the catalog if only its sync has failed, and a record must never lack its files (WS2).
      const isRecorded = finished && fileOf(finished) === fileOf(this.catalog.find(hashText(finished.hash)));
      if (isRecorded !== true) await staged.discard();
      throw error;
    }
  }

  /**
   * Adds content that is already written and hashed to the catalog. It replaces what the store has of the same blob,
   * which also repairs damaged content.
   * @internal
   */
  async addFinished(finished: FinishedContent, options: AddOptions = {}): Promise<AddedBlob> {
    const { byteLength, place, content } = finished;
    check.assertFitsFormat(byteLength, options.format);
    const hash = hashText(finished.hash);
    const isManaged = options.hold !== undefined || this.#parts.options.references !== undefined;
    const record = { hash, byteLength, place, addedMs: this.#parts.wallMs() };
    const addition = { record, options: isManaged ? options : { ...options, tag: options.tag ?? hash }, content };
    // Small additions share a transaction, unless they name a tag: a rejected tag must not fail other callers.
    const isGrouped = place.kind === "inline" && options.tag === undefined;
    await (isGrouped ? this.#inlineAdditions.add(addition) : this.#commit([addition]));
    return { hash, format: options.format ?? "raw", byteLength };
  }

  /**
   * Opens a blob to read it. If the blob is partial, the ranges that were fetched can be read.
   * @throws AspenError `not_found`
   */
  async open(hash: BlobHash): Promise<BlobReader> {
    const parsed = parseBlobHash(hash);
    const record = this.catalog.find(parsed);
    if (record?.place.kind !== "partial") {
      return new BlobReader(this.blake3, parsed, await this.#openFound(parsed, record));
    }
    const { file, synced } = record.place;
    return new BlobReader(this.blake3, parsed, await this.files.openPartial(file, record.byteLength), synced);
  }

  /** Opens the stored content without verifying it, for peers that verify it themselves. @internal */
  async openContent(hash: BlobHash): Promise<OpenContent> {
    return await this.#openFound(hash, this.catalog.find(hash));
  }

  async #openFound(hash: BlobHash, found: BlobRecord | undefined): Promise<OpenContent> {
    for (let record = found; ; record = this.catalog.find(hash)) {
      if (record === undefined || record.place.kind === "partial") throw lackError(hash, record);
      try {
        return await this.#openRecord(record);
      } catch (error) {
        // Retry if a concurrent addition or deletion has replaced the file. Otherwise the failure is real.
        if (fileOf(this.catalog.find(hash)) === fileOf(record)) throw error;
      }
    }
  }

  /**
   * Opens what peers can get of a blob, unverified: all of it, or the groups that have arrived so far.
   * @throws AspenError `not_found` @internal
   */
  async openShared(hash: BlobHash): Promise<SharedContent> {
    const record = this.catalog.find(hash);
    if (record?.place.kind !== "partial") {
      return { content: await this.#openFound(hash, record), parts: () => undefined, isReplaced: () => false };
    }
    const { file } = record.place;
    return {
      content: await this.files.openPartial(file, record.byteLength),
      parts: () => {
        const place = this.catalog.find(hash)?.place;
        return place?.kind === "partial" ? (this.#receptions.get(hash)?.incoming?.written ?? place.synced) : undefined;
      },
      isReplaced: () => fileOf(this.catalog.find(hash)) !== file,
    };
  }

  async read(hash: BlobHash, range: RequestedRange = {}): Promise<Uint8Array> {
    const reader = await this.open(hash);
    try {
      return await reader.read(range);
    } finally {
      await reader.close();
    }
  }

  async *stream(hash: BlobHash, range: RequestedRange = {}): AsyncGenerator<Uint8Array, undefined> {
    const reader = await this.open(hash);
    try {
      yield* reader.stream(range);
    } finally {
      await reader.close();
    }
  }

  status(hash: BlobHash): BlobStatus {
    const record = this.catalog.find(parseBlobHash(hash));
    if (record === undefined) return { kind: "absent" };
    const { byteLength, place } = record;
    if (place.kind !== "partial") return { kind: "complete", byteLength };
    return { kind: "partial", byteLength, syncedGroups: place.synced.groupCount };
  }

  /**
   * Compares a complete blob, or some bytes of it, with its hash. Damaged parts count as missing from then on, and the
   * next fetch brings them (WS6). A file that was added by reference belongs to the user, and keeps its record.
   * @returns the number of damaged bytes. It is 0 if the content was removed or added again meanwhile, or if only its
   * hash tree was damaged, which is then rebuilt
   * @throws AspenError `not_found` if the store does not have the whole blob
   */
  async verify(hash: BlobHash, options: VerifyOptions = {}): Promise<number> {
    check.VERIFY_OPTIONS(options, "options");
    const record = this.catalog.find(parseBlobHash(hash));
    if (record === undefined || record.place.kind === "partial") throw lackError(hash, record);
    const { byteLength, place } = record;
    const groups = { start: 0, end: groupCountOf(byteLength) };
    const damaged = await this.#damageOf(record, options);
    const damagedBytes = damaged === undefined ? byteLength : Math.min(byteLength, damaged.groupCount * GROUP_BYTES);
    if (damagedBytes === 0) return 0;
    if (place.kind === "file" && (await this.files.rebuildTree?.(place.file, record.hash, options.signal))) return 0;
    if (!this.#isStillDamaged(record)) return 0;
    if (place.kind === "external") return damagedBytes;
    if (damaged === undefined || place.kind === "inline") {
      this.catalog.write([{ kind: "remove", hash: record.hash }]);
      await this.catalog.flush();
      if (place.kind === "file") await this.files.remove(place.file);
      return damagedBytes;
    }
    const synced = GroupRanges.of(...damaged.missingIn(groups));
    const partial = { kind: "partial", file: place.file, synced, touched: new GroupRanges() } as const;
    this.catalog.write([{ kind: "put", record: { ...record, place: partial } }]);
    await this.catalog.flush();
    return damagedBytes;
  }

  /** Returns the blobs, sorted by hash. With a `limit` it returns one page, and its last hash is the next `after`. */
  list(page: PageRequest = {}): readonly ListedBlob[] {
    A_PAGE(page, "page");
    const records = readPages(
      page,
      (bounds) => this.catalog.list(bounds),
      ({ hash }) => hash,
    );
    return records.map(({ hash, byteLength, place }) => ({ hash, byteLength, isComplete: place.kind !== "partial" }));
  }

  /**
   * Creates a hold, which keeps blobs from garbage collection until it is released. It protects the blobs that are
   * added with it as `hold`, or passed to its `protect`.
   */
  hold(): BlobHold {
    return this.#protections.hold();
  }

  /** Removes one blob at once, with the tag of its hash. @throws AspenError `conflict` if anything else protects it */
  async delete(hash: BlobHash): Promise<void> {
    const target = parseBlobHash(hash);
    if (this.catalog.find(target) === undefined) throw lackError(target, undefined);
    const report = await this.#sweep({
      isDryRun: false,
      mayRemove: ({ hash: each }) => each === target,
      deleted: target,
    });
    if (report.removedBlobs > 0) return;
    throw new AspenError("conflict", `blob ${target} is protected by a tag, a hold or a sequence. Remove that first`);
  }

  /** Removes the unprotected blobs that are older than the grace period. Concurrent calls run one after another. */
  async collectGarbage(options: { readonly isDryRun?: boolean } = {}): Promise<GarbageReport> {
    check.COLLECTION_OPTIONS(options, "options");
    const { isDryRun = false } = options;
    const newestMs = this.#parts.wallMs() - this.#parts.options.graceMs;
    const report = await this.#sweep({ isDryRun, mayRemove: ({ addedMs }) => addedMs <= newestMs });
    if (!isDryRun) await this.files.removeOrphans((file) => this.catalog.hasFile(file));
    return report;
  }

  /** Like `collectGarbage`, but the grace period counts from the call that first finds a blob unused (WG3). @internal */
  async collectLongUnused(): Promise<GarbageReport> {
    const nowMs = this.#parts.wallMs();
    const mayRemove = ({ unusedSinceMs = nowMs }: BlobRecord) => unusedSinceMs <= nowMs - this.#parts.options.graceMs;
    const report = await this.#sweep({ isDryRun: false, mayRemove, unusedSinceMs: nowMs });
    await this.files.removeOrphans((file) => this.catalog.hasFile(file));
    return report;
  }

  /**
   * Opens a blob to receive its content from peers, and continues a partial one. The caller must have verified
   * `byteLength` against the hash.
   * @throws AspenError `conflict` if the blob is complete, or is being received already
   * @internal
   */
  async receive(hash: BlobHash, byteLength: number): Promise<IncomingBlob> {
    const record = this.catalog.find(hash);
    if (this.#receptions.has(hash) || (record !== undefined && record.place.kind !== "partial")) {
      throw new AspenError("conflict", `blob ${hash} is complete, or is being received already`);
    }
    const hold = this.hold();
    hold.protect({ hash, format: "raw" });
    const opening = this.#openIncoming(hash, byteLength, record?.place.kind === "partial" ? record.place : undefined);
    const reception: Reception = { opening, hold };
    this.#receptions.set(hash, reception);
    try {
      reception.incoming = await opening;
      return reception.incoming;
    } catch (error) {
      this.#forgetIncoming(hash);
      throw error;
    }
  }

  /**
   * Ends what `receive` began. If nothing is missing, the blob becomes complete. Otherwise a later fetch can continue.
   * @internal
   */
  async endReceiving(incoming: IncomingBlob, options: AddOptions = {}): Promise<void> {
    const { hash, byteLength } = incoming;
    try {
      await incoming.sync();
      if (incoming.missing.length > 0 || !incoming.isCurrent) return;
      const complete = { kind: "file", file: incoming.file } as const;
      this.#record([{ record: { hash, byteLength, place: complete, addedMs: this.#parts.wallMs() }, options }]);
      await this.catalog.flush();
    } finally {
      this.#forgetIncoming(hash);
      await incoming.close();
    }
  }

  async close(): Promise<void> {
    await this.#collecting.settled;
    await this.#inlineAdditions.settled;
    await Promise.all([...this.#receptions.values()].map(async ({ opening }) => (await opening).close()));
    // The catalog closes first, because its checkpoints run on the worker threads that `files.close` ends.
    await this.catalog.close();
    await this.files.close();
    this.#parts.onClose?.();
  }

  async #commit(additions: readonly Addition[]): Promise<void> {
    const replaced = additions.flatMap(({ record }) => fileOf(this.catalog.find(record.hash)) ?? []);
    this.#record(additions);
    await this.catalog.flush();
    for (const file of replaced) await this.files.remove(file);
  }

  /** Writes the records and sets their tags and holds synchronously, so that no garbage collection comes in between. */
  #record(additions: readonly Addition[]): void {
    const changes: CatalogChange[] = [];
    for (const addition of additions) {
      const { record, options, content } = addition;
      changes.push({ kind: "put", record, ...(content === undefined ? {} : { content }) });
      if (options.tag !== undefined) changes.push(this.tags.changeFor(options.tag, referenceOf(addition)));
    }
    this.catalog.write(changes);
    for (const addition of additions) addition.options.hold?.protect(referenceOf(addition));
  }

  #openRecord(record: BlobRecord): Promise<OpenContent> {
    if (record.place.kind !== "inline") return this.files.open(record);
    const content = memoryContent(this.catalog.inlineContent(record.hash), new Uint8Array(0));
    return Promise.resolve({ ...content, close: () => Promise.resolve() });
  }

  /**
   * Whether the store still has the same damaged content, and not a replacement. Files are compared by name. Content in
   * the catalog has no name, but is small enough to hash again.
   */
  #isStillDamaged({ hash, place }: BlobRecord): boolean {
    const current = this.catalog.find(hash);
    if (current?.place.kind !== place.kind || fileOf(current) !== fileOf({ place })) return false;
    if (place.kind !== "inline") return true;
    return hashText(this.blake3.rootOfGroup(this.catalog.inlineContent(hash))) !== hash;
  }

  /** Returns the damaged groups (16 KiB blocks) of a blob, or `undefined` if its files cannot be opened at all. */
  async #damageOf(record: BlobRecord, options: VerifyOptions): Promise<GroupRanges | undefined> {
    let content: OpenContent;
    try {
      content = await this.#openRecord(record);
    } catch (error) {
      if (AspenError.isCode(error, "corrupt")) return undefined;
      throw error;
    }
    try {
      return await findDamage(this.blake3, record.hash, content, options);
    } finally {
      await content.close();
    }
  }

  async #openIncoming(hash: BlobHash, byteLength: number, place: PartialPlace | undefined): Promise<IncomingBlob> {
    const addedMs = this.#parts.wallMs();
    if (place !== undefined) {
      const content = await this.files.openPartial(place.file, byteLength);
      const record = { hash, byteLength, file: place.file, addedMs };
      const incoming = new IncomingBlob(this.catalog, record, content, place.synced);
      await incoming.recover(this.blake3, place.touched);
      return incoming;
    }
    const { file, content } = await this.files.createPartial(byteLength);
    const empty = { kind: "partial", file, synced: new GroupRanges(), touched: new GroupRanges() } as const;
    this.catalog.write([{ kind: "put", record: { hash, byteLength, place: empty, addedMs } }]);
    return new IncomingBlob(this.catalog, { hash, byteLength, file, addedMs }, content, new GroupRanges());
  }

  #forgetIncoming(hash: BlobHash): void {
    this.#receptions.get(hash)?.hold.release();
    this.#receptions.delete(hash);
  }

  #sweep(options: SweepOptions): Promise<GarbageReport> {
    return this.#collecting.run(async () => {
      this.#collection = new GarbageCollection({
        catalog: this.catalog,
        holds: this.#protections,
        references: this.#parts.options.references ?? (() => []),
        childrenOf: (hash) => this.childrenOf(hash),
        removeFiles: async (records) => {
          for (const { place } of records) if (place.kind !== "inline") await this.files.remove(place.file);
        },
      });
      try {
        return await this.#collection.run(options);
      } finally {
        this.#collection = undefined;
      }
    });
  }

  /**
   * Returns the hashes that a sequence lists, or none if the store does not have all of the sequence.
   * @throws AspenError `corrupt`
   */
  async childrenOf(hash: BlobHash): Promise<readonly BlobHash[]> {
    const place = this.catalog.find(parseBlobHash(hash))?.place;
    return place === undefined || place.kind === "partial" ? [] : decodeSequence(await this.read(hash));
  }
}

function referenceOf({ record, options }: Addition): BlobReference {
  return { hash: record.hash, format: options.format ?? "raw" };
}
