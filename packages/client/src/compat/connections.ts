/** The differences between releases in how a client connects to a node. */
import { DecodeError } from "@aspenjs/codec";
import type { NodeId, PeerId } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";

/**
 * Whether the client must send its features together with its `hello`, instead of after the response. A node up to 0.5.0
 * forgets the features of all its local callers at the `hello` of any of them.
 */
export function sendsFeaturesWithHello(transport: { readonly isLocal?: boolean | undefined }): boolean {
  return transport.isLocal === true;
}

/**
 * Whether a failed exchange of features means that the node has none. A node of 0.1.0 does not know the request. Every
 * other final error and an unreadable response count too, which is safe: the client then uses only what 0.1.0 supports.
 */
export function meansNoFeatures(error: unknown): boolean {
  return error instanceof AspenError ? !error.retryable : error instanceof DecodeError;
}

/** The error for a peer that does not know the request to prove a ticket, as a node up to 0.7.0 does not. */
export function noTicketProofError(peerId: PeerId): AspenError {
  const message =
    "another peer has answered, which runs release 0.7.0 or earlier, and so cannot prove that it belongs to the " +
    "ticket's cluster. Upgrade the nodes, or get a new ticket";
  return new AspenError("unavailable", message, { details: { answeredBy: peerId, reason: "cannotProve" } });
}

/** The error for a node that does not list the feature for reads with witnesses. */
export function noWitnessError(nodeId: NodeId): AspenError {
  return new AspenError("unsupported", `node ${nodeId} runs an older release`);
}

/**
 * The error for a node whose cluster id a client with the secret cannot find out. A node up to 0.6.0 does not know the
 * request `identify`, so it sends neither its cluster id nor a founding id. The client then derives the cluster id from
 * the secret, which is wrong after a restore or a rotation of the secret.
 */
export function unidentifiedClusterError(cause: AspenError): AspenError {
  const problem = "the node runs release 0.6.0 or earlier, and its cluster was restored or has changed its secret";
  return new AspenError("unsupported", `${problem}; upgrade the nodes, or connect with a ticket`, { cause });
}
