import {
  limits,
  type CallOptions,
  type KeyValueEntry,
  type KeyValueStore,
  type ScanRequest,
  type ScanResult,
} from "@aspenjs/kv";
import { assertNoSurplus, assertScanLimit } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { assert, throwIfAborted } from "@aspenjs/runtime/internal";
import { pagesAtOneRevision } from "../one-revision/pages-at-one-revision.ts";
import { keyspaceOf, pin } from "../pipeline/keyspace.ts";
import type { ScanAllRequest } from "./typed-requests.ts";
import { StoredValues } from "./value-coder.ts";
import { VIEW_SIGNATURES } from "./view-signatures.ts";

/**
 * Yields all pages of a scan. Without `atOneRevision`, each page is read at its own revision, and only when the reader
 * asks for it. Nothing keeps running after a reader leaves the loop. The deadline applies to each page; the signal ends
 * the whole scan, between pages and within one.
 */
export async function* scanPages(
  store: KeyValueStore,
  request: ScanAllRequest,
  options: CallOptions = {},
): AsyncGenerator<ScanResult, void, void> {
  assertNoSurplus<typeof scanPages>("scanPages", 3, arguments);
  for await (const page of storedPages(store, request, options)) {
    yield { ...page, entries: await coderOf(store, request).entries(page.entries, options) };
  }
}

/**
 * Returns the coder that completes the entries of `storedPages` as `store.scan` would. The store of an application reads
 * large values for the store of its keyspace, which returns references. Any other store's entries stay as they are.
 */
function coderOf(store: KeyValueStore, request: ScanAllRequest): StoredValues {
  const keyspace = keyspaceOf(store);
  return new StoredValues(keyspace, keyspace.store === store ? { omitLargeValues: true } : request);
}

async function* storedPages(
  store: KeyValueStore,
  request: ScanAllRequest,
  options: CallOptions,
): AsyncGenerator<ScanResult, void, void> {
  VIEW_SIGNATURES.store.check(store);
  VIEW_SIGNATURES.scanAll.check(request, options);
  const { pageEntries: limit = limits.scanLimitDefault, atOneRevision = false, mayOmitExpired, ...scan } = request;
  assertScanLimit(limit);
  if (limit === 0) throw new AspenError("invalid_request", "a page of a scan has at least one entry");
  throwIfAborted(options?.signal);
  for await (const page of (atOneRevision ? pagesAtOneRevision : currentPages)(
    pin(keyspaceOf(store).store),
    { ...scan, limit },
    options ?? {},
    mayOmitExpired,
  )) {
    throwIfAborted(options?.signal);
    yield page;
    if (page.continuation !== undefined) throwIfAborted(options?.signal);
  }
}

async function* currentPages(
  store: KeyValueStore,
  { continuation: first, ...scan }: ScanRequest,
  options: CallOptions,
): AsyncGenerator<ScanResult, void, void> {
  let continuation = first;
  do {
    const page = await store.scan({ ...scan, ...(continuation === undefined ? {} : { continuation }) }, options);
    assert(page.continuation === undefined || page.entries.length > 0, "a truncated page has entries");
    yield page;
    continuation = page.continuation;
  } while (continuation !== undefined);
}

/**
 * Yields all entries of a scan over all its pages. Use `scanPages` to get the revision and consistency of each page
 * too.
 */
export async function* scanAll(
  store: KeyValueStore,
  request: ScanAllRequest,
  options: CallOptions = {},
): AsyncGenerator<KeyValueEntry, void, void> {
  assertNoSurplus<typeof scanAll>("scanAll", 3, arguments);
  for await (const page of storedPages(store, request, options)) {
    for (const entry of page.entries) {
      throwIfAborted(options?.signal);
      // Large values are read one at a time, because those of a page may not fit into memory together.
      if (entry.blob === undefined) yield entry;
      else yield* await coderOf(store, request).entries([entry], options);
    }
  }
}
