import type { LogId, LogIndex, LogWriteBatch, NodeId, StorageFault, StoredMembership, Term } from "@aspenjs/ports";
import type { SnapshotTransferId, Token } from "./event.ts";
import type { Message } from "./message.ts";

/** A change that the core asks its caller to make to the durable log. */
export type LogOperation =
  | { readonly kind: "write"; readonly batch: LogWriteBatch }
  | { readonly kind: "purge"; readonly through: LogId }
  /** Empties the log, because a snapshot has replaced it. The log then continues after `to`. */
  | { readonly kind: "reset"; readonly to: LogId };

/** Why the core has refused a proposal, a read or a change of membership. */
export type RefusalReason =
  /** This node does not lead. The refusal's `leader` names the node to ask instead, if it is known. */
  | "not_leader"
  /** The leader is handing leadership over. The caller should ask again shortly. */
  | "transferring"
  /** An earlier change of membership is not committed yet, or no entry of this leader's term is. */
  | "change_in_progress"
  | "invalid_membership"
  /** The leader was replaced, or did not answer in time. The caller should ask again. */
  | "interrupted"
  /** Too many requests are waiting. The caller should ask again shortly. */
  | "overloaded"
  | "not_a_voter"
  | "already_initialized";

/**
 * An action that the core asks its caller to carry out, in the order of the list (duties RS1 to RS6 of SPEC.md). The
 * `after` of a `send` is the sequence number of a `persist`: the message may leave only when that write, and every one
 * before it, is durable. 0 waits for nothing.
 */
export type Effect =
  /**
   * Hand this operation to the log store before the next step, and report `persisted` when it is durable. `sequence`
   * grows by one with each write.
   */
  | { readonly kind: "persist"; readonly sequence: number; readonly operation: LogOperation }
  | { readonly kind: "send"; readonly to: NodeId; readonly message: Message; readonly after: number }
  /** Entries up to here are committed, and durable on this node: apply them in order. */
  | { readonly kind: "apply"; readonly through: LogIndex }
  /**
   * A proposal or membership change was appended at `logId`. It has succeeded once the entry with that id is applied.
   */
  | { readonly kind: "proposed"; readonly token: Token; readonly logId: LogId }
  | {
      readonly kind: "refused";
      readonly token: Token;
      readonly reason: RefusalReason;
      readonly detail: string;
      readonly leader: NodeId | undefined;
    }
  /** Reads of this token may be answered once this node has applied everything up to `readIndex`. */
  | { readonly kind: "readReady"; readonly token: Token; readonly readIndex: LogIndex }
  | {
      readonly kind: "decideSnapshot";
      readonly token: Token;
      readonly term: Term;
      readonly isWanted: boolean;
      /** The receiving node's log is durable and committed up to this index. */
      readonly matched: LogIndex;
    }
  /** Stream the latest snapshot to this follower; report `snapshotSending`, then `snapshotSent`. */
  | { readonly kind: "sendSnapshot"; readonly to: NodeId; readonly term: Term; readonly transfer: SnapshotTransferId }
  | {
      readonly kind: "roleChanged";
      readonly role: "follower" | "preCandidate" | "candidate" | "leader";
      readonly term: Term;
      readonly leader: NodeId | undefined;
    }
  /** The membership in force from now on, committed or not. */
  | { readonly kind: "membershipChanged"; readonly membership: StoredMembership }
  | { readonly kind: "membershipCommitted"; readonly membership: StoredMembership }
  /** A follower lost entries that it had confirmed. It counts for no quorum until it is replaced. */
  | { readonly kind: "peerLostData"; readonly nodeId: NodeId; readonly acknowledged: LogIndex }
  /** The node must stop: its log cannot be read. */
  | { readonly kind: "halt"; readonly fault: StorageFault };
