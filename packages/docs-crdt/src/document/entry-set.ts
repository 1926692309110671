/**
 * The entries of a replica and everything that is derived from them. Which entries it holds does not depend on the order
 * in which they came: DE3 to DE5, DG2 and DM7 of SPEC.md.
 */
import { AspenError } from "@aspenjs/api";
import { joinBytes, textToBytes } from "@aspenjs/runtime/internal";
import { compareAge, headBytes, headOf, type EntryHead } from "../entries/entry-head.ts";
import {
  ALL_IDS,
  authorOfId,
  entryId,
  isRevocationId,
  isValueId,
  keyOfId,
  keyRange,
  prefixRange,
  type IdRange,
} from "../entries/entry-id.ts";
import { storedEntry, type Entry, type SignedEntry } from "../entries/entry.ts";
import { FingerprintIndex } from "../fingerprints/fingerprint-index.ts";
import { KEY_BYTES, keyBytes, type KeyId } from "../keys/key-id.ts";
import type { SortedStore } from "../ports/sorted-store.ts";
import { sharingOf, type ChangedRows } from "../ports/store-sharing.ts";
import { LAST } from "../rows/byte-order.ts";
import { numberAt, numberBytes, Table } from "../rows/table.ts";
import { SnapshotIndex } from "../snapshots/snapshot-index.ts";
import { isSnapshotKey, placeOf } from "../snapshots/spans.ts";
import { BlobReferences } from "./blob-references.ts";
import { PrefixDeletions } from "./prefix-deletions.ts";

export interface FoundHead {
  readonly id: Uint8Array;
  readonly head: EntryHead;
}

/** An entry whose value lies in a blob store. */
interface LargeValue {
  readonly key: string;
  readonly hash: string;
  readonly byteLength: number;
  readonly position: number;
  /** Another author has replaced or deleted it. It is needed again only if that author is revoked. */
  readonly isHidden: boolean;
}

/** Keeps some of the entries that revocations remove, and needs their large values. */
interface EntryKeeper {
  noteRevoked(head: EntryHead, revocation: Entry): void;
  noteRevokedSnapshot(head: EntryHead): void;
  blobHashes(): Iterable<string>;
}

function isSnapshotId(id: Uint8Array): boolean {
  return isValueId(id) && isSnapshotKey(keyOfId(id));
}

export class EntrySet {
  readonly blobs: BlobReferences;
  readonly snapshots: SnapshotIndex = new SnapshotIndex(this);
  readonly #store: SortedStore;
  readonly #sums: Table;
  #fingerprints: FingerprintIndex | undefined;
  readonly #heads: Table;
  /** Entries by position, so that changes are read in their order. */
  readonly #entries: Table;
  readonly #authors: Table;
  /** The ids of deletions of prefixes and of revocations, which are few and also kept in memory. */
  readonly #rules: Table;
  #deletions = new PrefixDeletions();
  /** The last time of which entries are kept, by revoked author. */
  readonly #revocations = new Map<KeyId, number>();
  readonly #keeper: EntryKeeper | undefined;
  #lastPosition: number;

  constructor(store: SortedStore, keeper?: EntryKeeper) {
    this.#keeper = keeper;
    this.#store = store;
    this.#sums = new Table(store, "b");
    this.#heads = new Table(store, "e");
    this.#entries = new Table(store, "c");
    this.#authors = new Table(store, "a");
    this.#rules = new Table(store, "d");
    this.blobs = new BlobReferences(store, () => keeper?.blobHashes() ?? []);
    // A file shows damage to its sums when it is opened. A page should not read them all before it shows one key.
    if (sharingOf(store) === undefined) this.#fingerprints = new FingerprintIndex(this.#heads, this.#sums);
    this.#readRules();
    this.#lastPosition = this.#readLastPosition();
  }

  get fingerprints(): FingerprintIndex {
    return (this.#fingerprints ??= new FingerprintIndex(this.#heads, this.#sums));
  }

  get hasReadFingerprints(): boolean {
    return this.#fingerprints !== undefined;
  }

  /** Writes what is only in memory, at the end of a transaction. */
  save(): void {
    this.#fingerprints?.save();
  }

  /** Brings the memory up to date with rows that this object has not written. @returns whether rules have changed */
  reload(changed: ChangedRows): boolean {
    const sums = this.#sums.among(changed);
    if (sums === "all") this.#fingerprints = undefined;
    else this.#fingerprints?.reload(sums);
    if (this.#entries.isAmong(changed)) this.#lastPosition = this.#readLastPosition();
    const ids = this.#heads.among(changed);
    if (ids === "all" || ids.some(isSnapshotId)) this.snapshots.forget({ isLoss: true });
    if (!this.#rules.isAmong(changed)) return false;
    this.#readRules();
    return true;
  }

  get lastPosition(): number {
    return this.#lastPosition;
  }

  /** The entries that are added from now on get higher positions than this one. */
  skipTo(position: number): void {
    this.#lastPosition = Math.max(this.#lastPosition, position);
  }

  isRevoked(author: KeyId): boolean {
    return this.#revocations.has(author);
  }

  /** Whether the entry is older than the revocation of its author. */
  isKept({ author, timeUs }: Pick<Entry, "author" | "timeUs">): boolean {
    return timeUs <= (this.#revocations.get(author) ?? Number.POSITIVE_INFINITY);
  }

  /**
   * Adds a valid entry unless its author has written something newer, or a snapshot replaces it. Within a transaction.
   * @param hasContent whether a value that lies in a blob store is there
   * @returns whether the set has changed
   */
  add(signed: SignedEntry, hasContent = true): boolean {
    const { entry, hash, bytes } = signed;
    const id = entryId(entry);
    const head: EntryHead = { hash, timeUs: entry.timeUs, position: this.#lastPosition + 1 };
    const current = this.headOf(id);
    if (current !== undefined && compareAge(current, head) >= 0) return false;
    if (entry.content.kind !== "revoke") {
      const deletion = this.#deletions.newest(entry.key, entry.author);
      if (deletion !== undefined && compareAge(deletion, head) > 0) return false;
    }
    if (this.snapshots.replaces(signed)) return false;
    if (current !== undefined) this.#remove(id, current, entry.author);
    this.#lastPosition = head.position;
    this.#heads.put(id, headBytes(head));
    this.#entries.put(numberBytes(head.position), bytes);
    this.#authors.put(joinBytes([keyBytes(entry.author), id]));
    if (entry.content.kind === "blob") {
      this.blobs.add(id, entry.content.hash);
      this.blobs.setMissing(head.position, !hasContent);
    }
    this.fingerprints.add(id, hash);
    if (entry.content.kind === "deletePrefix") this.#applyDeletion(id, entry, head);
    if (entry.content.kind === "revoke") this.#applyRevocation(id, entry, entry.content.keepUntilUs);
    if (this.snapshots.isCompletedBy(entry)) this.#applySnapshots(entry.key);
    return true;
  }

  /** Removes what snapshots replace beside this key, and an earlier release has kept. Within a transaction. */
  removeReplaced(key: string): void {
    const [newest] = this.snapshots.beside(key);
    const head = newest && this.headOf(newest.id);
    if (head === undefined) return;
    // An entry of the snapshot moves to the end, so that positions only grow and readers learn of the change.
    const signed = this.read(head);
    this.#removeRows(entryId(signed.entry), head, signed.entry.author);
    this.add(signed);
    this.#applySnapshots(key);
  }

  /** Removes an entry. The same transaction must add another one, so that positions only grow. */
  withdraw(entry: Entry, head: EntryHead): void {
    this.#remove(entryId(entry), head, entry.author);
  }

  *largeValues(): Generator<LargeValue> {
    for (const id of this.blobs.ids()) yield* this.#largeValueAt(this.headOf(id)?.position ?? 0);
  }

  /** The values of keys whose content this copy lacks. */
  *missingValues(): Generator<LargeValue> {
    for (const position of this.blobs.missingPositions()) {
      yield* this.#largeValueAt(position).filter(({ isHidden }) => !isHidden);
    }
  }

  headOf(id: Uint8Array): EntryHead | undefined {
    const value = this.#heads.get(id);
    return value === undefined ? undefined : headOf(value);
  }

  read({ position }: EntryHead): SignedEntry {
    const signed = this.readAt(position);
    if (signed === undefined) throw new AspenError("corrupt", "the document is damaged: an entry is missing");
    return signed;
  }

  /** `undefined` if the entry was replaced or removed. */
  readAt(position: number): SignedEntry | undefined {
    const bytes = this.#entries.get(numberBytes(position));
    return bytes === undefined ? undefined : storedEntry(bytes);
  }

  *headsIn(range: IdRange, isDescending = false): Generator<FoundHead> {
    for (const { key, value } of this.#heads.rows(range, isDescending)) yield { id: key, head: headOf(value) };
  }

  *headsOf(author: KeyId, range: IdRange, isDescending = false): Generator<FoundHead> {
    const start = keyBytes(author);
    const rows = this.#authors.rows(
      { from: joinBytes([start, range.from]), before: joinBytes([start, range.before]) },
      isDescending,
    );
    for (const { key } of rows) {
      const id = key.subarray(KEY_BYTES);
      const head = this.headOf(id);
      if (head !== undefined) yield { id, head };
    }
  }

  *entriesAfter(position: number): Generator<{ readonly position: number; readonly signed: SignedEntry }> {
    for (const { key, value } of this.#entries.rows({ from: numberBytes(position + 1), before: LAST })) {
      yield { position: numberAt(key, 0), signed: storedEntry(value) };
    }
  }

  /** The entry that decides the value of a key: the newest of all authors, deletions of prefixes included. */
  deciding(key: string): EntryHead | undefined {
    let newest = this.#deletions.newest(key);
    for (const { head } of this.headsIn(keyRange(key))) {
      if (newest === undefined || compareAge(head, newest) > 0) newest = head;
    }
    return newest;
  }

  /** The time of the newest entry below a prefix, or of a deletion that reaches there. */
  newestTimeBelow(prefix: string): number {
    let newestUs = this.deletionTimeUs(prefix);
    for (const { head } of this.headsIn(prefixRange(prefix))) newestUs = Math.max(newestUs, head.timeUs);
    return newestUs;
  }

  /** The time of the newest deletion that reaches everything below a prefix, or 0. */
  deletionTimeUs(prefix: string): number {
    return this.#deletions.newest(prefix)?.timeUs ?? 0;
  }

  #largeValueAt(position: number): readonly LargeValue[] {
    const entry = this.readAt(position)?.entry;
    if (entry?.content.kind !== "blob") return [];
    const { hash, byteLength } = entry.content;
    return [{ key: entry.key, hash, byteLength, position, isHidden: this.deciding(entry.key)?.position !== position }];
  }

  #applyDeletion(id: Uint8Array, { author, key }: Entry, head: EntryHead): void {
    this.#deletions.add(id, head);
    this.#rules.put(id);
    for (const older of this.headsOf(author, prefixRange(key))) {
      if (compareAge(older.head, head) < 0) this.#remove(older.id, older.head, author);
    }
  }

  #applyRevocation(id: Uint8Array, revocation: Entry, keepUntilUs: number): void {
    const author = revocation.key;
    this.#revocations.set(author, keepUntilUs);
    this.#rules.put(id);
    for (const written of this.headsOf(author, ALL_IDS)) {
      if (written.head.timeUs <= keepUntilUs) continue;
      if (isSnapshotId(written.id)) this.#keeper?.noteRevokedSnapshot(written.head);
      this.#keeper?.noteRevoked(written.head, revocation);
      this.#remove(written.id, written.head, author);
    }
  }

  #applySnapshots(key: string): void {
    const prefix = placeOf(key)?.prefix ?? key;
    this.snapshots.forget({ isLoss: false });
    const replaced = [];
    for (const { id, head } of this.headsIn(prefixRange(prefix))) {
      const isReplaced = placeOf(keyOfId(id))?.prefix === prefix && this.snapshots.replaces(this.read(head));
      if (!isReplaced) continue;
      this.#removeRows(id, head, authorOfId(id));
      replaced.push({ id, hash: head.hash });
    }
    if (replaced.length > 0) {
      this.snapshots.lastReplaced = replaced;
      this.#store.eraseDeleted?.();
    }
    this.snapshots.forget({ isLoss: false });
  }

  #remove(id: Uint8Array, head: EntryHead, author: KeyId): void {
    this.#removeRows(id, head, author);
    if (isSnapshotId(id)) this.snapshots.forget({ isLoss: true });
  }

  #removeRows(id: Uint8Array, { position, hash }: EntryHead, author: KeyId): void {
    this.#heads.delete(id);
    this.#entries.delete(numberBytes(position));
    this.#authors.delete(joinBytes([keyBytes(author), id]));
    this.fingerprints.remove(id, hash);
    if (isValueId(id)) return this.blobs.remove(id, position);
    this.#rules.delete(id);
    if (!isRevocationId(id)) this.#deletions.delete(id);
    return undefined;
  }

  #readLastPosition(): number {
    // One row, not a page: an open must not depend on the entries before it.
    const [newest] = this.#store.range({
      from: textToBytes("c"),
      before: textToBytes("d"),
      isDescending: true,
      limit: 1,
    });
    // A change never removes the newest entry without adding a newer one.
    return newest === undefined ? 0 : numberAt(newest.key, 1);
  }

  #readRules(): void {
    this.#deletions = new PrefixDeletions();
    this.#revocations.clear();
    for (const { key: id } of this.#rules.rows()) this.#readRule(id);
  }

  #readRule(id: Uint8Array): void {
    const head = this.headOf(id);
    if (head === undefined) throw new AspenError("corrupt", "the document is damaged: a rule has no entry");
    const { entry } = this.read(head);
    if (entry.content.kind === "revoke") this.#revocations.set(entry.key, entry.content.keepUntilUs);
    else this.#deletions.add(id, head);
  }
}
