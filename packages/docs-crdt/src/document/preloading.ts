/**
 * The store in a browser may have to block the page to read a row synchronously. Callers that can wait use these
 * functions to load the rows into the cache first. They affect only speed, never a result.
 */
import { joinBytes, textToBytes } from "@aspenjs/runtime/internal";
import { keyRange } from "../entries/entry-id.ts";
import type { StoreSharing } from "../ports/store-sharing.ts";
import { numberBytes } from "../rows/table.ts";
import type { EntrySet } from "./entry-set.ts";

/**
 * Preloads the tables that opening a replica reads: prefix deletions and revocations (`d`), which directly follow the
 * newest entry; settings and the positions of peers (`m` to `p`); and future-dated entries (`w`).
 */
export async function preloadOpening(store: StoreSharing): Promise<void> {
  await Promise.all([preloadTables(store, "d", "e"), preloadTables(store, "m", "q"), preloadTables(store, "w", "x")]);
}

export function preloadFingerprints(store: StoreSharing): Promise<void> {
  return preloadTables(store, "b", "c");
}

export async function preloadValue(store: StoreSharing, set: EntrySet, key: string): Promise<void> {
  const { from, before } = keyRange(key);
  await store.preload(inTable("e", from), inTable("e", before));
  const head = set.deciding(key);
  if (head === undefined) return;
  const row = inTable("c", numberBytes(head.position));
  await store.preload(row, row);
}

function preloadTables(store: StoreSharing, from: string, before: string): Promise<void> {
  return store.preload(textToBytes(from), textToBytes(before));
}

function inTable(name: string, key: Uint8Array): Uint8Array {
  return joinBytes([textToBytes(name), key]);
}
