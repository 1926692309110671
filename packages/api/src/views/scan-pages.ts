import { AspenError } from "@aspenjs/runtime";
import { abandonedError, assert } from "@aspenjs/runtime/internal";
import type { CallOptions } from "../call-options.ts";
import type { KeyValueEntry } from "../entries/key-value-entry.ts";
import type { KeyValueStore } from "../key-value-store.ts";
import { limits } from "../limits.ts";
import { assertScanLimit } from "../reads/read-validation.ts";
import type { ScanRequest, ScanResult } from "../reads/read.ts";

/** A scan that reads page after page until the end of its range. */
export interface ScanAllRequest extends Omit<ScanRequest, "limit"> {
  /** Entries per page, 1 to 10,000. Default 1,000. */
  readonly pageEntries?: number;
}

/**
 * Yields all pages of a scan. Each page is read at its own revision and has its own label. A page is requested only
 * when the reader asks for it, so nothing keeps running after a reader stops early. The deadline applies to each page;
 * the signal ends the whole scan, between pages and within one.
 */
export async function* scanPages(
  store: KeyValueStore,
  request: ScanAllRequest,
  options: CallOptions = {},
): AsyncGenerator<ScanResult, void, void> {
  const { pageEntries: limit = limits.scanLimitDefault, continuation: first, ...scan } = request;
  assertScanLimit(limit);
  if (limit === 0) throw new AspenError("invalid_request", "a page of a scan has at least one entry");
  let continuation = first;
  do {
    assertWanted(options);
    const page = await store.scan({ ...scan, limit, ...(continuation === undefined ? {} : { continuation }) }, options);
    assert(page.continuation === undefined || page.entries.length > 0, "a truncated page has entries");
    assertWanted(options);
    yield page;
    continuation = page.continuation;
  } while (continuation !== undefined);
}

/** Yields all entries of a scan over all its pages. `scanPages` also returns the labels. */
export async function* scanAll(
  store: KeyValueStore,
  request: ScanAllRequest,
  options: CallOptions = {},
): AsyncGenerator<KeyValueEntry, void, void> {
  for await (const page of scanPages(store, request, options)) {
    for (const entry of page.entries) {
      assertWanted(options);
      yield entry;
    }
  }
}

function assertWanted({ signal }: CallOptions): void {
  if (signal?.aborted === true) throw abandonedError(signal);
}
