import { mkdtemp, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SharedDocument } from "@aspenjs/docs-crdt";
import { MemoryStore } from "@aspenjs/docs-crdt/internal";
import { DOCUMENT_CATALOG_KEY, encodeBackupEntries, encodeDocumentCatalog } from "@aspenjs/protocol/internal";
import { expect, test } from "vitest";
import { DocumentCopies } from "./document-copies.ts";

const [FETCHED, ABSENT] = ["a".repeat(64), "b".repeat(64)];

test("KK4: the copy of a document waits only for content that the backup lacks", async () => {
  let heldBack: readonly string[] = [];
  const copyTo = (path: string) => {
    ({ heldBack } = document);
    return writeFile(path, "a copy");
  };
  const values = { add: () => expect.unreachable(), read: () => expect.unreachable() };
  const document = new SharedDocument(Object.assign(new MemoryStore(), { copyTo }), { values });
  for (const [key, hash] of Object.entries({ fetched: FETCHED, absent: ABSENT })) {
    await document.write([{ kind: "blob", key, hash, byteLength: 20_000 }]);
    document.replica.setMissing(document.replica.set.lastPosition, hash, true);
  }
  const row = { name: "notes", documentId: document.id, keys: document.keys, peers: [], exportedPrefixes: [] };
  const value = encodeDocumentCatalog({ documents: [row], removedIds: [] });
  const part = encodeBackupEntries([
    { key: DOCUMENT_CATALOG_KEY, value, createRevision: 1, modRevision: 1, version: 1 },
  ]);
  const here = new Set<string>();

  const copies = await DocumentCopies.make(
    {
      gather: async () => {},
      catalog: { refresh: () => {}, removedIds: [] },
      keeper: { hold: () => undefined, copyClosed: async () => undefined },
      replicas: { use: (_row, work) => work(document) },
      createTemporaryDirectory: () => mkdtemp(join(tmpdir(), "aspen-copies-")),
    },
    { entriesAfter: async (key) => (key < DOCUMENT_CATALOG_KEY ? { part, lastKey: DOCUMENT_CATALOG_KEY } : undefined) },
    { isHere: (hash) => here.has(hash), fetch: async ({ hash }) => void (hash === FETCHED && here.add(hash)) },
  );
  await copies?.remove();
  expect(heldBack).toEqual(['this copy lacks the content of the key "absent"']);
  expect(copies?.missingKeys).toEqual([{ document: "notes", key: "absent", hash: ABSENT }]);
});
