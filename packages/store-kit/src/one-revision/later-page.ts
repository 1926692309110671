import type { CallOptions, KeyValueStore, ReadLabel, ScanRequest, ScanResult } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";

/** The state that a scan reads. A key expires without a revision, so the state also has a log time. */
export type ScanStart = Pick<ReadLabel, "revision" | "logTimeMs">;

/**
 * Reads a page at the revision of `start` or a later one, and skips the keys that had expired by its log time. It repeats
 * the read as linearizable if needed, because a `stale` read may reach a node that is behind the first page.
 */
export async function readLaterPage(
  store: KeyValueStore,
  request: ScanRequest,
  { revision: first, logTimeMs }: ScanStart,
  options: CallOptions,
): Promise<ScanResult> {
  const pinned = logTimeMs === undefined ? request : { ...request, logTimeMs };
  const page = await store.scan(pinned, options);
  if (page.revision >= first && (page.logTimeMs ?? Infinity) >= (logTimeMs ?? 0)) return page;
  const current = await store.scan({ ...pinned, consistency: "linearizable" }, options);
  if (current.revision >= first) return current;
  throw new AspenError("unavailable", `the scan began at revision ${first}, and the node is at ${current.revision}`);
}
