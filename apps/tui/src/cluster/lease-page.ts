import type { CallOptions, LeaseId, LeaseStatus } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import type { ListPage } from "../state/paged-list.ts";
import type { ClusterClient } from "./resources.ts";

export interface LeaseRow extends LeaseStatus {
  /** The number of keys that are attached to the lease, or `undefined` if the SQL query that counts them has failed. */
  readonly keyCount: number | undefined;
}

const COUNTS = "SELECT lease_id, key_count FROM leases WHERE lease_id > ? ORDER BY lease_id LIMIT ?";

/**
 * Reads one page of leases with their key counts. `start` is the ID of the last lease of the previous page, or empty.
 */
export async function readLeasePage(
  { store, sql }: ClusterClient,
  { start, rows: limit }: { readonly start: string; readonly rows: number },
  options: CallOptions,
): Promise<ListPage<LeaseRow>> {
  const after = Number(start);
  const [page, counts] = await Promise.all([
    store.listLeases({ after, limit, fallback: "local" }, options),
    keyCounts(() => sql.query({ sql: COUNTS, parameters: [after, limit], consistency: "stale" }, options)),
  ]);
  const rows = page.leases.map((lease) => ({ ...lease, keyCount: counts.get(lease.leaseId) }));
  const last = rows.at(-1);
  return { rows, next: page.isTruncated && last !== undefined ? String(last.leaseId) : undefined };
}

async function keyCounts(
  query: () => Promise<{ readonly rows: readonly (readonly unknown[])[] }>,
): Promise<ReadonlyMap<LeaseId, number>> {
  try {
    const { rows } = await query();
    return new Map(rows.map(([leaseId, count]) => [Number(leaseId), Number(count)]));
  } catch (error) {
    // If the query fails, the leases are shown without their key counts.
    if (error instanceof AspenError) return new Map();
    throw error;
  }
}
