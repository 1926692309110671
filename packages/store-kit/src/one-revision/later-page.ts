import type { CallOptions, KeyValueStore, Revision, ScanRequest, ScanResult } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";

/**
 * Reads a page at the revision `first` or a later one. It repeats the read as linearizable if needed, because a `stale`
 * read may reach a node that is behind the first page.
 */
export async function readLaterPage(
  store: KeyValueStore,
  request: ScanRequest,
  first: Revision,
  options: CallOptions,
): Promise<ScanResult> {
  const page = await store.scan(request, options);
  if (page.revision >= first) return page;
  const current = await store.scan({ ...request, consistency: "linearizable" }, options);
  if (current.revision >= first) return current;
  throw new AspenError("unavailable", `the scan began at revision ${first}, and the node is at ${current.revision}`);
}
