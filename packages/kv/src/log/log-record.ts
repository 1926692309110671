import type { LogIndex, Membership, Term } from "@aspenjs/ports";
import type { LeaseId } from "../leases/lease.ts";
import type { WriteCommand } from "../writes/write-command.ts";

/** A command about leases that only a leader proposes: for several leases, by ascending ids, or for all of them. */
export type LeaseAction =
  | { readonly kind: "renewLeases"; readonly leaseIds: readonly LeaseId[] }
  | { readonly kind: "expireLeases"; readonly leaseIds: readonly LeaseId[] }
  | { readonly kind: "extendLeases" };

/** What a log entry makes the state machine do. */
export type LogAction =
  | WriteCommand
  | { readonly kind: "openSession" }
  | { readonly kind: "closeSession" }
  | LeaseAction
  /**
   * Deletes those of the keys that have expired, in this order and as far as one revision can keep their values for
   * watches. Reads have skipped them since their deadlines.
   */
  | { readonly kind: "expireKeys"; readonly keys: readonly string[] }
  /** Turns on commands and rules that all members now support. Subscribers of the log do not receive this action. */
  | { readonly kind: "raiseWriteLevel"; readonly level: number };

/** Identifies a client's write. Retries of the write that reached the log have the same values. */
export interface LoggedWrite {
  readonly sessionId: number;
  readonly sequence: number;
}

interface LogRecordHead {
  /** Writes that were committed together share an entry. Each of them is a record, and all have its index. */
  readonly index: LogIndex;
  readonly term: Term;
}

/** A new leader's first entry. */
export interface BlankRecord extends LogRecordHead {
  readonly kind: "blank";
}

/** A committed change of the members, as subscribers of the log see it. */
export interface MembershipRecord extends LogRecordHead {
  readonly kind: "membership";
  readonly membership: Membership;
}

/**
 * A command as it was committed. Its effect is decided when it is applied, and is not in the log: a comparison may
 * fail, a retried write of a session does nothing, and the keys of a range or a lease depend on the state. Watches
 * report effects.
 */
export interface CommandRecord extends LogRecordHead {
  readonly kind: "command";
  /** The leader's log time when it proposed the command, in whole milliseconds. */
  readonly logTimeMs: number;
  readonly write?: LoggedWrite;
  readonly action: LogAction;
  /** Whether filtering by the subscription's key prefixes removed a part of the action, or narrowed a range. */
  readonly isPartial: boolean;
}

/** A committed entry of the replicated log. */
export type LogRecord = BlankRecord | MembershipRecord | CommandRecord;
