/** Cells about leases: ids, times to live, what binds a key to a lease, and the status of a lease. */
import { limits, type LeaseBinding, type LeaseId, type LeaseStatus } from "@aspenjs/kv";
import { assert } from "@aspenjs/runtime/internal";
import { DecodeError, type Row, type RowReader } from "@aspenjs/codec";
import { integerCell, isStrictlyAscending } from "./scalars.ts";

const BOUND_TO_LEASE = 0;
export const TIME_TO_LIVE = 1;
const KEPT_LIFETIME = 2;

export function leaseIdCell(leaseId: LeaseId): number {
  return integerCell("a lease id", leaseId, 1, limits.leaseIdMax);
}

/** @throws DecodeError */
export function readLeaseId(row: RowReader): LeaseId {
  return row.integer("leaseId", 1, limits.leaseIdMax);
}

export function leaseTtlCell(ttlMs: number): number {
  return integerCell("a time to live", ttlMs, limits.leaseTtlMsMin, limits.leaseTtlMsMax);
}

/** @throws DecodeError */
export function readLeaseTtl(row: RowReader): number {
  return row.integer("ttlMs", limits.leaseTtlMsMin, limits.leaseTtlMsMax);
}

/**
 * Encodes the lifetime of a key: bound to a lease, its own time to live, or unchanged. `null` means that it has none.
 */
export function leaseBindingCell({ leaseId, ttlMs, keepLifetime }: LeaseBinding): Row | null {
  if (keepLifetime === true) {
    assert(leaseId === undefined && ttlMs === undefined, "a key keeps its lifetime or gets a new one, not both");
    return [KEPT_LIFETIME];
  }
  assert(leaseId === undefined || ttlMs === undefined, "a key has a lease or a time to live, not both");
  if (leaseId !== undefined) return [BOUND_TO_LEASE, leaseIdCell(leaseId)];
  return ttlMs === undefined ? null : [TIME_TO_LIVE, leaseTtlCell(ttlMs)];
}

/** @throws DecodeError */
export function readLeaseBinding(row: RowReader): LeaseBinding {
  const cells = row.optional((reader) => reader.row("binding"));
  if (cells === undefined) return {};
  const kind = cells.integer("kind", 0, KEPT_LIFETIME);
  if (kind === KEPT_LIFETIME) {
    cells.end();
    return { keepLifetime: true };
  }
  const binding = kind === BOUND_TO_LEASE ? { leaseId: readLeaseId(cells) } : { ttlMs: readLeaseTtl(cells) };
  cells.end();
  return binding;
}

/** Ids ascend, so that a set of leases has one encoding (PC4). */
export function leaseIdsCell(leaseIds: readonly LeaseId[], countMax: number): Row {
  assert(leaseIds.length <= countMax, "a set of leases fits its bound");
  assert(isStrictlyAscending(leaseIds), "lease ids ascend");
  return leaseIds.map(leaseIdCell);
}

/** @throws DecodeError */
export function readLeaseIds(row: RowReader, countMax: number): LeaseId[] {
  const leaseIds = row.list("leaseIds", countMax, readLeaseId);
  if (!isStrictlyAscending(leaseIds)) throw new DecodeError("lease ids must ascend");
  return leaseIds;
}

export function leaseStatusRow({ leaseId, ttlMs, remainingMs }: LeaseStatus): Row {
  return [leaseIdCell(leaseId), leaseTtlCell(ttlMs), integerCell("the remaining time of a lease", remainingMs)];
}

/** Reads the row to its end. @throws DecodeError */
export function readLeaseStatus(row: RowReader): LeaseStatus {
  const status = { leaseId: readLeaseId(row), ttlMs: readLeaseTtl(row), remainingMs: row.integer("remainingMs") };
  row.end();
  return status;
}
