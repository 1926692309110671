import { createMemoryBlobStore } from "@aspenjs/blobs/memory";
import { createMemoryDocument } from "@aspenjs/docs-crdt/memory";
import { expect, test } from "vitest";
import { DocumentValues } from "./document-values.ts";

test("values of a removed document are garbage, also after another document has failed", async () => {
  const store = createMemoryBlobStore({ graceMs: 0, references: () => [] });
  const removed = createMemoryDocument({ values: store });
  const failed = createMemoryDocument();
  await removed.put("film", new Uint8Array(5_000));
  await failed.close();
  const values = new DocumentValues(store);
  expect(() => values.renew([removed, failed])).toThrow("closed");
  values.renew([]);
  await store.collectGarbage();
  expect(store.list()).toEqual([]);
});
