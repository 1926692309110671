/**
 * Invariants
 * KTP1  A node proves a ticket only if it has the ticket's cluster id, and only with the secrets that it accepts.
 */
import type { NodeIdentity } from "@aspenjs/data-directory";
import type { Transport } from "@aspenjs/ports";
import { proveClaims, ticketError, type AdmissionAnswer, type AdmissionRequest } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import type { PeerDirectory } from "../network/peer-directory.ts";
import type { Keyring } from "../secrets/keyring.ts";

export interface ProveTicketDeps {
  readonly transport: Pick<Transport, "localPeerId" | "addresses">;
  readonly directory: Pick<PeerDirectory, "members">;
  readonly identity: Pick<NodeIdentity, "clusterId">;
  readonly keyring: Pick<Keyring, "refresh" | "accepted">;
}

/**
 * Proves to a client that this node has the secret that has signed its ticket. A node without a cluster does so too, so
 * that it can be initialized and examined. Expiry, revocation and the founding id are not checked, so the response tells
 * an unauthenticated peer nothing about them. The client learns them from its hello.
 * @throws AspenError `unauthorized` for a ticket with another cluster id; `unavailable` if this node has no valid secret
 */
export function proveTicket(
  { transport, directory, identity, keyring }: ProveTicketDeps,
  { claims, nonce }: Extract<AdmissionRequest, { readonly kind: "proveTicket" }>,
): AdmissionAnswer {
  if (claims.clusterId !== identity.clusterId) throw ticketError("otherCluster");
  keyring.refresh();
  if (keyring.accepted.length === 0) throw new AspenError("unavailable", "this node has no valid cluster secret");
  const known = [...transport.addresses, ...directory.members.flatMap(({ addresses }) => addresses)];
  const challenge = { nodePeerId: transport.localPeerId, nonce };
  const proofs = keyring.accepted.map(({ ticketKey }) => proveClaims(claims, known, ticketKey, challenge));
  return { kind: "proveTicket", proofs };
}
