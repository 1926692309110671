/**
 * Reads a whole range into memory, as of one revision. Pages are read at different revisions, so joining them could
 * give a state that never existed. A change feed (a watch from the first page's revision) therefore brings the result
 * forward to a revision that is at least that of every page.
 *
 * AVS1  Each page has a revision from the first page's to the feed's. So a key that has not changed between these two
 *       is correct in its page, and any other key is as its last change left it. All pages skip the keys that had expired
 *       by the log time of the first page, and no others.
 */
import {
  compareKeys,
  limits,
  type CallOptions,
  type KeyRange,
  type KeyValueEntry,
  type KeyValueStore,
  type Revision,
  type WatchBatch,
} from "@aspenjs/kv";
import { changedKey } from "@aspenjs/kv/internal";
import { ChangeFeed, isHistoryGone } from "./change-feed.ts";
import { readLaterPage } from "./later-page.ts";

/**
 * An attempt fails only if the watch falls behind the history that the node keeps, as during a long pause of this
 * process.
 */
const ATTEMPTS_MAX = 3;

export interface RangeRequest {
  readonly range: KeyRange;
  /** The most entries to return. Default: all. */
  readonly limit?: number;
  readonly reverse?: boolean;
}

export interface RangeContent {
  readonly revision: Revision;
  /** The entries, in the order of the scan. */
  readonly entries: readonly KeyValueEntry[];
}

/**
 * Returns the entries of a range as of one revision that the store had during the call. The deadline applies to each
 * page. Large values are returned as references.
 */
export async function readRange(
  store: KeyValueStore,
  request: RangeRequest,
  options: CallOptions = {},
): Promise<RangeContent> {
  for (let attempts = 1; ; attempts += 1) {
    try {
      return await readOnce(store, request, options);
    } catch (error) {
      if (!isHistoryGone(error) || attempts === ATTEMPTS_MAX) throw error;
    }
  }
}

async function readOnce(store: KeyValueStore, request: RangeRequest, options: CallOptions): Promise<RangeContent> {
  const { range, limit = Infinity, reverse = false } = request;
  const scan = { range, reverse, limit: Math.max(1, Math.min(limit, limits.scanLimitMax)), omitLargeValues: true };
  let page = await store.scan(scan, options);
  const start = page;
  const first = page.revision;
  const read = [...page.entries];
  if (page.continuation === undefined || read.length >= limit) {
    return { revision: first, entries: read.slice(0, limit) };
  }

  const latest = new Map<string, KeyValueEntry | undefined>();
  const onBatch = ({ changes }: WatchBatch): void => {
    for (const change of changes) latest.set(changedKey(change), change.kind === "put" ? change.entry : undefined);
  };
  const feed = new ChangeFeed(
    store,
    { range, after: first, withPrevious: false, omitLargeValues: true, onBatch },
    options,
  );
  try {
    for (let newest = first, { continuation } = page; ;) {
      page = await readLaterPage(store, { ...scan, continuation }, start, options);
      continuation = page.continuation ?? continuation;
      for (const entry of page.entries) read.push(entry);
      newest = Math.max(newest, page.revision);
      await feed.expect(newest);
      if (page.continuation !== undefined && read.length < limit) continue;
      await feed.reach(newest);
      const entries = withLatest(read, latest, { reverse, isComplete: page.continuation === undefined });
      // Deletions during the scan may have left fewer entries than the limit, in which case more pages are needed.
      if (page.continuation !== undefined && entries.length < limit) continue;
      return { revision: feed.revision, entries: entries.slice(0, limit) };
    }
  } finally {
    await feed.close();
  }
}

/**
 * Replaces each entry that changed during the scan by its latest state, and adds or drops created and deleted keys
 * (AVS1).
 */
function withLatest(
  read: readonly KeyValueEntry[],
  latest: ReadonlyMap<string, KeyValueEntry | undefined>,
  { reverse, isComplete }: { readonly reverse: boolean; readonly isComplete: boolean },
): readonly KeyValueEntry[] {
  if (latest.size === 0) return read;
  const direction = reverse ? -1 : 1;
  const end = isComplete ? undefined : read.at(-1)?.key;
  const entries = read.filter(({ key }) => !latest.has(key));
  for (const entry of latest.values()) {
    if (entry !== undefined && (end === undefined || direction * compareKeys(entry.key, end) <= 0)) entries.push(entry);
  }
  return entries.sort((left, right) => direction * compareKeys(left.key, right.key));
}
