/**
 * Decides which peers may see the ticket. A peer is _named_ if an address in the ticket has its id, or if the client has
 * dialed it as a member. Any other peer, such as one at an `endpoint` or a node with a new disk at an old address, must
 * first prove that it can compute the ticket's signature (the protocol's SPEC.md, section 3).
 *
 * CC6  A peer that is not named gets the ticket only after it has proven that very ticket. Until then, the client
 *      believes nothing that the peer sends, not even its errors.
 * CC7  A proof shows only that the peer has the secret or that ticket, and the peer may name any members. So after a
 *      proof for one ticket, any other ticket goes only to the peers that it names itself, or that prove it too.
 * CC8  A client that knows members continues with a proven node only if that node shares a member or the founding id
 *      with them. A cluster that was bootstrapped again with the same secret has the same cluster id, but other data.
 */
import { mustDecode } from "@aspenjs/codec/internal";
import type { NodeRecord, PeerId } from "@aspenjs/ports";
import { PROTOCOL_IDS, protocolLimits } from "@aspenjs/protocol";
import {
  claimsOf,
  decodeAdmissionAnswer,
  encodeAdmissionRequest,
  foundingIdOfFeatures,
  isOfOtherCluster,
  isUnknownRequest,
  readSignedTicket,
  ticketError,
  ticketProof,
  UPGRADE_NODES,
} from "@aspenjs/protocol/internal";
import { AspenError, type Random } from "@aspenjs/runtime";
import { equalBytes } from "@aspenjs/runtime/internal";
import { equalSecrets } from "@aspenjs/runtime/internal/crypto";
import { limits } from "../limits.ts";
import type { ClientTransport } from "./client-transport.ts";
import type { EndpointSelector } from "./endpoint-selector.ts";

interface NodeTrustOptions {
  readonly transport: Pick<ClientTransport, "request">;
  readonly random: Random;
  readonly endpoints: Pick<EndpointSelector, "members">;
}

/**
 * How the client has come to a peer: it has dialed a `member` by its id, or an `address` from the ticket or the options,
 * or the peer is a `responder` that has answered in place of the expected one.
 */
export type Dialed = "member" | "address" | "responder";

export class NodeTrust {
  readonly #options: NodeTrustOptions;
  /** The ticket that peers have proven so far, or `several` if they have proven more than one (CC7). */
  #proven: Uint8Array | "several" | undefined;
  #foundingId: string | undefined;

  constructor(options: NodeTrustOptions) {
    this.#options = options;
  }

  /** Whether a member may see this ticket without a proof (CC7). */
  trustsNamesFor(ticket: Uint8Array): boolean {
    return this.#proven === undefined || (this.#proven !== "several" && equalBytes(this.#proven, ticket));
  }

  /**
   * Resolves if the ticket itself names the connected peer, or if the peer proves the ticket (CC6).
   * @throws AspenError `unavailable` if it does not. If the user has chosen the address, a peer with another secret or
   * cluster id causes `unauthorized`, because waiting would not help.
   */
  async verify(peerId: PeerId, ticketBytes: Uint8Array, dialed: Dialed): Promise<void> {
    const { transport, random } = this.#options;
    const read = readSignedTicket(ticketBytes);
    if (read.kind === "refused") throw ticketError(read.reason);
    const { ticket, signature } = read.ticket;
    if (ticket.addresses.some((address) => address.split("/").includes(peerId))) return;
    const nonce = random.bytes(protocolLimits.nonceBytes);
    const request = encodeAdmissionRequest({ kind: "proveTicket", nonce, claims: claimsOf(ticket) });
    const proofs = await transport
      .request(peerId, PROTOCOL_IDS.admission, request, { deadlineMs: limits.helloTimeoutMs })
      .then(readProofs)
      .catch((error: unknown) => {
        if (!(error instanceof AspenError)) throw error;
        if (isOfOtherCluster(error)) return [];
        throw isUnknownRequest(error) ? noTicketProofError(peerId) : unprovenError(peerId);
      });
    const expected = ticketProof(signature, { nodePeerId: peerId, nonce });
    if (!proofs.some((proof) => equalSecrets(proof, expected))) {
      throw dialed === "address" ? strangerError() : unprovenError(peerId);
    }
    this.#proven = this.trustsNamesFor(ticketBytes) ? ticketBytes : "several";
  }

  /** Remembers the founding id among the features of a node that the client uses. */
  noteFeatures(features: readonly string[]): void {
    this.#foundingId = foundingIdOfFeatures(features) ?? this.#foundingId;
  }

  /**
   * Checks that a proven responder is a member, and continues the cluster that the client has used so far (CC8).
   * @param members the members that the node has named
   * @throws AspenError `unavailable`
   */
  assertContinues(peerId: PeerId, members: readonly NodeRecord[], features: readonly string[]): void {
    if (!members.some((member) => member.peerId === peerId)) throw unprovenError(peerId);
    const known = this.#options.endpoints.members.map(({ node }) => node?.peerId);
    if (known.length === 0 || members.some((member) => known.includes(member.peerId))) return;
    const own = this.#foundingId;
    if (own !== undefined && foundingIdOfFeatures(features) === own) return;
    const message =
      "another peer has answered, and its cluster has none of the members that this client knows. " +
      "It may have been bootstrapped again without its data; if you want to use it, connect again";
    throw new AspenError("unavailable", message, { details: { answeredBy: peerId, reason: "otherMembers" } });
  }
}

function readProofs(bytes: Uint8Array): readonly Uint8Array[] {
  const answer = mustDecode(decodeAdmissionAnswer, bytes, "unavailable", "the peer's answer cannot be read");
  return answer.kind === "proveTicket" ? answer.proofs : [];
}

function strangerError(): AspenError {
  const { code, details } = ticketError("otherCluster");
  const message =
    "the ticket was not signed by this cluster: the peer at that address cannot prove that it has the ticket's secret " +
    "and cluster id, so it was not sent the ticket. Check the address; if the cluster or its secret was replaced, get a new ticket";
  return new AspenError(code, message, { details });
}

/** The error for a peer that does not know the request. It is not final, because nothing shows that the peer is a member. */
function noTicketProofError(peerId: PeerId): AspenError {
  const message = `another peer has answered, which is too old to prove that it belongs to the ticket's cluster; ${UPGRADE_NODES}`;
  return new AspenError("unavailable", message, { details: { answeredBy: peerId, reason: "cannotProve" } });
}

function unprovenError(peerId: PeerId): AspenError {
  const message =
    "another peer has answered, and has not proven that it belongs to the ticket's cluster. " +
    "It may still be joining; if the cluster or its secret was replaced, get a new ticket";
  return new AspenError("unavailable", message, { details: { answeredBy: peerId, reason: "unproven" } });
}
