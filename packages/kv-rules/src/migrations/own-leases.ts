/**
 * Below write level 7, the time to live of a key is a lease of its own, and the key stays until that lease is ended. From
 * level 2 on, the entry has the lease's id and its `expiry`. Below that, the lease is in the table of leases.
 */
import type { KeyValueEntry, LeaseId } from "@aspenjs/kv";
import { assert } from "@aspenjs/runtime/internal";
import type { KeyValueTable } from "../keys/key-value-table.ts";
import type { LeaseTable } from "../leases/lease-table.ts";

/** Returns the entry whose own time to live has, or once had, this lease. */
export function ownerOf(table: KeyValueTable, leaseId: LeaseId): KeyValueEntry | undefined {
  const [key] = table.leaseKeys(leaseId, 1);
  const entry = key === undefined ? undefined : table.get(key);
  return entry?.expiry === undefined ? undefined : entry;
}

/** Moves the times to live that are in the table of leases into their entries, as write level 7 needs them. */
export function moveOwnLeases(table: KeyValueTable, leases: LeaseTable): void {
  for (const { leaseId, ttlMs, deadlineMs } of leases.page(0, Infinity)) {
    if (leases.find(leaseId)?.isOwnedByKey !== true) continue;
    const entry = table.get(table.leaseKeys(leaseId, 1)[0] ?? "");
    assert(entry !== undefined, "AL4: a key's own lease has that key");
    const { key, value, createRevision, modRevision, version } = entry;
    table.put({ key, value, createRevision, modRevision, version, expiry: { ttlMs, deadlineMs } });
    leases.unbind(leaseId);
    leases.end(leaseId);
  }
}
