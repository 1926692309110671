import { assertNoSurplus } from "@aspenjs/kv/internal";
import { createSystemClock } from "@aspenjs/runtime/system";
import { A_BOOLEAN, aText, optional } from "@aspenjs/runtime/internal";
import { assertNoTicket } from "@aspenjs/runtime/internal/fs";
import { assertText } from "../document/arguments.ts";
import { openingOptions } from "../document/document-options.ts";
import { firstTicket } from "../document/replica.ts";
import { SharedDocument, type DocumentOptions } from "../document/shared-document.ts";
import { SqliteStore } from "./sqlite-store.ts";

const OPTIONS = openingOptions({ path: aText(), isDirectoryLocked: optional(A_BOOLEAN) });

/** The file of a document, and the options that every document has. */
export interface SqliteDocumentOptions extends DocumentOptions {
  /**
   * The path of a file for this document alone, which is created if it is missing. One process at a time can open it.
   */
  readonly path: string;
  /**
   * Whether the caller already holds a lock that keeps other processes out of the directory. On Linux, this saves
   * starting a process to lock the file.
   */
  readonly isDirectoryLocked?: boolean;
}

/**
 * Opens the document in the file. If there is none yet, it creates a replica of the ticket's document, or without a
 * ticket a new document.
 * @throws AspenError `conflict` if the file is open already or holds another document, `disk_full`, `corrupt`, or
 * `unsupported` for a later format
 * @example
 * const notes = await openDocument({ path: "notes.sqlite" });
 * await notes.put("title", "Trees");
 */
export async function openDocument(
  given: Omit<SqliteDocumentOptions, "ticket"> & {
    /** A ticket, or a function that is called to get one when the replica is new and whenever it needs a new one. */
    readonly ticket?: string | (() => string | Promise<string>);
  },
): Promise<SharedDocument> {
  assertNoSurplus<typeof openDocument>("openDocument", 1, arguments);
  assertText(
    "the path",
    (given as Partial<typeof given> | undefined)?.path,
    'await openDocument({ path: "notes.sqlite", ticket })',
  );
  OPTIONS(given, "options");
  const { path, isDirectoryLocked = false, ticket, wallMs = () => Date.now(), ...options } = given;
  assertNoTicket(path);
  const store = await SqliteStore.open(path, { isDirectoryLocked });
  try {
    const clock = createSystemClock();
    const first = await firstTicket(store, ticket, clock);
    const document = new SharedDocument(store, { wallMs, ...options, ...first });
    if (typeof ticket === "function") document.replica.renewWith(ticket, clock);
    // Flush before returning, because the private keys of a new document exist nowhere else.
    await store.flush();
    document.replica.admitDue();
    await document.replica.flush();
    return document;
  } catch (error) {
    await store.close();
    throw error;
  }
}
