import type { Membership, NodeId, NodeRecord, PeerId } from "@aspenjs/ports";
import type { ClusterMessageAnswerOf } from "@aspenjs/protocol/internal";
import type { OwnAddresses } from "../peers/own-addresses.ts";
import type { SearchView } from "./member-search.ts";
import type { AddressReport } from "./member-survey.ts";

/**
 * The response of a stranger: a connected node that has the secret and is not a member. It says which cluster it
 * belongs to.
 */
export type Stranger = ClusterMessageAnswerOf<{ readonly kind: "describeFounding" }>;

export interface FormationView {
  readonly self: NodeRecord;
  readonly reports: readonly AddressReport[];
  /** The membership that this node knows, or `undefined` while its log is empty. */
  readonly membership: Membership | undefined;
  readonly connectedPeers: readonly PeerId[];
  readonly hasLeader: boolean;
  readonly isRemoved: boolean;
  readonly foundingId?: string | undefined;
  readonly strangers?: readonly Stranger[];
  /** Whether this node has `voter: false`. */
  readonly isPermanentLearner?: boolean;
  /** The instances that the roster marks as having `voter: false`. */
  readonly permanentLearners?: readonly NodeId[] | undefined;
  /** A permanent learner with a log that this node has met since its start, even if it has stopped since. */
  readonly survivor?: NodeRecord | undefined;
  /** Whether the list has only just led to a further node, which such a learner may not have dialled yet. */
  readonly hasNewNode?: boolean;
  /** The configured number of voters, if the user has set one. */
  readonly voters?: number | undefined;
  /** The instances that the leader has invited, such as former members that may come back. */
  readonly invited?: readonly NodeId[];
  /** Whether the node has started so recently that it may not have connected to the others yet. */
  readonly isStarting?: boolean;
  /** Whether a member has just lost its connection, and may be back in a moment. */
  readonly hasJustLostMember?: boolean;
  /** A reason to believe that a cluster exists although no member was found. It prevents bootstrapping one. */
  readonly blockingReason?: string | undefined;
  readonly own?: OwnAddresses | undefined;
  /**
   * The state of the search for other instances. It is present if `reports` comes from discovery, and not from a list.
   */
  readonly search?: SearchView | undefined;
}
