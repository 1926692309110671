/**
 * A shared store may have to stop a page to read a row synchronously. Where a caller can wait, these functions let the store
 * load the rows ahead. They change no result.
 */
import { joinBytes, textToBytes } from "@aspenjs/runtime/internal";
import { keyRange } from "../entries/entry-id.ts";
import type { StoreSharing } from "../ports/store-sharing.ts";
import { numberBytes } from "../rows/table.ts";
import type { EntrySet } from "./entry-set.ts";

/** Rules, which follow the newest entry; settings and positions of peers; waiting entries. */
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
