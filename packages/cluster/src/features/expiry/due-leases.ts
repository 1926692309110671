import type { KeyValueStateMachine, LeaseId } from "@aspenjs/kv";

type Deadlines = NonNullable<KeyValueStateMachine["deadlines"]>;

const ALL = Number.MAX_SAFE_INTEGER;

/**
 * Returns the deadlines of a state machine. For a machine of another backend they are derived from its public methods,
 * which gives the same responses more slowly.
 */
export function deadlinesOf(machine: KeyValueStateMachine): Deadlines {
  if (machine.deadlines !== undefined) return machine.deadlines;
  return {
    keyFloorMs: () => (machine.keyLeasesDueBy === undefined ? Infinity : 0),
    grantedDueBy: (logTimeMs, limit) =>
      machine.leasesDueBy(logTimeMs, limit).filter((leaseId) => !isKeyDue(machine, leaseId, logTimeMs)),
    keysDueBy: (logTimeMs) => ({ leaseIds: machine.keyLeasesDueBy?.(logTimeMs, ALL) ?? [], next: undefined }),
  };
}

/** Whether this is the lease of a key's own time to live, and is due by this log time. */
export function isKeyDue(machine: KeyValueStateMachine, leaseId: LeaseId, logTimeMs: number): boolean {
  if (machine.savedLease !== undefined) {
    const lease = machine.savedLease(leaseId);
    return lease?.isOwnedByKey === true && lease.deadlineMs <= logTimeMs;
  }
  const lease = machine.lease(leaseId);
  if (lease === undefined || lease.deadlineMs > logTimeMs) return false;
  return machine.keyLeasesDueBy?.(lease.deadlineMs, ALL).includes(leaseId) === true;
}
