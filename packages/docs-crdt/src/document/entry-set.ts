/**
 * Stores the entries of a replica, with the indexes that are derived from them.
 *
 * Replicas receive entries in different orders and must still end up equal, so every rule here depends only on the
 * entries, not on their arrival. The set keeps the newest entry of each author for each key, and the newest of all
 * authors decides the value (DE3, DE4). A deletion covers one key or a whole prefix (DE5), and removes the older entries
 * of all authors there (DE8). A revocation removes the later entries of its author (DG2), and a snapshot of a Yjs
 * document removes the updates that it contains (DM7). A value that another author has only overwritten stays, because
 * it has to reappear if that author is revoked. The ids refer to SPEC.md.
 */
import { AspenError } from "@aspenjs/runtime";
import { joinBytes, textToBytes } from "@aspenjs/runtime/internal";
import { ageOf, compareAge, headBytes, headOf, type EntryAge, type EntryHead } from "../entries/entry-head.ts";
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
import { FormerDeletions } from "./former-deletions.ts";
import { PrefixDeletions } from "./prefix-deletions.ts";
import { RemovalLog } from "./removal-log.ts";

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
  /** Whether another author has overwritten the value. It is needed again only if that author is revoked. */
  readonly isHidden: boolean;
}

/**
 * Is told of the entries that a revocation removes, so that it can set some of them aside. `blobHashes` lists the large
 * values that those entries still need. `noteErased` gets the time of the newest entry of other authors that a deletion
 * has removed, or 0.
 */
interface EntryKeeper {
  noteRevoked(head: EntryHead, revocation: Entry): void;
  noteRevokedSnapshot(head: EntryHead): void;
  noteErased(deletion: Entry, newestUs: number): void;
  blobHashes(): Iterable<string>;
}

function isSnapshotId(id: Uint8Array): boolean {
  return isValueId(id) && isSnapshotKey(keyOfId(id));
}

export class EntrySet {
  readonly blobs: BlobReferences;
  readonly snapshots: SnapshotIndex = new SnapshotIndex(this);
  readonly formerDeletions: FormerDeletions;
  readonly removals = new RemovalLog();
  readonly #store: SortedStore;
  readonly #sums: Table;
  #fingerprints: FingerprintIndex | undefined;
  readonly #heads: Table;
  /** The encoded entries by position (arrival number), so that changes can be read in the order of their arrival. */
  readonly #entries: Table;
  readonly #authors: Table;
  /** The ids of the "rules": prefix deletions and revocations. They are few, so they are also kept in memory. */
  readonly #rules: Table;
  #deletions = new PrefixDeletions();
  /** For each revoked author, the time in microseconds up to which that author's entries stay valid. */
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
    this.formerDeletions = new FormerDeletions(store, (entry) => this.isKept(entry));
    // A file loads its fingerprints at once, so that damage to them is found on opening. A store that browser tabs
    // share loads them at first use, so that a page need not read them all before it shows one key.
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

  /** Writes the fingerprint changes that are only in memory to the store. Call it at the end of a transaction. */
  save(): void {
    this.#fingerprints?.save();
  }

  /**
   * Updates the in-memory state after the store's rows were changed from outside, by another tab or by a rollback.
   * @returns whether prefix deletions or revocations have changed
   */
  reload(changed: ChangedRows): boolean {
    const sums = this.#sums.among(changed);
    if (sums === "all") this.#fingerprints = undefined;
    else this.#fingerprints?.reload(sums);
    if (this.#entries.isAmong(changed)) this.#lastPosition = this.#readLastPosition();
    const ids = this.#heads.among(changed);
    if (ids === "all" || ids.some(isSnapshotId)) this.#noteLostSnapshot();
    if (!this.#rules.isAmong(changed)) return false;
    this.removals.noteLoss();
    this.#readRules();
    return true;
  }

  get lastPosition(): number {
    return this.#lastPosition;
  }

  /** Ensures that the entries that are added from now on get higher positions than `position`. */
  skipTo(position: number): void {
    this.#lastPosition = Math.max(this.#lastPosition, position);
  }

  isRevoked(author: KeyId): boolean {
    return this.#revocations.has(author);
  }

  /** Whether the entry survives revocations: its author is not revoked, or it is dated no later than the cutoff. */
  isKept({ author, timeUs }: Pick<Entry, "author" | "timeUs">): boolean {
    return timeUs <= (this.#revocations.get(author) ?? Number.POSITIVE_INFINITY);
  }

  /** Whether the set has this entry, or a newer one of its author for the same key or for a prefix of it. */
  isSuperseded(signed: SignedEntry): boolean {
    const current = this.headOf(entryId(signed.entry));
    return (current !== undefined && compareAge(current, ageOf(signed)) >= 0) || this.#isCoveredByAuthor(signed);
  }

  /** Whether this is an entry for a single key, and any author has deleted that key since (DE8). */
  isDeleted(signed: SignedEntry): boolean {
    const { key, content } = signed.entry;
    return content.kind !== "revoke" && content.kind !== "deletePrefix" && this.isDeletedSince(key, ageOf(signed));
  }

  isDeletedSince(key: string, age: EntryAge): boolean {
    if (this.hasDeletionSince(key, age)) return true;
    const former = this.formerDeletions.newest(key);
    return former !== undefined && compareAge(ageOf(former), age) > 0;
  }

  /** Like `isDeletedSince`, but counts only deletions that are entries of the set, and so reach every peer. */
  hasDeletionSince(key: string, age: EntryAge): boolean {
    const ofPrefix = this.#deletions.newest(key);
    if (ofPrefix !== undefined && compareAge(ofPrefix, age) > 0) return true;
    return [...this.headsIn(keyRange(key))].some(
      ({ head }) => compareAge(head, age) > 0 && this.read(head).entry.content.kind === "delete",
    );
  }

  /**
   * Adds a valid entry, unless its author has written something newer, or a deletion or a snapshot replaces it. Call it
   * within a transaction.
   * @param hasContent for an entry with a large value, whether that value is in the blob store already
   * @returns whether the set has changed, and so has one new position
   */
  add(signed: SignedEntry, hasContent = true): boolean {
    const { entry, hash, bytes } = signed;
    if (this.isSuperseded(signed) || this.isDeleted(signed)) return this.#addFormer(signed);
    if (this.snapshots.replaces(signed)) return false;
    const id = entryId(entry);
    const head: EntryHead = { hash, timeUs: entry.timeUs, position: this.#lastPosition + 1 };
    const current = this.headOf(id);
    if (current !== undefined) this.#replace(id, current);
    this.#lastPosition = head.position;
    this.#heads.put(id, headBytes(head));
    this.#entries.put(numberBytes(head.position), bytes);
    this.#authors.put(joinBytes([keyBytes(entry.author), id]));
    if (entry.content.kind === "blob") {
      this.blobs.add(id, entry.content.hash);
      this.blobs.setMissing(head.position, !hasContent);
    }
    this.fingerprints.add(id, hash);
    if (entry.content.kind === "delete") this.#applyKeyDeletion(entry, head);
    if (entry.content.kind === "deletePrefix") this.#applyPrefixDeletion(id, entry, head);
    if (entry.content.kind === "revoke") this.#applyRevocation(id, entry, entry.content.keepUntilUs);
    if (this.snapshots.isCompletedBy(entry)) this.#applySnapshots(entry.key);
    return true;
  }

  /**
   * Removes the updates that a snapshot replaces from the Yjs document to which `key` belongs. Only
   * `migrations/obsolete-entries.ts` needs this. Call it within a transaction.
   */
  removeReplaced(key: string): void {
    const [newest] = this.snapshots.beside(key);
    const head = newest && this.headOf(newest.id);
    if (head === undefined) return;
    this.#renumber(head);
    this.#applySnapshots(key);
  }

  /**
   * Removes the entries of this key that are deleted but still stored. Call it within a transaction.
   * @returns whether the set has changed, and so has one new position
   */
  removeDeleted(key: string): boolean {
    const deleted = [...this.headsIn(keyRange(key))].filter(({ head }) => this.isDeletedSince(key, head));
    for (const found of deleted) this.#erase(found);
    const deciding = deleted.length === 0 ? undefined : this.deciding(key);
    if (deciding !== undefined) this.#renumber(deciding);
    return deciding !== undefined;
  }

  /**
   * Removes an entry, and the deletion that it has replaced. The same transaction must add another one, so that
   * positions only grow.
   */
  withdraw(entry: Entry, head: EntryHead): void {
    this.#remove(entryId(entry), head, entry.author);
    this.formerDeletions.delete(entryId(entry));
    this.removals.noteLoss();
  }

  *largeValues(): Generator<LargeValue> {
    for (const id of this.blobs.ids()) yield* this.#largeValueAt(this.headOf(id)?.position ?? 0);
  }

  /** Yields the large values that are the current value of their key, and whose content this replica lacks. */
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

  /** Returns the entry at this position, or `undefined` if it was replaced or removed. */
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

  /** Returns the time that a new entry must exceed to decide the value of this key. */
  newestTimeOf(key: string): number {
    return Math.max(this.deciding(key)?.timeUs ?? 0, this.formerDeletions.newest(key)?.entry.timeUs ?? 0);
  }

  /** Returns the time of the newest entry whose key starts with the prefix, or of a deletion that covers the prefix. */
  newestTimeBelow(prefix: string): number {
    let newestUs = this.deletionTimeUs(prefix);
    for (const { head } of this.headsIn(prefixRange(prefix))) newestUs = Math.max(newestUs, head.timeUs);
    return newestUs;
  }

  /** Returns the time of the newest prefix deletion that covers all keys with this prefix, or 0 if there is none. */
  deletionTimeUs(prefix: string): number {
    return this.#deletions.newest(prefix)?.timeUs ?? 0;
  }

  #largeValueAt(position: number): readonly LargeValue[] {
    const entry = this.readAt(position)?.entry;
    if (entry?.content.kind !== "blob") return [];
    const { hash, byteLength } = entry.content;
    return [{ key: entry.key, hash, byteLength, position, isHidden: this.deciding(entry.key)?.position !== position }];
  }

  #isCoveredByAuthor(signed: SignedEntry): boolean {
    const { key, author, content } = signed.entry;
    const deletion = content.kind === "revoke" ? undefined : this.#deletions.newest(key, author);
    return deletion !== undefined && compareAge(deletion, ageOf(signed)) > 0;
  }

  /** Handles an entry that a newer one replaces. The deletion of a key still removes what is older than itself (DE9). */
  #addFormer(signed: SignedEntry): boolean {
    if (signed.entry.content.kind !== "delete" || this.#isCoveredByAuthor(signed)) return false;
    const current = this.headOf(entryId(signed.entry));
    if (current !== undefined && compareAge(current, ageOf(signed)) === 0) return false;
    this.formerDeletions.add(signed);
    return this.removeDeleted(signed.entry.key);
  }

  #applyKeyDeletion(deletion: Entry, head: EntryHead): void {
    let newestUs = 0;
    for (const older of this.headsIn(keyRange(deletion.key))) {
      if (compareAge(older.head, head) >= 0) continue;
      newestUs = Math.max(newestUs, older.head.timeUs);
      this.#erase(older);
    }
    this.#keeper?.noteErased(deletion, newestUs);
  }

  #applyPrefixDeletion(id: Uint8Array, deletion: Entry, head: EntryHead): void {
    this.#deletions.add(id, head);
    this.#rules.put(id);
    this.formerDeletions.deleteCovered(deletion, head);
    let newestUs = 0;
    for (const older of this.headsIn(prefixRange(deletion.key))) {
      if (compareAge(older.head, head) >= 0) continue;
      if (authorOfId(older.id) === deletion.author) this.#remove(older.id, older.head, deletion.author);
      // The prefix deletions of other authors stay, because they are needed again if this author is revoked.
      else if (isValueId(older.id)) {
        newestUs = Math.max(newestUs, older.head.timeUs);
        this.#erase(older);
      }
    }
    this.#keeper?.noteErased(deletion, newestUs);
  }

  #applyRevocation(id: Uint8Array, revocation: Entry, keepUntilUs: number): void {
    const author = revocation.key;
    this.#revocations.set(author, keepUntilUs);
    this.removals.noteLoss();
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
    this.snapshots.forget();
    for (const { id, head } of this.headsIn(prefixRange(prefix))) {
      const isReplaced = placeOf(keyOfId(id))?.prefix === prefix && this.snapshots.replaces(this.read(head));
      if (!isReplaced) continue;
      this.#removeRows(id, head, authorOfId(id));
      this.removals.add(id, head.hash);
      this.#store.eraseDeleted?.();
    }
    this.snapshots.forget();
  }

  /**
   * Gives a stored entry the next position. A change that only removes entries needs this, because the last position
   * must not fall, and because flushes and subscribers notice a change by its position.
   */
  #renumber(former: EntryHead): void {
    const { entry, bytes } = this.read(former);
    const id = entryId(entry);
    const head = { ...former, position: (this.#lastPosition += 1) };
    this.#heads.put(id, headBytes(head));
    this.#entries.delete(numberBytes(former.position));
    this.#entries.put(numberBytes(head.position), bytes);
    this.blobs.setMissing(head.position, this.blobs.isMissing(former.position));
    this.blobs.setMissing(former.position, false);
    if (entry.content.kind !== "deletePrefix") return;
    this.#deletions.add(id, head);
    // The row is written again, so that other tabs read the new position.
    this.#rules.put(id);
  }

  /** Removes an entry that a deletion covers. */
  #erase({ id, head }: FoundHead): void {
    this.#replace(id, head);
    this.removals.add(id, head.hash);
  }

  /** Removes an entry in favour of a newer one, and remembers it if it is the deletion of a key. */
  #replace(id: Uint8Array, head: EntryHead): void {
    const signed = this.read(head);
    if (signed.entry.content.kind === "delete") this.formerDeletions.add(signed);
    this.#remove(id, head, signed.entry.author);
  }

  #remove(id: Uint8Array, head: EntryHead, author: KeyId): void {
    this.#removeRows(id, head, author);
    if (isSnapshotId(id)) this.#noteLostSnapshot();
  }

  #noteLostSnapshot(): void {
    this.snapshots.forget();
    this.removals.noteLoss();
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
    // This asks the store for one row, where `Table.rows` would read a whole page, so that opening does not depend on
    // the earlier entries.
    const [newest] = this.#store.range({
      from: textToBytes("c"),
      before: textToBytes("d"),
      isDescending: true,
      limit: 1,
    });
    // The newest stored entry has the last position, because no change removes it without adding a newer one.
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
