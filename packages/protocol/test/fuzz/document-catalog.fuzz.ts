import { DecodeError } from "@aspenjs/codec";
import { defineTarget, throwing } from "@aspenjs/fuzz";
import { limits } from "@aspenjs/kv";
import {
  decodeDocumentCatalog,
  encodeDocumentCatalog,
  type DocumentCatalog,
} from "../../src/documents/document-catalog.ts";
import { documentCatalog } from "../values/document-values.ts";

const DOCUMENT = {
  name: "notes",
  documentId: "ab".repeat(32),
  keys: Buffer.from("keys"),
  peers: [{ peerId: "peer-1", addresses: ["/ip4/127.0.0.1/tcp/7600"] }],
};

export const target = defineTarget<DocumentCatalog>({
  name: "protocol/document-catalog",
  decodes: "the documents of a cluster, in the replicated state",
  covers: ["decodeDocumentCatalog", "readDocumentName", "readImport", "readKeyId", "readPrefixes"],
  frameBytesMax: limits.valueBytesMax,
  amplification: { times: 64, reason: "a cell of one byte takes a place in a list, and short texts are many" },
  seeds: () => {
    const imported = { priority: 100, isEnabled: true, prefixes: ["app/"], excludedPrefixes: [] };
    return [
      { documents: [], removedIds: [DOCUMENT.documentId] },
      { documents: [{ ...DOCUMENT, exportedPrefixes: ["app/"], imported: undefined }], removedIds: [] },
      { documents: [{ ...DOCUMENT, exportedPrefixes: [], imported }], removedIds: [] },
    ].map(encodeDocumentCatalog);
  },
  values: documentCatalog,
  decode: throwing(decodeDocumentCatalog, DecodeError),
  encode: { form: "canonical", write: encodeDocumentCatalog },
  check: ({ documents }) => {
    const names = documents.map(({ name }) => name);
    if (names.join() !== [...new Set(names)].toSorted().join()) throw new Error("the names do not ascend");
  },
  canaries: [
    {
      name: "documents out of order",
      file: "packages/protocol/src/documents/document-catalog.ts",
      find: '  if (!isStrictlyAscending(documents.map(({ name }) => name))) throw new DecodeError("documents are out of order");\n',
      replace: "",
    },
    {
      name: "cells after an import",
      file: "packages/protocol/src/documents/document-cells.ts",
      find: "  row.end();\n  return imported;",
      replace: "  return imported;",
    },
  ],
});
