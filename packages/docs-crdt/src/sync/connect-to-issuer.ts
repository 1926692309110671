/**
 * Finds the issuer of a ticket under a new peer id, as after a node has got a new disk. Only a replica with the
 * document's private key issues tickets, so the new peer must prove that key (DY9 of SPEC.md).
 */
import type { Row } from "@aspenjs/codec";
import { mustDecode } from "@aspenjs/codec/internal";
import type { PeerAddress, PeerId, Transport } from "@aspenjs/ports";
import { responderAt } from "@aspenjs/ports/internal";
import { AspenError } from "@aspenjs/runtime";
import type { Replica } from "../document/replica.ts";
import { keyBytes, type KeyId } from "../keys/key-id.ts";
import { connectToPeer } from "./connect-to-peer.ts";
import { decodePeerMessage, encodePeerMessage, type PeerMessage } from "./peer-message.ts";
import { provePeer } from "./peer-proof.ts";
import { DOCUMENTS_PROTOCOL } from "./peer-replica.ts";

type IssuerTransport = Pick<Transport, "connect" | "connectedPeers" | "disconnect" | "localPeerId" | "request">;
/** Runs `use` with the open replica. */
type WithReplica = <Result>(use: (replica: Replica) => Result) => Result | Promise<Result>;

/**
 * A message about this prefix asks for the proof. No grant has this prefix, so a peer that cannot give the proof does not
 * take the message for a comparison.
 */
const QUESTION = "\0";
const EMPTY = { prefixes: [QUESTION], message: { entries: [], parts: [] } };

/**
 * Connects to a peer of a ticket, or to the peer that has taken over one of its addresses and proves the document's key.
 * @returns the connected peer
 * @throws AspenError as `connectToPeer`; `unavailable` with `details.answeredBy` if another peer gives no proof
 */
export async function connectToIssuer(
  transport: IssuerTransport,
  withReplica: WithReplica,
  peer: PeerAddress,
  deadlineMs: number,
): Promise<PeerId> {
  const responders = new Map<PeerId, string>();
  const noting: Pick<Transport, "connect" | "connectedPeers"> = {
    connectedPeers: transport.connectedPeers,
    connect: (address, options) =>
      transport.connect(address, options).catch((error: unknown) => {
        const responder = responderAt(address, error);
        if (responder !== undefined) responders.set(responder.peerId, responder.address);
        throw error;
      }),
  };
  let failure: unknown;
  try {
    await connectToPeer(noting, peer, deadlineMs);
    return peer.peerId;
  } catch (error) {
    failure = error;
  }
  for (const [peerId, address] of responders) {
    const wasConnected = transport.connectedPeers.includes(peerId);
    if (await provesKey(transport, withReplica, { peerId, addresses: [address] }, deadlineMs)) return peerId;
    if (!wasConnected) await transport.disconnect(peerId);
    const message =
      "another peer has answered, and has not proven that it issues this document's tickets. It does so only for a " +
      "ticket that is still valid; get a new ticket";
    failure = new AspenError("unavailable", message, { details: { answeredBy: peerId, reason: "unproven" } });
  }
  throw failure;
}

/** Returns the proof of the document's key, if the request asks for it and the replica has that key. */
export function issuerResponse(
  { membership }: Replica,
  request: Pick<PeerMessage, "prefixes">,
  from: PeerId,
  to: PeerId,
): Uint8Array | undefined {
  const { document, owner } = membership;
  if (request.prefixes[0] !== QUESTION || owner === undefined) return undefined;
  const proof = { author: document, grants: [], signature: owner.sign(signedRow(document, from, to)) };
  return encodePeerMessage({ document, proof, ...EMPTY });
}

async function provesKey(
  transport: IssuerTransport,
  withReplica: WithReplica,
  peer: PeerAddress,
  deadlineMs: number,
): Promise<boolean> {
  const { localPeerId } = transport;
  const request = await withReplica((replica) => {
    const proof = provePeer(replica, localPeerId, peer.peerId);
    return encodePeerMessage({ document: replica.membership.document, proof, ...EMPTY });
  });
  let signature: Uint8Array;
  try {
    await connectToPeer(transport, peer, deadlineMs);
    const response = await transport.request(peer.peerId, DOCUMENTS_PROTOCOL, request, { deadlineMs });
    ({ signature } = mustDecode(decodePeerMessage, response, "unavailable", "the response is malformed").proof);
  } catch (error) {
    // The error is not passed on, because an unknown peer must not decide that a ticket counts as revoked.
    if (error instanceof AspenError) return false;
    throw error;
  }
  return await withReplica(({ checker, membership: { document } }) =>
    checker.isValidAgain(document, signedRow(document, peer.peerId, localPeerId), signature),
  );
}

function signedRow(document: KeyId, from: PeerId, to: PeerId): Row {
  return ["aspen document issuer", keyBytes(document), from, to];
}
