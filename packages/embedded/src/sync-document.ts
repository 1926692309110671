import type { SharedDocument } from "@aspenjs/docs-crdt";
import { assertNoSurplus } from "@aspenjs/kv/internal";
import { outsideContext } from "@aspenjs/runtime/internal";
import type { SyncDocumentOptions, SyncHandle } from "./documents/sync-handle.ts";

/**
 * Keeps a local replica of a document in sync with one of its peers, large values included, until the returned handle
 * or the document is closed. It does not wait for the network, and connects again by itself. On Node.js it keeps the
 * process running.
 * @throws AspenError `invalid_request` for wrong arguments; why the document cannot be used
 * @example
 * const sync = await syncDocument(notes); await sync.whenSynced();
 */
export async function syncDocument(document: SharedDocument, options?: SyncDocumentOptions): Promise<SyncHandle> {
  assertNoSurplus<typeof syncDocument>("syncDocument", 2, arguments);
  const loaded = await outsideContext(() => import("./system/start-sync.ts"));
  return loaded.syncDocument(document, options);
}
