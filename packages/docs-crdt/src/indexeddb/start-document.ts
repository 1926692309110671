import { AspenError } from "@aspenjs/runtime";
import { preloadOpening } from "../document/preloading.ts";
import { SharedDocument, type DocumentOptions } from "../document/shared-document.ts";
import type { LogStore } from "./log/log-store.ts";

/** Reads the document of a store, or creates it. */
export async function startDocument(store: LogStore, options: DocumentOptions): Promise<SharedDocument> {
  await preloadOpening(store);
  let attempted: SharedDocument | undefined;
  // The document is created under the tabs' lock, so that two tabs that create it at once get the same keys.
  const starting = store.inTurn(() => (attempted = new SharedDocument(store, options)));
  const document = await starting.catch((error: unknown) => {
    // An existing replica opens even if the storage is too full to save a newer ticket. The ticket works without being
    // stored, and may be the only way to get the replica's changes to its peers.
    if (AspenError.isCode(error, "disk_full") && attempted !== undefined && store.usedBytes > 0) return attempted;
    throw error;
  });
  const { replica } = document;
  replica.admitDue();
  // Wait until the future-dated entries that are now due are committed. A full storage only delays them.
  if (replica.incoming.waitingCount > 0) await Promise.allSettled([store.flush()]);
  replica.assertUsable();
  return document;
}
