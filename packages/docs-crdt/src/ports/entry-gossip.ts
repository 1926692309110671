import type { PeerId } from "@aspenjs/api";
import type { KeyId } from "../keys/key-id.ts";

/** Messages that are `known` or `invalid` are not passed on. `invalid` ones come from no honest peer. */
export type GossipVerdict = "news" | "known" | "invalid";

/** Takes a message. `from` is the peer that has passed it on, if that is known. */
export type GossipListener = (message: Uint8Array, from?: PeerId) => GossipVerdict;

/**
 * Carries small changes to many peers at once. Messages may be lost, repeated and out of order. `DocumentGossip` of
 * `./gossipsub` is one.
 */
export interface EntryGossip {
  /** @returns ends it */
  join(document: KeyId, onMessage: GossipListener): () => void;
  publish(document: KeyId, message: Uint8Array): void;
  /** The connected peers that take part. They pass messages on to others. */
  peersOf(document: KeyId): readonly PeerId[];
}
