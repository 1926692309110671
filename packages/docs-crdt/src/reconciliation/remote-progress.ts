import { tryDecode } from "@aspenjs/codec/internal";
import type { Replica } from "../document/replica.ts";
import { acceptWithinRoom } from "../document/room.ts";
import { isInScope } from "../document/scope.ts";
import { shortName } from "../entries/entry-head.ts";
import { entryId } from "../entries/entry-id.ts";
import { decodeEntry } from "../entries/entry.ts";
import { limits } from "../limits.ts";
import type { DocumentRoom } from "../ports/document-room.ts";
import { Leftovers } from "../compat/leftovers.ts";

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
  /** During a reconciliation, the value that `snapshots.lastReplaced` had at the previous message. */
  #seenReplaced: object | undefined;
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
   * @returns how many were new
   * @throws AspenError if there is no room
   */
  accept(entries: readonly Uint8Array[]): number {
    const { replica } = this;
    const accepted = acceptWithinRoom(replica, entries, (byteLength) =>
      this.#room?.admitEntries(byteLength, this.#name),
    );
    const { snapshots } = replica.set;
    for (const bytes of accepted < entries.length ? entries : []) {
      const signed = tryDecode(decodeEntry, bytes);
      if (signed === undefined || replica.incoming.isUnwanted(shortName(signed.hash))) continue;
      if (snapshots.replaces(signed)) this.#addLeftover(entryId(signed.entry), signed.hash);
    }
    // Entries that a snapshot removes during a reconciliation still count as present for this peer, which would
    // otherwise conclude that they were refused.
    if (this.#seenReplaced !== undefined && this.#seenReplaced !== snapshots.lastReplaced) {
      for (const { id, hash } of snapshots.lastReplaced) this.#addLeftover(id, hash);
    }
    this.#seenReplaced = snapshots.lastReplaced;
    return accepted;
  }

  #addLeftover(id: Uint8Array, hash: Uint8Array): void {
    this.#leftovers = { entries: this.leftovers ?? new Leftovers(), lossCount: this.replica.set.snapshots.lossCount };
    this.#leftovers.entries.add(id, hash);
  }

  /** The entries that the remote replica still has although a snapshot has replaced them here. */
  get leftovers(): Leftovers | undefined {
    const known = this.#leftovers;
    return known && known.lossCount === this.replica.set.snapshots.lossCount ? known.entries : undefined;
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
      if (!isReceived && isInScope(prefixes, signed.entry)) news.push(signed.bytes);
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
    this.#seenReplaced = undefined;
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
    this.#position = this.replica.peerPositions.of(this.#name);
  }
}
