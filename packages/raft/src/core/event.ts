import type {
  EntryPayload,
  LogId,
  LogIndex,
  Membership,
  NodeId,
  NodeRecord,
  PeerId,
  StoredMembership,
  Term,
} from "@aspenjs/ports";
import type { Message } from "./message.ts";

/**
 * Identifies a caller's request in events and effects. The core's caller chooses it, and never uses it twice. It is not
 * sent to other nodes.
 */
export type Token = number;

/**
 * Identifies one transfer of a snapshot in effects and events. The core chooses it, and never uses it twice. It is not
 * sent to other nodes.
 */
export type SnapshotTransferId = number;

/** A command to append to the log. Effects refer to it by its token. */
export interface Proposal {
  readonly token: Token;
  readonly payload: Extract<EntryPayload, { readonly kind: "command" }>;
}

/** The membership that a change leads to. The core finds the steps to it. */
export interface MembershipTarget {
  readonly voters: readonly NodeId[];
  readonly learners: readonly NodeId[];
  /** The records of the members. There must be one for every node in `voters` and `learners`. */
  readonly nodes: readonly NodeRecord[];
}

/** Everything that can happen to a node. The core changes only in response to these. */
export type RaftEvent =
  /**
   * Time has passed. `graceTicks` extends how long a leader, or its quorum, may be silent beyond an election timeout.
   */
  | { readonly kind: "tick"; readonly elapsedTicks: number; readonly graceTicks?: number }
  /**
   * A message has arrived. `peerId` is the identity that the transport has proved for its sender. Without it, the
   * sender's reads take a round of heartbeats.
   */
  | { readonly kind: "receive"; readonly from: NodeId; readonly peerId?: PeerId; readonly message: Message }
  /** Bootstraps a new cluster with this membership. Only a node without a log accepts it. */
  | { readonly kind: "bootstrap"; readonly token: Token; readonly membership: Membership }
  | { readonly kind: "propose"; readonly proposals: readonly Proposal[] }
  | { readonly kind: "changeMembership"; readonly token: Token; readonly target: MembershipTarget }
  | { readonly kind: "transferLeadership"; readonly token: Token; readonly target: NodeId | undefined }
  | { readonly kind: "readIndex"; readonly token: Token; readonly mode: "quorum" | "lease" }
  /** The write with this sequence number, and every one before it, is durable. */
  | { readonly kind: "persisted"; readonly sequence: number }
  /** The state machine has applied everything up to here. */
  | { readonly kind: "applied"; readonly index: LogIndex }
  /**
   * The state machine has found its state damaged, or a snapshot has replaced the damaged state. `isBehindLog` means
   * that the state ends before the log starts, so that this node may not know the membership.
   */
  | { readonly kind: "stateDamaged"; readonly isDamaged: boolean; readonly isBehindLog?: boolean }
  /** The state machine's state up to here is durable: only slow followers still need the log up to here. */
  | { readonly kind: "stateDurable"; readonly through: LogIndex }
  /** A leader wants to send a snapshot; the answer is a `decideSnapshot` effect. */
  | {
      readonly kind: "snapshotOffered";
      readonly token: Token;
      readonly from: NodeId;
      readonly term: Term;
      readonly lastIncluded: LogId;
    }
  /** A snapshot replaced the state machine's state. */
  | { readonly kind: "snapshotInstalled"; readonly lastIncluded: LogId; readonly membership: StoredMembership }
  /** The transfer that a `sendSnapshot` effect asked for has begun, with this snapshot. */
  | {
      readonly kind: "snapshotSending";
      readonly to: NodeId;
      readonly transfer: SnapshotTransferId;
      readonly lastIncluded: LogId;
    }
  /**
   * The transfer of a snapshot has ended. `matched` is the last index that the follower now has, or `undefined` if it
   * failed.
   */
  | {
      readonly kind: "snapshotSent";
      readonly to: NodeId;
      readonly transfer: SnapshotTransferId;
      readonly matched: LogIndex | undefined;
    }
  | { readonly kind: "peerDisconnected"; readonly nodeId: NodeId }
  /** A message to this peer was dropped before it left. */
  | { readonly kind: "sendDropped"; readonly nodeId: NodeId }
  /** An operator or a test asks for an election. */
  | { readonly kind: "campaign" };

export type RaftEventKind = RaftEvent["kind"];
