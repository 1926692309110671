import { assertNoSurplus } from "@aspenjs/kv/internal";
import { anExactObject, aText } from "@aspenjs/runtime/internal";
import { createSystemClock } from "@aspenjs/runtime/system";
import { openingOptions } from "../document/document-options.ts";
import { preloadOpening } from "../document/preloading.ts";
import { firstTicket } from "../document/replica.ts";
import type { DocumentOptions, SharedDocument } from "../document/shared-document.ts";
import { setMarked } from "../pages/replica-marks.ts";
import { removeRescuedEdits } from "../pages/rescued-edits.ts";
import { STORAGE_NAMES } from "../pages/storage-names.ts";
import { deleteDatabase } from "./database.ts";
import { databaseNameOf, openStore } from "./open-store.ts";
import { startDocument } from "./start-document.ts";
import { IndexedDbValues } from "./values/indexeddb-values.ts";
import { deleteWithValues } from "./values/value-database.ts";
import { collectValueGarbage } from "./values/value-garbage.ts";

const OPTIONS = openingOptions({ name: aText() });
const DELETION_OPTIONS = anExactObject({ name: aText() });

/** The name of a document in a browser, and the options that every document has. */
export interface IndexedDbDocumentOptions extends DocumentOptions {
  /** Names one replica among those of this origin. All tabs and workers that open the name share that replica. */
  readonly name: string;
}

/**
 * Opens the replica with this name. If there is none yet, it creates a replica of the ticket's document, or without a
 * ticket a new document. A new ticket for the same document replaces the stored one, and keeps all changes.
 * @throws AspenError `conflict` if the replica belongs to another document, `disk_full`, `corrupt`, `unsupported` for a
 * later format or outside of a secure context, or once `not_found` after the browser has removed the replica
 * @example
 * const notes = await openDocument({ name: "notes", ticket });
 * await notes.put("title", "Trees");
 */
export async function openDocument(
  options: Omit<IndexedDbDocumentOptions, "ticket"> & {
    /** A ticket, or a function that is called to get one when the replica is new and whenever it needs a new one. */
    readonly ticket?: string | (() => string | Promise<string>);
  },
): Promise<SharedDocument> {
  assertNoSurplus<typeof openDocument>("openDocument", 1, arguments);
  const databaseName = databaseNameOf(options);
  OPTIONS(options, "options");
  const { name: _name, ticket, ...others } = options;
  const store = await openStore(databaseName);
  try {
    const clock = createSystemClock();
    const values = options.values ?? new IndexedDbValues(databaseName);
    const { wallMs = () => clock.wallMs() } = others;
    await preloadOpening(store);
    const first = await firstTicket(store, ticket, clock);
    const document = await startDocument(store, { ...others, wallMs, ...first, values });
    if (typeof ticket === "function") document.replica.renewWith(ticket, clock);
    if (values instanceof IndexedDbValues) void collectValueGarbage(values, document, clock);
    STORAGE_NAMES.set(document, databaseName);
    return document;
  } catch (error) {
    await store.close();
    throw error;
  }
}

/**
 * Removes the replica with this name from the browser, with its keys and the changes that were not synchronized. In
 * tabs that have it open, calls then fail with `not_found`. A name without a replica is not an error.
 * @throws AspenError `timeout` if another tab uses the replica and does not respond
 */
export async function deleteDocument(options: { readonly name: string }): Promise<void> {
  const databaseName = databaseNameOf(options);
  DELETION_OPTIONS(options, "options");
  await deleteWithValues(databaseName, async () => {
    setMarked(databaseName, false);
    // The edits in localStorage are removed after a timeout too, because the browser still deletes the database later.
    await deleteDatabase(databaseName).finally(() => removeRescuedEdits(databaseName));
  });
}
