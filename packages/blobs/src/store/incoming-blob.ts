/**
 * A blob that is being received from peers, in groups of 16 KiB and in any order. Only verified groups are written, and
 * the blob is complete only when all are durable (WS4 of SPEC.md).
 *
 * Syncing after every group would be slow, and verifying the whole file after a crash would be too. So the catalog
 * records two sets: the groups that are synced, and the "touched" ones that may have been written since. After a crash,
 * only the touched groups are verified again (WS5).
 */
import { assert } from "@aspenjs/runtime/internal";
import type { Blake3 } from "../blake3/blake3.ts";
import { GROUP_BYTES } from "../blake3/blake3.ts";
import { hashBytes, type BlobHash } from "../hash/blob-hash.ts";
import { limits } from "../limits.ts";
import type { BlobCatalog } from "../ports/catalog.ts";
import type { PartialContent } from "../ports/content-files.ts";
import { groupCountOf } from "../tree/geometry.ts";
import { GroupRanges, type GroupRange } from "../tree/group-ranges.ts";
import { FrameWriter, type ReceivedFrame } from "./frame-writer.ts";
import { readSlice } from "../tree/slice-encoder.ts";
import { SliceVerifier, type VerifiedFrame } from "../tree/slice-verifier.ts";

const CHECKED_FRAME_GROUPS = 64;
/** Groups are recorded as possibly written in steps of this many (8 MiB), so that the catalog is seldom updated. */
const TOUCHED_GROUPS = 512;

export interface IncomingRecord {
  readonly hash: BlobHash;
  readonly byteLength: number;
  readonly file: string;
  readonly addedMs: number;
}

export class IncomingBlob {
  readonly hash: BlobHash;
  readonly byteLength: number;
  readonly #content: PartialContent;
  readonly #writer: FrameWriter;
  readonly #record: IncomingRecord;
  readonly #catalog: BlobCatalog;
  /** The groups (16 KiB blocks) that have been verified, and are written or queued for writing. */
  readonly present: GroupRanges;
  #synced: GroupRanges;
  #touched: GroupRanges;
  #unsyncedBytes = 0;
  /** The latest sync. Each is chained to the previous one, so after a failed sync all later ones fail too. */
  #syncing: Promise<void> = Promise.resolve();
  #hasSyncFailed = false;
  #isClosed = false;

  constructor(catalog: BlobCatalog, record: IncomingRecord, content: PartialContent, synced: GroupRanges) {
    this.hash = record.hash;
    this.byteLength = record.byteLength;
    this.#content = content;
    this.#writer = new FrameWriter(content, GroupRanges.of(...synced));
    this.#record = record;
    this.#catalog = catalog;
    this.present = GroupRanges.of(...synced);
    this.#synced = synced;
    this.#touched = new GroupRanges();
  }

  get file(): string {
    return this.#record.file;
  }

  /** Whether the blob's record still points to this partial file. The blob may have been added whole, or deleted. */
  get isCurrent(): boolean {
    const place = this.#catalog.find(this.hash)?.place;
    return place?.kind === "partial" && place.file === this.#record.file;
  }

  /** The groups (16 KiB blocks) that have been written to the file, and can be read. */
  get written(): GroupRanges {
    return this.#writer.written;
  }

  get missing(): readonly GroupRange[] {
    return this.present.missingIn({ start: 0, end: groupCountOf(this.byteLength) });
  }

  get presentBytes(): number {
    const lastGroup = groupCountOf(this.byteLength) - 1;
    const hasLast = this.present.touches({ start: lastGroup, end: lastGroup + 1 });
    const fillBytes = hasLast ? (lastGroup + 1) * GROUP_BYTES - this.byteLength : 0;
    return this.present.groupCount * GROUP_BYTES - fillBytes;
  }

  /** Verifies the groups that may have been written, but not synced, before a crash, and keeps the intact ones. */
  async recover(blake3: Blake3, touched: GroupRanges): Promise<void> {
    this.#touched = touched;
    const doubtful = new GroupRanges();
    for (const range of touched) doubtful.addAll(this.#synced.missingIn(range));
    const verifier = new SliceVerifier(blake3, hashBytes(this.hash), this.byteLength, doubtful);
    for await (const frame of readSlice(this.#content, doubtful, { frameGroups: CHECKED_FRAME_GROUPS })) {
      const verified = verifier.accept(frame);
      assert(verified !== undefined, "a slice that this store reads is well formed");
      this.#addPresent(verified);
    }
    this.written.addAll(this.present);
  }

  /** Records in the catalog that these groups may be written, so that `recover` checks them. Call it before writing. */
  expect(range: GroupRange): void {
    if (this.#touched.covers(range)) return;
    this.#touched.add({
      start: range.start - (range.start % TOUCHED_GROUPS),
      end: Math.min(groupCountOf(this.byteLength), Math.ceil(range.end / TOUCHED_GROUPS) * TOUCHED_GROUPS),
    });
    this.#save();
  }

  /**
   * Writes a verified frame. It does nothing after `close`, because a slow response may arrive after another provider
   * has completed the blob.
   */
  async write(frame: ReceivedFrame): Promise<void> {
    if (this.#isClosed) return;
    this.#addPresent(frame);
    await this.#writer.add(frame);
    if (this.#unsyncedBytes < limits.unsyncedBytesMax) return;
    this.#unsyncedBytes = 0;
    await this.#syncing;
    // This sync runs in the background. If it fails, the next sync or the final one reports that.
    this.sync().catch(() => {});
  }

  /** Makes all groups that have been received so far durable. */
  sync(): Promise<void> {
    // Syncs must not overlap: Linux reports a failed write to only one of them.
    this.#syncing = this.#syncing.then(() => this.#syncPresent());
    return this.#syncing;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.allSettled([this.#writer.finish(), this.#syncing]);
    await this.#content.close();
  }

  async #syncPresent(): Promise<void> {
    const present = GroupRanges.of(...this.present);
    await this.#writer.finish();
    try {
      await this.#content.sync();
      this.#synced = present;
    } catch (error) {
      this.#hasSyncFailed = true;
      this.#save();
      throw error;
    }
    this.#save();
  }

  #addPresent({ groups }: VerifiedFrame): void {
    const first = groups[0];
    const last = groups.at(-1);
    if (first === undefined || last === undefined) return;
    this.#unsyncedBytes += groups.length * GROUP_BYTES;
    if (last.group - first.group === groups.length - 1) this.present.add({ start: first.group, end: last.group + 1 });
    else for (const { group } of groups) this.present.add({ start: group, end: group + 1 });
  }

  #save(): void {
    const { hash, byteLength, file, addedMs } = this.#record;
    const touched = new GroupRanges();
    for (const range of this.#touched) touched.addAll(this.#synced.missingIn(range));
    this.#touched = touched;
    // After a failed sync, no unsynced group is recorded as recoverable. It may still be in the page cache, where it
    // would pass a verification although the disk does not have it.
    const recoverable = this.#hasSyncFailed ? new GroupRanges() : touched;
    const place = { kind: "partial", file, synced: this.#synced, touched: recoverable } as const;
    if (this.isCurrent) this.#catalog.write([{ kind: "put", record: { hash, byteLength, addedMs, place } }]);
  }
}
