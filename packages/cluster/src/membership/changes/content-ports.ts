// What a change of members needs from the data that is not in the log. The layer `content` implements it.
import type { NodeId, NodeRecord, PeerId, ValueBlob } from "@aspenjs/ports";

export interface ContentRequest {
  readonly voters: readonly NodeId[];
  readonly signal: AbortSignal;
  readonly isOnline: (nodeId: NodeId) => boolean;
  /** Reports progress, with an upper bound of the blobs that are still to be fetched. */
  readonly onLeft: (count: number) => void;
}

export interface MemberValues {
  /** Fetches the large values that this node must store. @throws AspenError */
  fetchAll(request: ContentRequest): Promise<void>;
  findLoneValues(): UnconfirmedValues;
}

/** The large values of this node that no peer has confirmed having so far, and their keys. */
interface UnconfirmedValues {
  readonly blobs: readonly ValueBlob[];
  readonly keys: readonly string[];
  /** Asks these peers, and drops the values that one of them has. */
  ask(peerIds: readonly PeerId[]): Promise<void>;
}

export interface MemberDocuments {
  /** Whether the cluster has no documents. */
  readonly isEmpty: boolean;
  /** Brings this node's replicas in line with the cluster's list of documents. */
  review(): Promise<void>;
  /** Brings the documents of this node and of the member to the same state. @throws the first failure */
  equalizeWith(member: NodeRecord, signal: AbortSignal): Promise<void>;
  /** @throws AspenError if a replica cannot be read */
  assertReadable(): Promise<void>;
}
