import type { PeerId } from "@aspenjs/ports";
import type { KeyId } from "../keys/key-id.ts";

/** The verdict on a gossip message. Only `news` is forwarded to other peers, and no honest peer sends `invalid`. */
export type GossipVerdict = "news" | "known" | "invalid";

/** Handles a gossip message. `from` is the peer that forwarded it, if that is known. */
export type GossipListener = (message: Uint8Array, from?: PeerId) => GossipVerdict;

/**
 * Carries small changes to many peers at once. Messages may be lost, repeated and out of order. `DocumentGossip` of
 * `./gossipsub` implements it.
 */
export interface EntryGossip {
  /** Subscribes to the gossip about a document, and returns a function that unsubscribes. */
  join(document: KeyId, onMessage: GossipListener): () => void;
  publish(document: KeyId, message: Uint8Array): void;
  /** Returns the connected peers that subscribe to the document's gossip. They forward messages to other peers. */
  peersOf(document: KeyId): readonly PeerId[];
}
