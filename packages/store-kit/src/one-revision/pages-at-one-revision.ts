/**
 * Scans a range page by page, as of one revision. The store keeps no old versions, so plain paging would mix revisions.
 * Instead, a watch reports each change after the scan's revision with the previous entry, and these changes are undone
 * in every later page. A page is yielded only when the watch has reached the page's revision.
 *
 * AVS3  A scan that ends has returned as many entries as the range had. Without previous entries, a key that one
 *       transaction has deleted and created again looks like a new one, and only this count shows that it is missing.
 */
import type { CallOptions, KeyValueStore, ScanRequest, ScanResult } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { ChangeFeed, isHistoryGone } from "./change-feed.ts";
import { EarlierEntries, heldBytes, PREVIOUS_OMITTED, scanOvertaken } from "./earlier-entries.ts";
import { readLaterPage, type ScanStart } from "./later-page.ts";

/**
 * When only keys outside the range change, the node has to confirm that, which takes up to a second if it does not report progress on request.
 * Pages are read ahead, so that one confirmation serves many of them.
 */
const READ_AHEAD_BYTES_MAX = 32 * 1_048_576;

/**
 * Yields the pages of a scan as of one revision at its start, by undoing the changes that are made later.
 * @param mayOmitExpired whether keys that expire during the scan may be left out
 */
export async function* pagesAtOneRevision(
  store: KeyValueStore,
  request: ScanRequest,
  options: CallOptions,
  mayOmitExpired = false,
): AsyncGenerator<ScanResult, void, void> {
  if (request.continuation !== undefined) {
    const message = "a scan at one revision cannot continue an earlier one; leave out continuation or atOneRevision";
    throw new AspenError("invalid_request", message);
  }
  const first = await store.scan(request, options);
  if (first.continuation === undefined) return yield first;
  const start = await store.scan({ ...request, limit: 0 }, options);
  const { revision, appliedIndex, logTimeMs, lagMs = 0 } = start;
  const label = { revision, appliedIndex, ...(logTimeMs === undefined ? {} : { logTimeMs, lagMs }) };
  let missingCount = start.count;
  const isFirstCurrent = first.revision === revision && first.logTimeMs === logTimeMs;
  const pages = restoredPages(store, request, start, isFirstCurrent ? first : undefined, options, mayOmitExpired);
  try {
    for await (const { expiredCount, ...page } of pages) {
      missingCount -= page.entries.length;
      // At the end, the scan must have returned as many entries as the range had at its revision (AVS3).
      if (!page.isTruncated && missingCount !== expiredCount) throw scanOvertaken(revision, PREVIOUS_OMITTED);
      if (page.entries.length === 0 && page.isTruncated) continue;
      yield { ...page, ...label, count: page.entries.length };
    }
  } catch (error) {
    if (!isHistoryGone(error) || error.details["revision"] !== undefined) throw error;
    throw scanOvertaken(revision, "the history no longer has the changes since then", error);
  }
}

/**
 * Yields the pages with all changes after `start` undone, each with the number of expired keys that were left out so far.
 * @param first the first page, if it has been read at `start`
 */
export async function* restoredPages(
  store: KeyValueStore,
  request: ScanRequest,
  start: ScanStart,
  first: ScanResult | undefined,
  options: CallOptions,
  mayOmitExpired = false,
): AsyncGenerator<ScanResult & { readonly expiredCount: number }, void, void> {
  const earlier = new EarlierEntries(start, request);
  const feed = new ChangeFeed(
    store,
    {
      range: request.range,
      after: start.revision,
      withPrevious: true,
      omitExpiredValues: mayOmitExpired || request.keysOnly === true,
      omitLargeValues: request.omitLargeValues === true,
      onBatch: (batch) => earlier.record(batch),
    },
    options,
  );
  const unconfirmed: { readonly page: ScanResult; readonly bytes: number }[] = [];
  let unconfirmedBytes = 0;
  let unread: ScanRequest | undefined = request;
  const add = (page: ScanResult): void => {
    const bytes = page.entries.reduce((sum, entry) => sum + heldBytes(entry.key, entry), 0);
    unconfirmed.push({ page, bytes });
    unconfirmedBytes += bytes;
    unread = page.continuation === undefined ? undefined : { ...request, continuation: page.continuation };
  };
  if (first !== undefined) add(first);
  try {
    for (;;) {
      const [next] = unconfirmed;
      const mustWait = next === undefined || next.page.revision > feed.revision;
      if (mustWait && unread !== undefined && unconfirmedBytes < READ_AHEAD_BYTES_MAX) {
        const page = await readLaterPage(store, unread, start, options);
        add(page);
        await feed.expect(page.revision);
        continue;
      }
      if (next === undefined) return;
      await feed.reach(next.page.revision);
      unconfirmed.shift();
      unconfirmedBytes -= next.bytes;
      const entries = earlier.restore(next.page);
      yield { ...next.page, entries, expiredCount: earlier.expiredCount };
    }
  } finally {
    await feed.close();
  }
}
