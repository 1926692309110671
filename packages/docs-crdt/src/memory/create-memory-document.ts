import { assertOptionNames } from "../document/arguments.ts";
import { SharedDocument, type DocumentOptions } from "../document/shared-document.ts";
import { MemoryRows } from "./memory-rows.ts";

/** Creates a replica of a document in memory. Without a ticket or keys, it creates a new document. */
export function createMemoryDocument(options: DocumentOptions = {}): SharedDocument {
  assertOptionNames(
    options,
    ["ticket", "keys", "wallMs", "random", "values", "room"],
    "createMemoryDocument({ ticket })",
  );
  return new SharedDocument(new MemoryRows(), options);
}
