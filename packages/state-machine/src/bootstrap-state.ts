import { encodeRow } from "@aspenjs/codec";
import type { LeaseId, Revision } from "@aspenjs/kv";
import type { LogId, Membership } from "@aspenjs/ports";

/** The state with which a restore or a recovery bootstraps a new cluster, apart from the entries. */
export interface BootstrapState {
  /** The log of the new cluster continues after this entry. */
  readonly lastApplied: LogId;
  readonly membership: Membership;
  /** No entry has a higher revision. */
  readonly revision: Revision;
  readonly logTimeMs: number;
  /** The granted leases. */
  readonly leases: readonly { readonly leaseId: LeaseId; readonly ttlMs: number }[];
}

/** Returns the state with which a new cluster starts. Every lease has its full time to live. */
export function savedStateOf({ lastApplied, membership, revision, logTimeMs, leases }: BootstrapState) {
  return {
    lastApplied,
    revision,
    logTimeMs,
    membership: { logId: lastApplied, membership },
    sessions: [],
    leases: {
      leases: leases.map(({ leaseId, ttlMs }) => ({
        leaseId,
        ttlMs,
        deadlineMs: logTimeMs + ttlMs,
        isOwnedByKey: false,
      })),
      extendedAtMs: logTimeMs,
    },
    // The history must always have the newest revision, so it gets that revision with an empty list of changes.
    changes: [{ revision, logTimeMs, content: encodeRow([]) }],
  };
}
