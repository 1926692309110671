/**
 * Sends and receives the small changes of one document by gossip. A message is forwarded only if it is new and its
 * signatures are valid (DY5 of SPEC.md).
 */
import { DecodeError } from "@aspenjs/codec";
import type { PeerId } from "@aspenjs/ports";
import { AspenError, type Clock, type Logger } from "@aspenjs/runtime";
import { acceptWithinRoom } from "../document/room.ts";
import { isInScope } from "../document/scope.ts";
import type { SharedDocument } from "../document/shared-document.ts";
import { entryProblem } from "../entries/entry-check.ts";
import { decodeEntry, type SignedEntry } from "../entries/entry.ts";
import { limits } from "../limits.ts";
import type { EntryGossip, GossipVerdict } from "../ports/entry-gossip.ts";
import { decodeMessage, encodeMessage } from "../reconciliation/message.ts";

export interface GossipedChangesDeps {
  readonly gossip: EntryGossip;
  readonly document: SharedDocument;
  readonly clock: Clock;
  readonly logger: Logger;
}

const NO_PEERS: ReadonlySet<PeerId> = new Set();

export class GossipedChanges {
  readonly #deps: GossipedChangesDeps;
  readonly #leave: () => void;
  /** The position up to which entries need no publishing: they were sent, came by gossip, or were too large for it. */
  #position: number;
  /** The positions after `#position` whose entries came by gossip, and so are not published again. */
  readonly #received = new Set<number>();
  #periodEndMs = 0;
  #receivedInPeriod = 0;

  constructor(deps: GossipedChangesDeps) {
    this.#deps = deps;
    const { gossip, document } = deps;
    this.#position = document.replica.set.lastPosition;
    this.#leave = gossip.join(document.id, (message, from = "") => this.#receive(message, from));
  }

  /** Publishes the new entries, and returns the peers that the gossip reaches, which need no separate comparison. */
  publish(): ReadonlySet<PeerId> {
    try {
      return this.#publish();
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      this.#warn(error);
      return NO_PEERS;
    }
  }

  close(): void {
    this.#leave();
  }

  #publish(): ReadonlySet<PeerId> {
    const { gossip, document } = this.#deps;
    const { set, durablePosition } = document.replica;
    const entries: Uint8Array[] = [];
    let byteLength = 0;
    for (const { position, signed } of set.entriesAfter(this.#position)) {
      if (position > durablePosition || byteLength > limits.gossipBytesMax) break;
      if (this.#received.has(position)) continue;
      entries.push(signed.bytes);
      byteLength += signed.bytes.byteLength;
    }
    this.#position = durablePosition;
    for (const position of this.#received) if (position <= durablePosition) this.#received.delete(position);
    const peers = gossip.peersOf(document.id);
    // Changes that are too large for gossip, or have no subscribers, are left to the reconciliation.
    if (peers.length === 0 || byteLength > limits.gossipBytesMax) return NO_PEERS;
    if (entries.length > 0) gossip.publish(document.id, encodeMessage({ entries, parts: [] }));
    return new Set(peers);
  }

  #receive(message: Uint8Array, from: PeerId): GossipVerdict {
    if (message.byteLength > limits.gossipMessageBytesMax) return "invalid";
    if (!this.#mayReceive()) return "known";
    try {
      const entries = decodeMessage(message).entries.map(decodeEntry);
      const { replica } = this.#deps.document;
      if (!replica.isShared) return this.#accept(entries, from);
      // The verdict is needed at once and cannot wait for the tabs' lock, so the message is stored but not forwarded.
      replica.commit(() => this.#accept(entries, from)).catch((error: unknown) => this.#warn(error));
      return "known";
    } catch (error) {
      if (error instanceof DecodeError) return "invalid";
      // A lack of room is not logged here, because the next reconciliation reports it.
      if (!AspenError.isCode(error, "resource_exhausted")) this.#warn(error);
      return "known";
    }
  }

  #accept(entries: readonly SignedEntry[], from: PeerId): GossipVerdict {
    const { replica, room } = this.#deps.document;
    const { set, checker, prefixes, membership } = replica;
    const isForged = ({ entry }: SignedEntry): boolean =>
      entryProblem(checker, membership.document, entry) === "forged";
    const covered = entries.filter(({ entry }) => isInScope(prefixes, entry)).map(({ bytes }) => bytes);
    // This replica does not store keys outside its prefixes, but forwards them because other peers may.
    const others = entries.filter(({ entry }) => !isInScope(prefixes, entry));
    const { lastPosition } = set;
    const forgedCount = replica.incoming.refusals.forged ?? 0;
    acceptWithinRoom(replica, covered, (byteLength) => room?.admitEntries(byteLength, from));
    for (let position = lastPosition + 1; position <= set.lastPosition; position += 1) this.#received.add(position);
    void this.#flush();
    if ((replica.incoming.refusals.forged ?? 0) > forgedCount || others.some(isForged)) return "invalid";
    return set.lastPosition > lastPosition || others.length > 0 ? "news" : "known";
  }

  async #flush(): Promise<void> {
    try {
      await this.#deps.document.replica.flush();
    } catch (error) {
      this.#warn(error);
    }
  }

  #warn(error: unknown): void {
    const { document, logger } = this.#deps;
    logger.log("warn", "a document cannot be used", { document: document.id, error });
  }

  /** Applies the rate limit to one incoming message. The reconciliation later finds the entries of dropped messages. */
  #mayReceive(): boolean {
    const nowMs = this.#deps.clock.nowMs();
    if (nowMs >= this.#periodEndMs) {
      this.#periodEndMs = nowMs + limits.gossipPeriodMs;
      this.#receivedInPeriod = 0;
    }
    this.#receivedInPeriod += 1;
    return this.#receivedInPeriod <= limits.gossipMessagesMax;
  }
}
