import type { Membership } from "../membership/membership.ts";
import type { LogId, LogIndex, Term } from "./log-id.ts";

/** What a log entry holds: nothing, a command for the state machine, or a new membership. */
export type EntryPayload =
  /** A new leader's first entry. Committing it commits the entries of earlier terms. */
  | { readonly kind: "blank" }
  /** A command for the state machine. Consensus does not interpret its bytes. */
  | { readonly kind: "command"; readonly command: Uint8Array }
  | { readonly kind: "membership"; readonly membership: Membership };

/** One entry of the Raft log, with its position and the term of the leader that created it. */
export interface LogEntry {
  readonly term: Term;
  readonly index: LogIndex;
  readonly payload: EntryPayload;
}

/** A membership and the log entry that holds it. */
export interface StoredMembership {
  readonly logId: LogId;
  readonly membership: Membership;
}
