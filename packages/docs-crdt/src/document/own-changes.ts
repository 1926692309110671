/**
 * Keeps the changes that a replica has written from being lost when its ticket is revoked or replaced.
 *
 * Each ticket has its own author, and a revocation removes that author's entries, also those that were written offline
 * and never sent. Such entries are signed again with the current ticket (DG4), and so are the parts of Yjs snapshots
 * that a revocation removes (DM10). An entry that the current ticket does not allow is set aside until a later ticket
 * does (DG5). The ids refer to SPEC.md.
 */
import { equalBytes, joinBytes } from "@aspenjs/runtime/internal";
import { US_PER_MS } from "../entries/entry-check.ts";
import type { EntryHead } from "../entries/entry-head.ts";
import { entryId, prefixRange } from "../entries/entry-id.ts";
import { signEntry, storedEntry, type Entry, type SignedEntry } from "../entries/entry.ts";
import { keyBytes, keyText, type KeyId } from "../keys/key-id.ts";
import type { SortedStore } from "../ports/sorted-store.ts";
import type { ChangedRows } from "../ports/store-sharing.ts";
import { NO_BYTES } from "../rows/byte-order.ts";
import { numberAt, numberBytes, Table } from "../rows/table.ts";
import { placeOf } from "../snapshots/spans.ts";
import type { EntrySet } from "./entry-set.ts";
import { changesText } from "./held-back.ts";
import type { Membership } from "./membership.ts";
import type { PeerPositions } from "./peer-positions.ts";
import { isInScope } from "./scope.ts";

/** The members of `Replica` that `OwnChanges` uses. */
interface ReplicaState {
  readonly membership: Membership;
  readonly prefixes: readonly string[];
  readonly set: EntrySet;
  readonly peerPositions: PeerPositions;
}

export class OwnChanges {
  /** Messages for the user that say why some changes of this replica cannot be sent to its peers. */
  heldBack: readonly string[] = [];
  readonly #replica: ReplicaState;
  /** The author ids of all tickets that this replica has used. The table stays empty until it gets a second ticket. */
  readonly #authors: Table;
  /**
   * Maps entry ids to the hashes of entries that came from peers although they bear one of this replica's authors.
   * Another holder of the ticket, perhaps a thief, wrote them, so they are never signed again.
   */
  readonly #foreign: Table | undefined;
  /**
   * The entries that are set aside until a ticket allows them, by id. Each value is one byte, which is 1 unless the
   * entry's large value is missing, followed by the encoded entry.
   */
  readonly #aside: Table;
  /**
   * For each deletion of this replica, by id, the time of the newest entry of another author that it has removed. A
   * deletion whose time is corrected must still cover that entry (DE7).
   */
  readonly #erased: Table;
  readonly #known: Set<KeyId>;
  #isDue = true;

  /**
   * @param hasEquals whether other replicas write with the same keys, so that their changes count as this replica's own
   */
  constructor(replica: ReplicaState, store: SortedStore, hasEquals: boolean) {
    this.#replica = replica;
    this.#authors = new Table(store, "o");
    this.#erased = new Table(store, "u");
    this.#aside = new Table(store, "n");
    this.#foreign = hasEquals || replica.membership.owner !== undefined ? undefined : new Table(store, "r");
    this.#known = new Set([replica.membership.author.id]);
    this.reload("all");
  }

  /** Updates the in-memory state after the store's rows were changed from outside, by another tab or by a rollback. */
  reload(changed: ChangedRows): void {
    if (this.#authors.isAmong(changed)) {
      for (const { key } of this.#authors.rows()) this.#known.add(keyText(key));
    }
    if (!this.#aside.isAmong(changed)) return;
    this.#isDue = true;
    this.#describe();
  }

  /**
   * Records that a new ticket has replaced the one of the author `former`, and sets aside the unsent entries whose keys
   * the new ticket does not cover. Call it within a transaction, like every method here that writes.
   */
  noteReplaced(former: KeyId): void {
    const { set, membership, prefixes, peerPositions } = this.#replica;
    this.#known.add(former);
    for (const author of [former, membership.author.id]) this.#authors.put(keyBytes(author));
    if (prefixes.includes("")) return;
    for (const { position, signed } of set.entriesAfter(peerPositions.highest)) {
      if (this.#known.has(signed.entry.author) && !isInScope(prefixes, signed.entry)) this.#setAside(signed, position);
    }
  }

  noteErased(deletion: Entry, newestUs: number): void {
    if (deletion.author !== this.#replica.membership.author.id) return;
    // The deletion of a prefix takes over the rows of the deletions that it replaces.
    const isPrefix = deletion.content.kind === "deletePrefix";
    const erasedUs = Math.max(newestUs, isPrefix ? this.erasedUsBelow(deletion.key) : 0);
    for (const { key } of isPrefix ? this.#erased.rows(prefixRange(deletion.key)) : []) this.#erased.delete(key);
    if (erasedUs > 0) this.#erased.put(entryId(deletion), numberBytes(erasedUs));
  }

  /** Returns the time of the newest entry of another author below the prefix that this replica has deleted, or 0. */
  erasedUsBelow(prefix: string): number {
    let newestUs = 0;
    for (const { value } of this.#erased.rows(prefixRange(prefix))) newestUs = Math.max(newestUs, numberAt(value, 0));
    return newestUs;
  }

  noteReceived({ entry, hash }: SignedEntry): void {
    if (this.#known.has(entry.author)) this.#foreign?.put(entryId(entry), hash);
  }

  /**
   * Is called before a revocation removes an entry. It sets an entry of this replica aside if the document's owner
   * cannot be assumed to have seen it. An entry that the owner may have seen was revoked on purpose.
   */
  noteRevoked(head: EntryHead, revocation: Entry): void {
    const { set, peerPositions } = this.#replica;
    if (!this.#known.has(revocation.key)) return;
    const isUnseen = head.timeUs > revocation.timeUs || head.position > peerPositions.highest;
    if (isUnseen) this.#setAside(set.read(head), head.position);
  }

  /**
   * Is called before a revocation removes a part of a Yjs snapshot. It sets the part aside to be signed again, because
   * the snapshot may be all that is left of the edits of other authors.
   */
  noteRevokedSnapshot(head: EntryHead): void {
    const { set, membership } = this.#replica;
    const { entry, bytes } = set.read(head);
    const prefix = placeOf(entry.key)?.prefix ?? "";
    // A snapshot that its author was not allowed to make must not gain the rights of this replica.
    if (!prefix.startsWith(entry.grant?.prefix ?? "") || entry.content.kind !== "put") return;
    if (!membership.grants.some((grant) => grant.access === "write" && prefix.startsWith(grant.prefix))) return;
    this.#aside.put(entryId(entry), joinBytes([Uint8Array.of(1), bytes]));
    this.#isDue = true;
  }

  /**
   * Signs the set-aside entries again, as far as the current ticket allows them, and adds them to the replica. They
   * keep their timestamps, so they replace nothing that was written since.
   */
  settle(): void {
    if (!this.#isDue) return;
    this.#isDue = false;
    const { set, membership } = this.#replica;
    const { author, document } = membership;
    const grants = set.isRevoked(author.id) ? [] : membership.grants;
    for (const { key: id, value } of this.#aside.rows()) {
      const { entry } = storedEntry(value.subarray(1));
      const grant = grants.find(({ access, prefix, expiresAtMs = Number.POSITIVE_INFINITY }) => {
        return access === "write" && entry.key.startsWith(prefix) && entry.timeUs <= expiresAtMs * US_PER_MS;
      });
      if (grant === undefined) continue;
      set.add(signEntry(author, document, { ...entry, author: author.id, grant }), value[0] === 1);
      this.#aside.delete(id);
    }
    this.#describe();
  }

  /** Copies the former authors and the set-aside entries from a damaged store during a repair. No peer has them. */
  copyFrom(store: SortedStore): void {
    for (const { key } of new Table(store, "o").rows()) this.#authors.put(key);
    for (const { key, value } of new Table(store, "n").rows()) this.#aside.put(key, value);
    this.reload("all");
  }

  *blobHashes(): Generator<string> {
    for (const { value } of this.#aside.rows()) {
      const { content } = storedEntry(value.subarray(1)).entry;
      if (content.kind === "blob") yield content.hash;
    }
  }

  #setAside({ entry, hash, bytes }: SignedEntry, position: number): void {
    const id = entryId(entry);
    if (equalBytes(this.#foreign?.get(id) ?? NO_BYTES, hash)) return;
    this.#aside.put(id, joinBytes([Uint8Array.of(this.#replica.set.blobs.isMissing(position) ? 0 : 1), bytes]));
    this.#isDue = true;
  }

  #describe(): void {
    const { length } = Array.from(this.#aside.rows());
    const remedy =
      "open it with a ticket that may write those keys, or delete the copy to give them up, " +
      "which loses all its changes that are not synchronized";
    this.heldBack =
      length === 0 ? [] : [`this copy keeps ${changesText(length)} that its ticket does not allow: ${remedy}`];
  }
}
