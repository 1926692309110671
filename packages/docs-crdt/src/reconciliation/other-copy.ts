import { tryDecode } from "@aspenjs/codec/internal";
import type { Replica } from "../document/replica.ts";
import { acceptWithinRoom } from "../document/room.ts";
import { isInScope } from "../document/scope.ts";
import { shortName } from "../entries/entry-head.ts";
import { entryId } from "../entries/entry-id.ts";
import { decodeEntry } from "../entries/entry.ts";
import { limits } from "../limits.ts";
import type { DocumentRoom } from "../ports/document-room.ts";
import { Leftovers } from "./leftovers.ts";

interface Span {
  readonly after: number;
  until: number;
}

interface News {
  readonly news: readonly Uint8Array[];
  /** The position of the last one. */
  readonly position: number | undefined;
  readonly isAll: boolean;
}

const SPANS_MAX = 64;

/**
 * What another copy has of this one, as far as is known. When the two differ, the entries that came since they were equal
 * are sent first. That is no more than a guess, since the other copy may have lost something: they are compared again
 * afterwards.
 */
export class OtherCopy {
  /** The local copy. It is replaced when its file was closed and opened again. */
  replica: Replica;
  readonly #name: string;
  readonly #room: DocumentRoom | undefined;
  /** Everything up to here was sent, or was there when both were equal. */
  #position: number | undefined;
  /** Later entries that came from the other copy. */
  #received: Span[] = [];
  #undoCount: number;
  /** While a comparison is under way: `lastReplaced` at its latest message. */
  #seenReplaced: object | undefined;
  #leftovers: { readonly entries: Leftovers; readonly lossCount: number } | undefined;

  /** @param name the same whenever the two meet */
  constructor(replica: Replica, name: string, room?: DocumentRoom) {
    this.#room = room;
    this.replica = replica;
    this.#name = name;
    this.#position = replica.peerPositions.of(name);
    this.#undoCount = replica.undoCount;
  }

  /** The other copy is known to have everything up to here. */
  get equalPosition(): number {
    return this.replica.peerPositions.of(this.#name) ?? 0;
  }

  /** Adds entries that the other copy has sent. @returns how many were new @throws AspenError if there is no room */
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
    // The other copy would take entries that vanish during a comparison for refused ones.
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

  /** What the other copy has sent although a snapshot replaces it. */
  get leftovers(): Leftovers | undefined {
    const known = this.#leftovers;
    return known && known.lossCount === this.replica.set.snapshots.lossCount ? known.entries : undefined;
  }

  /** The next entries that the other copy probably lacks, until a message is full. */
  takeNews(prefixes: readonly string[], until: number): readonly Uint8Array[] {
    const { news, position } = this.#newsUntil(prefixes, until);
    this.#position = position;
    return news;
  }

  /** All of them, unless they are more than one message. Then it is better to ask first. */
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
      // Entries that the other copy may not have count too, so that this ends soon.
      byteLength += signed.bytes.byteLength;
      if (byteLength > limits.messageBytesTarget) return { news, position, isAll: false };
      position = next;
      const isReceived = this.#received.some((span) => next > span.after && next <= span.until);
      if (!isReceived && isInScope(prefixes, signed.entry)) news.push(signed.bytes);
    }
    return { news, position, isAll: true };
  }

  /** The entries between these positions came from the other copy. */
  noteReceived(after: number, until: number): void {
    this.#forgetUndone();
    const last = this.#received.at(-1);
    if (last?.until === after) last.until = until;
    else if (until > after) this.#received.push({ after, until });
    if (this.#received.length > SPANS_MAX) this.#received.shift();
  }

  /** Everything up to this position was compared. */
  noteEqual(position: number): void {
    this.#forgetUndone();
    this.#seenReplaced = undefined;
    let reached = position;
    for (const { after, until } of this.#received) if (after <= reached) reached = Math.max(reached, until);
    this.#received = this.#received.filter(({ until }) => until > reached);
    this.#position = Math.max(this.#position ?? 0, reached);
    this.replica.peerPositions.note(this.#name, reached);
  }

  /** The positions of undone changes go to other entries, which the other copy may lack. */
  #forgetUndone(): void {
    if (this.#undoCount === this.replica.undoCount) return;
    this.#undoCount = this.replica.undoCount;
    this.#received = [];
    this.#position = this.replica.peerPositions.of(this.#name);
  }
}
