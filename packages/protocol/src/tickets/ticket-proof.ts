/**
 * A node that a ticket does not name proves that it belongs to the ticket's cluster, before the client sends it the
 * ticket. The client sends the _claims_, which are the ticket without its signature. A node with the cluster secret
 * computes the signature again, and uses it as the key of its proof.
 *
 * The claims and the proof disclose nothing of the signature (PT4). The proof is bound to the node's peer id and the
 * client's nonce, so it is useless to any other peer (PT5).
 */
import { encodeRow } from "@aspenjs/codec";
import type { PeerId } from "@aspenjs/ports";
import { irohRelaysOf } from "@aspenjs/ports/internal";
import { withoutToken } from "@aspenjs/runtime/internal";
import { hmacSha256, type KeyObject } from "@aspenjs/runtime/internal/crypto";
import { ticketSignature, type ClientTicket } from "./client-ticket.ts";

/** What a proof is bound to. */
export interface TicketChallenge {
  /** The id of the node that makes the proof, as the client's transport has authenticated it. */
  readonly nodePeerId: PeerId;
  readonly nonce: Uint8Array;
}

const LABEL = "aspen/ticket-proof/1";
const FOUNDING_FEATURE = "founding:";

/** Returns what a client may tell any peer of its ticket. The tokens of relays are left out, because they give access. */
export function claimsOf(ticket: ClientTicket): ClientTicket {
  return { ...ticket, addresses: ticket.addresses.map(withoutToken) };
}

/** Returns the proof that the holder of a ticket with this signature expects. */
export function ticketProof(signature: Uint8Array, { nodePeerId, nonce }: TicketChallenge): Uint8Array {
  return hmacSha256(signature, encodeRow([LABEL, nodePeerId, nonce]));
}

/**
 * Returns a node's proof for a ticket with these claims.
 * @param knownAddresses the addresses of the members, which contain the tokens that the claims lack
 */
export function proveClaims(
  claims: ClientTicket,
  knownAddresses: readonly string[],
  ticketKey: KeyObject,
  challenge: TicketChallenge,
): Uint8Array {
  const addresses = claims.addresses.map((address) => withRelayToken(knownAddresses, address));
  return ticketProof(ticketSignature({ ...claims, addresses }, ticketKey), challenge);
}

/** Adds the token of its relay to an address that lacks it, if one of the known addresses has that token. */
export function withRelayToken(known: readonly string[], address: string): string {
  const relay = irohRelaysOf(known).find((each) => address.startsWith(`${withoutToken(each)}/p2p/`));
  return relay === undefined ? address : address.replace(withoutToken(relay), relay);
}

/** Returns the entries of `exchangeFeatures` by which a node tells its clients the founding id, if it has one. */
export function foundingFeatures(foundingId: string | undefined): readonly string[] {
  return foundingId === undefined ? [] : [FOUNDING_FEATURE + foundingId];
}

export function foundingIdOfFeatures(features: readonly string[]): string | undefined {
  return features.find((feature) => feature.startsWith(FOUNDING_FEATURE))?.slice(FOUNDING_FEATURE.length);
}
