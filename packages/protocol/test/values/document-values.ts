import { limits, type DocumentChange, type DocumentSettingsChange, type DocumentWrite } from "@aspenjs/kv";
import { DOCUMENT_ACCESSES, documentNameProblem } from "@aspenjs/kv/internal";
import * as fc from "fast-check";
import type { DocumentCatalog } from "../../src/documents/document-catalog.ts";
import { protocolLimits } from "../../src/index.ts";
import type { DocumentRequestByKind } from "../../src/operations/request-types.ts";

const plain = { noNullPrototype: true } as const;
const optional = <Value>(value: fc.Arbitrary<Value>) => fc.option(value, { nil: undefined });
const text = fc.string({ unit: "grapheme", maxLength: 8 });
const key = fc.string({ unit: "grapheme", minLength: 1, maxLength: 8 });
const bytes = fc.uint8Array({ maxLength: 8 });
const count = fc.maxSafeNat();

const documentName = key.filter((name) => documentNameProblem(name) === undefined);
export const keyId = fc
  .uint8Array({ minLength: 32, maxLength: 32 })
  .map((digits) => Buffer.from(digits).toString("hex"));
const prefixes = fc.array(text, { maxLength: 3 });
const priority = fc.nat({ max: protocolLimits.documentPriorityMax });
const imported = { priority, isEnabled: fc.boolean(), prefixes, excludedPrefixes: prefixes };
const settings: fc.Arbitrary<DocumentSettingsChange> = fc.record(
  { exportedPrefixes: prefixes, ...imported },
  { ...plain, requiredKeys: [] },
);
const write: fc.Arbitrary<DocumentWrite> = fc.oneof(
  fc.record({ kind: fc.constant("put" as const), key, value: bytes }, plain),
  fc.record({ kind: fc.constantFrom("delete" as const, "deletePrefix" as const), key: text }, plain),
);
const position = fc.record({ peerId: text, position: count }, plain);

export const documentRequests: {
  readonly [Kind in keyof DocumentRequestByKind]: fc.Arbitrary<Omit<DocumentRequestByKind[Kind], "kind">>;
} = {
  listHeldBack: fc.constant({}),
  pageDocuments: fc.record(
    { prefix: documentName, after: documentName, limit: fc.integer({ min: 1, max: 1_000 }), isWatched: fc.boolean() },
    plain,
  ),
  ensureDocument: fc.record({ name: documentName }, plain),
  createDocument: fc.record({ name: documentName, ticket: optional(text), settings }, plain),
  changeDocument: fc.record({ name: documentName, settings }, plain),
  removeDocument: fc.record({ name: documentName }, plain),
  shareDocument: fc.record(
    {
      name: documentName,
      grants: fc.array(fc.record({ access: fc.constantFrom(...DOCUMENT_ACCESSES), prefix: text }, plain), {
        maxLength: 3,
      }),
      ttlMs: optional(fc.integer({ min: 1, max: protocolLimits.ticketTtlMsMax })),
    },
    plain,
  ),
  readDocument: fc.record({ name: documentName, key }, plain),
  scanDocument: fc.record(
    {
      name: documentName,
      prefix: text,
      after: optional(key),
      limit: fc.integer({ min: 1, max: protocolLimits.documentChangesMax }),
    },
    plain,
  ),
  writeDocument: fc.record({ name: documentName, changes: fc.array(write, { maxLength: 3 }) }, plain),
  followDocument: fc.record(
    { name: documentName, after: optional(position), waitMs: fc.nat({ max: protocolLimits.documentWaitMsMax }) },
    plain,
  ),
  synchronizeDocument: fc.record({ name: documentName }, plain),
  revokeDocumentTicket: fc.record({ name: documentName, ticket: text }, plain),
  keyOrigin: fc.record({ key }, plain),
};

const documentValue = fc.record(
  {
    kind: fc.constant("put" as const),
    key,
    author: keyId,
    timeUs: count,
    byteLength: fc.nat({ max: limits.blobBytesMax }),
    value: optional(bytes),
  },
  plain,
);
const change: fc.Arbitrary<DocumentChange> = fc.oneof(
  documentValue,
  fc.record(
    {
      kind: fc.constantFrom("delete" as const, "deletePrefix" as const),
      key: text,
      author: keyId,
      timeUs: count,
    },
    plain,
  ),
);
const transfer = fc.record(
  {
    waitingKeys: count,
    equalForMs: optional(count),
    changedKeys: count,
    localKeys: count,
    outrankedKeys: count,
    unfitKeys: count,
    problem: optional(text),
  },
  plain,
);
const documentSettings = { exportedPrefixes: prefixes, imported: optional(fc.record(imported, plain)) };
const status = fc.record(
  {
    name: documentName,
    documentId: keyId,
    isOwned: fc.boolean(),
    entryCount: count,
    fingerprint: keyId,
    peerCount: count,
    ...documentSettings,
    transfer: optional(transfer),
  },
  plain,
);

export const documentAnswers = {
  ensureDocument: fc.constant(undefined),
  pageDocuments: fc.record({ documents: fc.array(status, { maxLength: 3 }), isTruncated: fc.boolean() }, plain),
  listHeldBack: fc.array(fc.record({ name: documentName, reasons: fc.array(text, { maxLength: 3 }) }, plain), {
    maxLength: 3,
  }),
  readDocument: optional(documentValue),
  scanDocument: fc.record({ values: fc.array(documentValue, { maxLength: 3 }), isTruncated: fc.boolean() }, plain),
  followDocument: fc.record({ changes: fc.array(change, { maxLength: 3 }), position }, plain),
  synchronizeDocument: fc.record({ equalPeers: count, failedPeers: count }, plain),
  keyOrigin: optional(
    fc.record({ document: optional(documentName), documentId: keyId, isCurrent: fc.boolean() }, plain),
  ),
};

const cataloged = fc.record(
  {
    name: documentName,
    documentId: keyId,
    keys: bytes,
    peers: fc.array(fc.record({ peerId: text, addresses: fc.array(text, { maxLength: 2 }) }, plain), { maxLength: 2 }),
    ...documentSettings,
  },
  plain,
);

export const documentCatalog: fc.Arbitrary<DocumentCatalog> = fc.record(
  {
    documents: fc
      .uniqueArray(cataloged, { maxLength: 3, selector: ({ name }) => name })
      .map((documents) => documents.toSorted((left, right) => (left.name < right.name ? -1 : 1))),
    removedIds: fc.array(keyId, { maxLength: 3 }),
  },
  plain,
);
