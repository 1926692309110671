import { refusalOfOptions } from "@aspenjs/kv/internal";
import type { PeerAddress } from "@aspenjs/ports";
import { SigningKey } from "@aspenjs/protocol";
import { AspenError } from "@aspenjs/runtime";
import { unlessAborted } from "@aspenjs/runtime/internal";
import { text } from "@aspenjs/store-kit";
import { publicClass, sync, passThrough } from "@aspenjs/store-kit/internal";
import { US_PER_MS, type EntryRefusal } from "../entries/entry-check.ts";
import { ALL_IDS } from "../entries/entry-id.ts";
import { copyEntry, signEntry, type Entry, type EntryContent, type SignedEntry } from "../entries/entry.ts";
import { assertGrantPrefix, issueGrant, type Grant, type GrantAccess } from "../grants/grant.ts";
import { assertKeyId, keyText, type KeyId } from "../keys/key-id.ts";
import { limits } from "../limits.ts";
import type { DocumentRoom } from "../ports/document-room.ts";
import type { SortedStore } from "../ports/sorted-store.ts";
import { sharingOf } from "../ports/store-sharing.ts";
import type { ValueStore } from "../ports/value-store.ts";
import { decodeDocumentTicket, encodeDocumentTicket } from "../tickets/document-ticket.ts";
import {
  assertOptionNames,
  assertOptions,
  assertText,
  assertTicketOptions,
  assertTime,
  assertWrites,
  isLarge,
} from "./arguments.ts";
import { A_STORE, DOCUMENT_OPTIONS, ownOptions } from "./document-options.ts";
import { datedCount, expiryText, waitingHereText } from "./held-back.ts";
import { encodeMembership } from "./membership.ts";
import { PendingWrites } from "./pending-writes.ts";
import { preloadValue } from "./preloading.ts";
import { listEntries, listValues, readValue, type EntryQuery, type ValueQuery } from "./queries.ts";
import { Replica, type ReplicaOptions } from "./replica.ts";
import { deletesValue } from "./room.ts";
import { UnsavedEdits } from "./unsaved-edits.ts";
import { WriteOrder } from "./write-order.ts";

/** Which document to open, where its large values go, and how much it may store. */
export interface DocumentOptions extends ReplicaOptions {
  /** The store for values of more than 4 KiB. */
  readonly values?: ValueStore;
  /** Limits what the replica stores. Default: no limit. */
  readonly room?: DocumentRoom | undefined;
}

/** What a ticket allows, for which keys, and until when. */
export interface GrantTerms {
  /** `write` includes reading. */
  readonly access: GrantAccess;
  /** The grant covers the keys that start with this prefix. Default: all keys. */
  readonly prefix?: string;
  /** When the grant expires, in milliseconds since 1970. Default: never. */
  readonly expiresAtMs?: number;
}

/** What the bearer of a new ticket may do, and where it finds the document. */
export interface TicketOptions {
  /** What the ticket allows. Default: writing all keys. */
  readonly grants?: readonly GrantTerms[];
  /** Peers that have the document. */
  readonly peers?: readonly PeerAddress[];
}

/** Where to start following the changes of a document, and how to stop. */
export interface ChangesOptions {
  /** The last position that was seen. Default: from the start. */
  readonly after?: number;
  readonly signal?: AbortSignal;
}

/** One of the changes that `write` makes together. */
export type DocumentWrite =
  | { readonly kind: "put"; readonly key: string; readonly value: string | Uint8Array }
  /** A value of more than 4 KiB that is in the blob store already. */
  | { readonly kind: "blob"; readonly key: string; readonly hash: string; readonly byteLength: number }
  | { readonly kind: "delete"; readonly key: string }
  /** The empty prefix deletes all keys, and needs `all`. */
  | { readonly kind: "deletePrefix"; readonly key: string; readonly all?: boolean };

/** An entry that this replica has stored, with the position from which `changes` can resume after it. */
export interface DocumentChange {
  /** The arrival number of the entry in this replica. It has no meaning in other replicas. */
  readonly position: number;
  readonly entry: Entry;
}

/** The approximate size of what an entry holds besides its key and value: the author, the grant and the signatures. */
export const ENTRY_OVERHEAD_BYTES = 256;

type BlobContent = Extract<EntryContent, { readonly kind: "blob" }>;

/** A replica of a document. It can be changed at any time, and equals the other replicas after synchronizing. */
export class SharedDocument {
  static {
    publicClass(
      {
        get: sync(1),
        list: sync(1),
        entries: sync(1),
        changes: sync(1),
        createTicket: sync(1),
        put: passThrough(2),
        delete: passThrough(1),
        deletePrefix: passThrough(2),
        write: passThrough(1),
        read: passThrough(1),
        readText: passThrough(1),
        waitForContent: passThrough(2),
        revoke: passThrough(2),
        revokeTicket: passThrough(1),
        copyTo: passThrough(1),
      },
      this.prototype as Omit<SharedDocument, "writeAt" | "find">,
    );
  }

  /** The internal state, which synchronization with other replicas works on. @internal */
  readonly replica: Replica;
  /** @internal */
  readonly room: DocumentRoom | undefined;
  /** @internal */
  readonly values: ValueStore | undefined;
  /** @internal */
  readonly random: DocumentOptions["random"];
  /** @internal */
  readonly pending = new PendingWrites();
  /** @internal */
  readonly unsaved = new UnsavedEdits();
  /** What each Yjs provider still has to store before the replica closes. None of these rejects. @internal */
  readonly beforeClose = new Set<() => Promise<void>>();
  readonly #store: SortedStore & { readonly usedBytes?: number };
  readonly #order = new WriteOrder();

  constructor(store: SortedStore, given: DocumentOptions = {}) {
    A_STORE(store, "store");
    DOCUMENT_OPTIONS(given, "options");
    const { values, room, ...options } = given;
    this.replica = new Replica(store, ownOptions(options));
    this.room = room;
    this.#store = store;
    this.values = values;
    this.random = options.random;
  }

  /** The id of the document, which is the same in all its replicas. */
  get id(): KeyId {
    return this.replica.membership.document;
  }

  /** The id of the author that signs the writes of this replica. */
  get author(): KeyId {
    return this.replica.membership.author.id;
  }

  /** Peers that have the document, as the ticket of this replica names them. */
  get peers(): readonly PeerAddress[] {
    return this.replica.peers.map(({ peerId, addresses }) => ({ peerId, addresses: [...addresses] }));
  }

  /**
   * The private keys and grants of this replica, which must stay secret. A replica that is opened with them as `keys`
   * has the same author and rights.
   */
  get keys(): Uint8Array {
    return encodeMembership(this.replica.membership);
  }

  /** Sets the value of a key. Resolves when the value is durable. */
  async put(key: string, value: string | Uint8Array): Promise<void> {
    await this.write([{ kind: "put", key, value }]);
  }

  async delete(key: string): Promise<void> {
    await this.write([{ kind: "delete", key }]);
  }

  /** Deletes all keys that start with the prefix, as far as this replica has them. The empty prefix needs `all`. */
  async deletePrefix(prefix: string, options: { readonly all?: boolean } = {}): Promise<void> {
    assertOptions(options, { all: "boolean" }, 'document.deletePrefix("", { all: true })');
    await this.write([{ kind: "deletePrefix", key: prefix, all: options.all === true }]);
  }

  /**
   * Makes all changes or none, and resolves when they are durable. One call with many changes is cheaper than many
   * calls. Writes to the same key take effect in the order of their calls.
   */
  async write(changes: readonly DocumentWrite[]): Promise<void> {
    assertWrites(changes);
    // The changes are copied, because the caller may modify its array while the write is under way.
    const own = changes.map((change) => ({ ...change }));
    // This write takes its place in the order before `pending.add` notifies views, whose listeners may write too.
    const writing = this.writeAt(undefined, own);
    this.pending.add(own, writing);
    try {
      await writing;
    } finally {
      this.pending.remove(own);
    }
  }

  /** Writes entries with the time `timeUs`, or by default with a time later than what they replace. @internal */
  async writeAt(timeUs: number | undefined, changes: readonly DocumentWrite[]): Promise<void> {
    const hasLarge = changes.some(isLarge);
    const place = this.#order.enter(changes, hasLarge || this.room !== undefined);
    const write = async (): Promise<void> => {
      const written = await Promise.all(
        changes.map(async (change) => ({ key: change.key, content: await this.#contentOf(change) })),
      );
      if (place !== undefined) await place.earlier;
      const writing = this.replica.write(() => written.map(({ key, content }) => this.#sign(key, content, timeUs)));
      place?.leave();
      await writing;
    };
    try {
      if (this.room !== undefined) await this.#admit(this.room, changes);
      await (hasLarge && this.values?.protect !== undefined ? this.values.protect(write) : write());
    } finally {
      place?.leave();
    }
  }

  /**
   * Returns the newest entry for the key, or `undefined` if the key has no value.
   * @throws AspenError `forbidden` if the ticket does not cover the key, so that the replica cannot know its value
   */
  get(key: string): Entry | undefined {
    assertText("the key", key, 'document.get("title")');
    const entry = this.find(key);
    if (entry !== undefined || this.replica.prefixes.some((prefix) => key.startsWith(prefix))) return entry;
    throw new AspenError("forbidden", `the ticket of this copy does not allow reading the key ${JSON.stringify(key)}`);
  }

  /** Like `get`, but a key outside the ticket has no value. @internal */
  find(key: string): Entry | undefined {
    this.replica.assertUsable();
    return readValue(this.replica.set, key);
  }

  /** @throws AspenError `not_found` if the content of a large value has not been fetched yet */
  async read(key: string): Promise<Uint8Array | undefined> {
    assertText("the key", key, 'await document.readText("title")');
    const sharing = sharingOf(this.#store);
    if (sharing !== undefined) await preloadValue(sharing, this.replica.set, key);
    const content = this.get(key)?.content;
    if (content?.kind === "put") return content.value;
    return content?.kind === "blob" ? await this.#readBlob(key, content) : undefined;
  }

  /** @throws AspenError `unsupported` if the value is not UTF-8 text */
  async readText(key: string): Promise<string | undefined> {
    const value = await this.read(key);
    return value === undefined ? undefined : text().decode(value);
  }

  /**
   * Resolves when this replica has the content of the key's current value. It has to wait only for a large value that
   * another replica wrote and that is not fetched yet.
   */
  async waitForContent(key: string, options: { readonly signal?: AbortSignal } = {}): Promise<void> {
    const example = 'await document.waitForContent("photo", { signal })';
    assertText("the key", key, example);
    assertOptionNames(options, ["signal"], example);
    for (;;) {
      this.get(key);
      const { news, arrivals, set } = this.replica;
      const next = Promise.race([news.next, arrivals.next]);
      const head = set.deciding(key);
      if (head === undefined || !set.blobs.isMissing(head.position)) return;
      await unlessAborted(next, options.signal);
    }
  }

  /** The number of keys whose current value is large and has not been fetched yet. */
  get missingContentCount(): number {
    return Array.from(this.replica.set.missingValues()).length;
  }

  /** Messages that say which changes this replica knows of but cannot show yet, with one sentence for each reason. */
  get heldBack(): readonly string[] {
    const { incoming, set } = this.replica;
    const waiting = datedCount(incoming.waitingTimesUs);
    const [first, ...others] = set.missingValues();
    const more = others.length === 0 ? "" : ` and of ${others.length} more`;
    return [
      ...(waiting.count > 0 ? [waitingHereText(waiting)] : []),
      ...(first === undefined ? [] : [`this copy lacks the content of the key ${JSON.stringify(first.key)}${more}`]),
    ];
  }

  /** The current values in the order of their keys: all of them, or one page if the query has a `limit`. */
  list(query: ValueQuery = {}): readonly Entry[] {
    this.replica.assertUsable();
    return listValues(this.replica.set, query);
  }

  /** Lists the last entry of each author for each key, including deletions and overwritten values. */
  entries(query: EntryQuery = {}): readonly Entry[] {
    this.replica.assertUsable();
    return listEntries(this.replica.set, query);
  }

  /**
   * Yields the stored entries in the order of their arrival, and then waits for new ones. Entries that were replaced in
   * the meantime are left out. Ends when the document is closed.
   */
  async *changes(options: ChangesOptions = {}): AsyncGenerator<DocumentChange, void> {
    assertOptionNames(options, ["after", "signal"], "document.changes({ after: position, signal })");
    const { after = 0, signal } = options;
    if (!Number.isSafeInteger(after) || after < 0) {
      throw new AspenError("invalid_request", "`after` is the position of a change, or 0");
    }
    const { news, set } = this.replica;
    for (let position = after; !news.isOver;) {
      const { next } = news;
      // Another tab can delete the replica. This throws then, instead of waiting for ever.
      if (this.replica.isShared) this.replica.assertUsable();
      // Nothing is read while changes are uncommitted, because a rollback would restore entries that were skipped.
      for (const change of this.replica.isTentative ? [] : set.entriesAfter(position)) {
        if (change.position > this.replica.durablePosition) break;
        position = change.position;
        if (set.isDeleted(change.signed)) continue;
        yield { position, entry: copyEntry(change.signed.entry) };
        if (news.isOver) return;
        if (this.replica.isTentative) break;
      }
      await unlessAborted(next, signal);
    }
  }

  /** Returns a ticket for a new author with these grants. Only the replica that created the document can do this. */
  createTicket(options: TicketOptions = {}): string {
    assertTicketOptions(options);
    const { grants = [{ access: "write" }], peers = [] } = options;
    const owner = this.#owner("issue tickets");
    if (grants.length > limits.grantsMax || peers.length > limits.ticketPeersMax) {
      const message = `a ticket has at most ${limits.grantsMax} grants and ${limits.ticketPeersMax} peers`;
      throw new AspenError("invalid_request", message);
    }
    const author = SigningKey.generate(this.random);
    const issued = grants.map(({ access, prefix = "", expiresAtMs }): Grant => {
      assertGrantPrefix(prefix);
      assertTime("expiresAtMs", expiresAtMs);
      return issueGrant(owner, { access, author: author.id, prefix, expiresAtMs });
    });
    return encodeDocumentTicket({ document: this.id, author, grants: issued, peers });
  }

  /**
   * Ends all grants of an author, and removes that author's entries that are dated after `keepUntilMs` (default: now).
   * An author can backdate entries, so use 0 for a hostile one.
   */
  async revoke(author: KeyId, options: { readonly keepUntilMs?: number } = {}): Promise<void> {
    assertOptions(options, { keepUntilMs: "number" }, "await document.revoke(author, { keepUntilMs: 0 })");
    const { keepUntilMs } = options;
    assertKeyId(author);
    assertTime("keepUntilMs", keepUntilMs);
    const owner = this.#owner("revoke authors");
    await this.replica.write(() => {
      const timeUs = this.replica.clock.next(0);
      const content = {
        kind: "revoke",
        keepUntilUs: keepUntilMs === undefined ? timeUs : keepUntilMs * US_PER_MS,
      } as const;
      return [signEntry(owner, this.id, { author: owner.id, key: author, timeUs, content, grant: undefined })];
    });
  }

  /**
   * Revokes the author of one ticket. The entries that this author has written up to now stay.
   * @param ticket the text of the ticket, or the id of its author
   */
  async revokeTicket(ticket: string): Promise<void> {
    assertText("the ticket", ticket, "await document.revokeTicket(ticket)");
    this.#owner("revoke tickets");
    const given = /^[0-9a-f]{64}$/.test(ticket) ? undefined : decodeDocumentTicket(ticket);
    if (given !== undefined && given.document !== this.id) {
      throw new AspenError("invalid_request", "this ticket is for another document");
    }
    const author = given?.author.id ?? ticket;
    if (author === this.author || author === this.id) {
      throw new AspenError("invalid_request", "this is the id of the document or of its creator, not that of a ticket");
    }
    // A second revocation would move the cutoff forward, and admit what the author has written since the first.
    if (!this.replica.set.isRevoked(author)) await this.revoke(author);
  }

  /** How many entries from peers were refused since this replica was opened, for each reason. */
  get refusals(): Readonly<Partial<Record<EntryRefusal, number>>> {
    return { ...this.replica.incoming.refusals };
  }

  /**
   * Yields the hashes of the document's large values. Pass it as `references` of the blob store, so that garbage
   * collection keeps them.
   */
  *references(): Generator<{ readonly hash: string; readonly format: "raw" }, void> {
    this.replica.assertUsable();
    for (const hash of this.replica.set.blobs.hashes()) yield { hash, format: "raw" };
  }

  /** A hash of all entries. Two replicas have the same fingerprint if they have the same entries. */
  get fingerprint(): string {
    return keyText(this.replica.set.fingerprints.summary(ALL_IDS).fingerprint);
  }

  /** The number of entries of all authors: values, deletions and revocations. */
  get entryCount(): number {
    return this.replica.set.fingerprints.summary(ALL_IDS).count;
  }

  /** Disk space that holds entries. `undefined` if the store does not report it. */
  get usedBytes(): number | undefined {
    return this.#store.usedBytes;
  }

  /** Whether this replica can issue tickets and revoke authors. */
  get isOwner(): boolean {
    return this.replica.membership.owner !== undefined;
  }

  /**
   * Writes a copy of the file, as of one moment, while the document is in use. `keys` and all entries are in it.
   * @throws AspenError `unsupported` without a file
   */
  async copyTo(path: string): Promise<void> {
    assertText("the path", path, 'await document.copyTo("copy.sqlite")');
    await this.replica.copyTo(path);
  }

  async close(): Promise<void> {
    const refusal = refusalOfOptions("close", arguments);
    if (refusal !== undefined) return refusal;
    for (const finish of this.beforeClose) await finish();
    await this.replica.close();
  }

  async #admit(room: DocumentRoom, changes: readonly DocumentWrite[]): Promise<void> {
    this.replica.assertUsable();
    const adding = changes.filter(({ kind, key }) => !deletesValue(this.replica, kind, key));
    let byteLength = 0;
    for (const change of adding) {
      byteLength += ENTRY_OVERHEAD_BYTES + change.key.length + (change.kind === "put" ? change.value.length : 0);
    }
    const isDeletion = adding.every(({ kind }) => kind === "delete" || kind === "deletePrefix");
    if (adding.length > 0) await room.admitWrite(byteLength, isDeletion);
  }

  async #contentOf(change: DocumentWrite): Promise<EntryContent> {
    if (change.kind === "blob") this.#valueStore(); // throws if the document has no store for large values
    if (change.kind === "blob") return { kind: "blob", hash: change.hash, byteLength: change.byteLength };
    if (change.kind !== "put") return { kind: change.kind };
    const value = typeof change.value === "string" ? new TextEncoder().encode(change.value) : change.value;
    if (value.byteLength <= limits.inlineBytesMax) return { kind: "put", value };
    const { hash } = await this.#valueStore().add(value);
    return { kind: "blob", hash, byteLength: value.byteLength };
  }

  async #readBlob(key: string, { hash, byteLength }: BlobContent): Promise<Uint8Array> {
    const { replica } = this;
    const position = replica.set.deciding(key)?.position ?? 0;
    let value: Uint8Array;
    try {
      value = await this.#valueStore().read(hash);
    } catch (error) {
      // Marking the content as missing makes the replica fetch it from its peers again.
      if (AspenError.isCode(error, "not_found")) replica.setMissing(position, hash, true);
      throw error;
    }
    if (value.byteLength === byteLength) return value;
    throw new AspenError("corrupt", `the value has ${value.byteLength} bytes, and its author named ${byteLength}`);
  }

  #valueStore(): ValueStore {
    if (this.values !== undefined) return this.values;
    const message = `values of more than ${limits.inlineBytesMax} bytes need a store: pass it as \`values\``;
    throw new AspenError("value_too_large", message, { details: { max: limits.inlineBytesMax } });
  }

  #sign(key: string, content: EntryContent, givenUs: number | undefined): SignedEntry {
    const { membership, clock, set } = this.replica;
    const { author, grants } = membership;
    const replacedUs = content.kind === "deletePrefix" ? set.newestTimeBelow(key) : set.newestTimeOf(key);
    const timeUs = givenUs ?? clock.next(replacedUs);
    if (set.isRevoked(author.id)) throw new AspenError("forbidden", "the ticket of this copy was revoked");
    const covering = grants.filter(({ access, prefix }) => access === "write" && key.startsWith(prefix));
    const grant = covering.find(({ expiresAtMs = Number.POSITIVE_INFINITY }) => timeUs <= expiresAtMs * US_PER_MS);
    if (grant === undefined) {
      const expiry = expiryText(covering, timeUs / US_PER_MS);
      throw new AspenError("forbidden", expiry ?? "the ticket of this copy does not allow writing this key");
    }
    return signEntry(author, this.id, { author: author.id, key, timeUs, content, grant });
  }

  #owner(action: string): SigningKey {
    const { owner } = this.replica.membership;
    if (owner !== undefined) return owner;
    throw new AspenError("forbidden", `only the copy that created the document can ${action}`);
  }
}
