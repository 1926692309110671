import { tryDecode } from "@aspenjs/codec/internal";
import type { Replica } from "../document/replica.ts";
import type { RemovalLink } from "../document/removal-log.ts";
import { acceptWithinRoom } from "../document/room.ts";
import { isInScope } from "../document/scope.ts";
import { ageOf, shortName } from "../entries/entry-head.ts";
import { entryId } from "../entries/entry-id.ts";
import { decodeEntry, type SignedEntry } from "../entries/entry.ts";
import { limits } from "../limits.ts";
import type { DocumentRoom } from "../ports/document-room.ts";
import { Leftovers } from "./leftovers.ts";

interface Span {
  readonly after: number;
  until: number;
}

interface News {
  readonly news: readonly Uint8Array[];
  /** The position up to which entries were examined. */
  readonly position: number | undefined;
  readonly isAll: boolean;
}

const SPANS_MAX = 64;

/**
 * Tracks which local entries a remote replica is believed to have. When the two differ, the entries that were added
 * since they were last equal (the "news") are sent first. That is only a guess, since the remote replica may have lost
 * something, so the two are compared again afterwards.
 */
export class RemoteProgress {
  /** The local replica. The caller sets a new one when the file was closed and opened again. */
  replica: Replica;
  readonly #name: string;
  readonly #room: DocumentRoom | undefined;
  /** The local position up to which all entries were sent to the remote replica, or were there when both were equal. */
  #position: number | undefined;
  /** The ranges of later positions whose entries came from the remote replica, and need not be sent back. */
  #received: Span[] = [];
  #undoCount: number;
  /** During a reconciliation, where the log of removals ended at the previous message. */
  #seenRemovals: RemovalLink | undefined;
  #leftovers: { readonly entries: Leftovers; readonly lossCount: number } | undefined;

  /** @param name identifies the remote replica, and must be the same each time the two synchronize */
  constructor(replica: Replica, name: string, room?: DocumentRoom) {
    this.#room = room;
    this.replica = replica;
    this.#name = name;
    this.#position = replica.peerPositions.of(name);
    this.#undoCount = replica.undoCount;
  }

  /** The local position up to which the remote replica is known to have all entries. */
  get equalPosition(): number {
    return this.replica.peerPositions.of(this.#name) ?? 0;
  }

  /**
   * Adds entries that the remote replica has sent.
   * @returns how many were new, and the former deletions that the remote replica evidently lacks (DE9 of SPEC.md)
   * @throws AspenError if there is no room
   */
  accept(entries: readonly Uint8Array[]): { readonly accepted: number; readonly deletions: readonly Uint8Array[] } {
    this.#forgetUndone();
    const { replica } = this;
    const accepted = acceptWithinRoom(replica, entries, (byteLength) =>
      this.#room?.admitEntries(byteLength, this.#name),
    );
    // Entries that are removed during a reconciliation still count as present for this peer, which would otherwise
    // conclude that they were refused.
    const { removals } = replica.set;
    for (const { id, hash } of removals.since(this.#seenRemovals)) this.#addLeftover(id, hash, { isPassing: true });
    this.#seenRemovals = removals.end;
    const deletions = new Map<string, Uint8Array>();
    for (const bytes of accepted < entries.length ? entries : []) {
      const signed = tryDecode(decodeEntry, bytes);
      if (signed === undefined || replica.incoming.isUnwanted(shortName(signed.hash))) continue;
      const deletion = this.#noteIfRemoved(signed);
      if (deletion !== undefined) deletions.set(deletion.entry.key, deletion.bytes);
    }
    return { accepted, deletions: [...deletions.values()] };
  }

  /**
   * Remembers an entry of the remote replica as a leftover, if a snapshot or a deletion has removed it here.
   * @returns that deletion, if it is a former one, which no comparison would bring to the remote replica
   */
  #noteIfRemoved(signed: SignedEntry): SignedEntry | undefined {
    const { set } = this.replica;
    const { entry, hash } = signed;
    const isReplaced = set.snapshots.replaces(signed);
    if (!isReplaced && (set.isSuperseded(signed) || !set.isDeleted(signed))) return undefined;
    // A former deletion may be lost on its way, so the next reconciliation has to find the entry again.
    const isPassing = !isReplaced && !set.hasDeletionSince(entry.key, ageOf(signed));
    this.#addLeftover(entryId(entry), hash, { isPassing });
    return isPassing ? set.formerDeletions.newest(entry.key) : undefined;
  }

  #addLeftover(id: Uint8Array, hash: Uint8Array, options: { readonly isPassing: boolean }): void {
    this.#leftovers = { entries: this.leftovers ?? new Leftovers(), lossCount: this.replica.set.removals.lossCount };
    this.#leftovers.entries.add(id, hash, options);
  }

  /** The entries that the remote replica still has although a snapshot or a deletion has removed them here. */
  get leftovers(): Leftovers | undefined {
    const known = this.#leftovers;
    return known && known.lossCount === this.replica.set.removals.lossCount ? known.entries : undefined;
  }

  /**
   * Returns the next entries that the remote replica probably lacks, up to one full message, and marks them as sent.
   */
  takeNews(prefixes: readonly string[], until: number): readonly Uint8Array[] {
    const { news, position } = this.#newsUntil(prefixes, until);
    this.#position = position;
    return news;
  }

  /**
   * Returns all entries that the remote replica probably lacks, and marks them as sent. If they do not fit into one
   * message it returns none, because comparing fingerprints first may show that they are not needed.
   */
  takeAllNews(prefixes: readonly string[], until: number): readonly Uint8Array[] {
    const { news, position, isAll } = this.#newsUntil(prefixes, until);
    if (!isAll) return [];
    this.#position = position;
    return news;
  }

  #newsUntil(prefixes: readonly string[], until: number): News {
    this.#forgetUndone();
    const news: Uint8Array[] = [];
    let position = this.#position;
    if (position === undefined) return { news, position, isAll: true };
    let byteLength = 0;
    for (const { position: next, signed } of this.replica.set.entriesAfter(position)) {
      if (next > until) break;
      // Skipped entries count towards the size too, so that the loop never scans far.
      byteLength += signed.bytes.byteLength;
      if (byteLength > limits.messageBytesTarget) return { news, position, isAll: false };
      position = next;
      const isReceived = this.#received.some((span) => next > span.after && next <= span.until);
      if (isReceived || !isInScope(prefixes, signed.entry)) continue;
      if (!this.replica.set.isDeleted(signed)) news.push(signed.bytes);
    }
    return { news, position, isAll: true };
  }

  /** Records that the entries at the positions above `after`, up to `until`, came from the remote replica. */
  noteReceived(after: number, until: number): void {
    this.#forgetUndone();
    const last = this.#received.at(-1);
    if (last?.until === after) last.until = until;
    else if (until > after) this.#received.push({ after, until });
    if (this.#received.length > SPANS_MAX) this.#received.shift();
  }

  /** Records that the remote replica has all local entries up to this position. */
  noteEqual(position: number): void {
    this.#forgetUndone();
    this.#seenRemovals = undefined;
    this.leftovers?.forgetPassing();
    let reached = position;
    for (const { after, until } of this.#received) if (after <= reached) reached = Math.max(reached, until);
    this.#received = this.#received.filter(({ until }) => until > reached);
    this.#position = Math.max(this.#position ?? 0, reached);
    this.replica.peerPositions.note(this.#name, reached);
  }

  /**
   * Forgets what was sent and received if the store has rolled changes back. Their positions are given to other
   * entries, which the remote replica may lack.
   */
  #forgetUndone(): void {
    if (this.#undoCount === this.replica.undoCount) return;
    this.#undoCount = this.replica.undoCount;
    this.#received = [];
    this.#leftovers = undefined;
    this.#seenRemovals = undefined;
    this.#position = this.replica.peerPositions.of(this.#name);
  }
}
