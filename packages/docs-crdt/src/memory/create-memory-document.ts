import { assertKnownOptions } from "@aspenjs/kv/internal";
import { SharedDocument, type DocumentOptions } from "../document/shared-document.ts";
import { MemoryStore } from "./memory-store.ts";

/** Creates a replica of a document in memory. Without a ticket or keys, it creates a new document. */
export function createMemoryDocument(options: DocumentOptions = {}): SharedDocument {
  assertKnownOptions(
    options,
    ["ticket", "keys", "wallMs", "random", "values", "room"],
    "createMemoryDocument({ ticket })",
  );
  return new SharedDocument(new MemoryStore(), options);
}
