/** How leases are renewed, and how they end: by expiry or by revocation. */
import { limits, type CommandResult, type LeaseAction, type LeaseId } from "@aspenjs/kv";
import { assert, unreachable } from "@aspenjs/runtime/internal";
import { KeyChanges, type ChangeContext } from "../commands/key-changes.ts";
import { AllLeases } from "./all-leases.ts";

type LeasesTouched = Extract<CommandResult, { readonly kind: "leasesTouched" }>;

/** Applies what the leader has decided about leases: a renewal, an extension, or the end of those that are due. */
export function applyLeaseAction(action: LeaseAction, context: ChangeContext): LeasesTouched {
  const { table, leases, logTimeMs, revision } = context;
  switch (action.kind) {
    case "renewLeases":
      return {
        kind: "leasesTouched",
        revision,
        leaseIds: new AllLeases(leases, table).renew(action.leaseIds, logTimeMs),
      };
    case "extendLeases":
      leases.extendAll(logTimeMs);
      return { kind: "leasesTouched", revision, leaseIds: [] };
    case "expireLeases":
      return expireLeases(action.leaseIds, context);
    default:
      return unreachable(action);
  }
}

/**
 * Ends those of the named leases that are due, up to the number of keys that one log entry may delete. The leader
 * proposes the rest again.
 */
function expireLeases(leaseIds: readonly LeaseId[], context: ChangeContext): LeasesTouched {
  const { logTimeMs } = context;
  const leases = new AllLeases(context.leases, context.table);
  const changes = new KeyChanges(context, false);
  const ended: LeaseId[] = [];
  for (const leaseId of leaseIds) {
    // A lease ends only after its deadline (AL1), so one that was renewed since the leader proposed this is skipped.
    if ((leases.status(leaseId)?.deadlineMs ?? Infinity) > logTimeMs) continue;
    if (changes.count + leases.keyCount(leaseId) > limits.changedKeysMax) break;
    endLease(leaseId, context, changes);
    ended.push(leaseId);
  }
  changes.keep();
  return { kind: "leasesTouched", revision: changes.revision, leaseIds: ended };
}

/**
 * Ends a lease, deletes its keys, and returns their number. A lease never has more keys than one command may delete.
 */
export function endLease(leaseId: LeaseId, { table, leases }: ChangeContext, changes: KeyChanges): number {
  const keyCount = new AllLeases(leases, table).keyCount(leaseId);
  const keys = table.leaseKeys(leaseId, keyCount);
  assert(keys.length === keyCount, "AL3: the table and the leases agree on the bound keys");
  for (const key of keys) changes.delete(key);
  // This does nothing for the lease of a key's own time to live, which has already ended with the key.
  leases.end(leaseId);
  return keyCount;
}
