/** A gossip that sends changes only to admitted peers, and ignores the messages of all others (DY7 of SPEC.md). */
import { hash } from "node:crypto";
import type { PeerId } from "@aspenjs/ports";
import { A_FUNCTION } from "@aspenjs/runtime/internal";
import type { GossipSub, GossipSubComponents } from "@libp2p/gossipsub";
import type { KeyId } from "../keys/key-id.ts";
import type { EntryGossip, GossipListener } from "../ports/entry-gossip.ts";
import { A_DOCUMENT_ID, A_MESSAGE, createGossipsub, DocumentGossip } from "./document-gossip.ts";

/** The private gossip has its own protocol id, so that it can run next to another gossipsub in one node. */
const PROTOCOL = "/aspen/document-gossip/1";
/**
 * The score of peers that are not admitted. Below -50, gossipsub sends a peer neither messages nor their ids. Above
 * -80, it still reads the peer's subscriptions, which is needed because a peer sends them only once and may be admitted
 * later.
 */
const OUTSIDER_SCORE = -60;

/** Topics contain the hash of a document's id instead of the id, because all peers can see them. */
function hidden(document: KeyId): string {
  A_DOCUMENT_ID(document, "document");
  return hash("sha256", document);
}

/** Gossip among some peers of a libp2p network. The others get no changes, and their messages are ignored. */
export class PrivateDocumentGossip implements EntryGossip {
  readonly #mayTakePart: (peerId: PeerId) => boolean;
  #running: DocumentGossip | undefined;

  /** @param mayTakePart whether a peer may read all documents. A change of its result takes effect within seconds. */
  constructor(mayTakePart: (peerId: PeerId) => boolean) {
    A_FUNCTION(mayTakePart, "mayTakePart");
    this.#mayTakePart = mayTakePart;
  }

  /**
   * The factory to list among libp2p's `services`. A document that is added while the node is stopped gets no gossip.
   */
  readonly service = (components: GossipSubComponents): GossipSub => {
    const appSpecificScore = (peerId: PeerId): number => (this.#mayTakePart(peerId) ? 0 : OUTSIDER_SCORE);
    const service = createGossipsub(components, { appSpecificScore, appSpecificWeight: 1, behaviourPenaltyWeight: 0 });
    return Object.assign(service, {
      protocols: [PROTOCOL],
      afterStart: () => void (this.#running = new DocumentGossip(service)),
      beforeStop: () => void (this.#running = undefined),
    });
  };

  join(document: KeyId, onMessage: GossipListener): () => void {
    A_FUNCTION(onMessage, "onMessage");
    const topic = hidden(document);
    const listener: GossipListener = (message, from = "") =>
      this.#mayTakePart(from) ? onMessage(message, from) : "known";
    return this.#running?.join(topic, listener) ?? (() => {});
  }

  publish(document: KeyId, message: Uint8Array): void {
    A_MESSAGE(message, "message");
    const topic = hidden(document);
    this.#running?.publish(topic, message);
  }

  peersOf(document: KeyId): readonly PeerId[] {
    const topic = hidden(document);
    return this.#running?.peersOf(topic).filter(this.#mayTakePart) ?? [];
  }
}
