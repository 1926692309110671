/**
 * The catalog of a cluster's documents in the replicated state. It is one list under a single key. From write level 4
 * on, a document that is not in the list has a key of its own. The catalog contains the private keys that make every
 * member an equal replica of a document. Clients cannot read it, because it is stored under system keys.
 */
import { DecodeError, decodeRow, encodeRow, type Row, type RowReader } from "@aspenjs/codec";
import { CellParser } from "@aspenjs/codec/internal";
import { limits, type DocumentSettings, type KeyValuePair } from "@aspenjs/kv";
import { SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import type { PeerAddress, SnapshotReader } from "@aspenjs/ports";
import { decodeBackupEntries } from "../backup/backup-contents.ts";
import { readAddresses, readPeerId } from "../fields/node-identity.ts";
import { isStrictlyAscending } from "../fields/scalars.ts";
import { protocolLimits } from "../limits.ts";
import { importRow, keyIdCell, readDocumentName, readImport, readKeyId, readPrefixes } from "./document-cells.ts";

export interface CatalogedDocument extends DocumentSettings {
  readonly name: string;
  readonly documentId: string;
  readonly keys: Uint8Array;
  /** Peers outside of the cluster that have the document. */
  readonly peers: readonly PeerAddress[];
}

export interface DocumentCatalog {
  /** The documents, sorted by name. */
  readonly documents: readonly CatalogedDocument[];
  /** The ids of removed documents, oldest first. Members delete their replicas of these documents. */
  readonly removedIds: readonly string[];
}

export const DOCUMENT_CATALOG_KEY = `${SYSTEM_KEY_PREFIX}documents`;
/** This prefix and a document's name form a key whose value is a catalog with only that document. */
export const DOCUMENT_ROW_PREFIX = `${DOCUMENT_CATALOG_KEY}/by-name/`;
/** This prefix and a document's id form a key whose value is the document's name, or empty after its removal. */
export const DOCUMENT_ID_PREFIX = `${DOCUMENT_CATALOG_KEY}/by-id/`;

const VERSION = 1;
const CATALOG_CELLS = 3;
const { documentsMax, removedDocumentsMax, documentKeysBytesMax, documentPeersMax } = protocolLimits;
/**
 * The cell limit for decoding a catalog. It allows all documents with all their prefixes, and as many peers as fit into
 * a value.
 */
const CELLS_MAX = 500_000;

export function encodeDocumentCatalog({ documents, removedIds }: DocumentCatalog): Uint8Array {
  return encodeRow([VERSION, documents.map(documentRow), removedIds.map(keyIdCell)]);
}

/** @throws DecodeError on anything that `encodeDocumentCatalog` does not write */
export function decodeDocumentCatalog(bytes: Uint8Array): DocumentCatalog {
  // Parsing up to half a million cells is slow, so bytes that do not start like a catalog are rejected first.
  if (!new CellParser(bytes, 1).skipsListHead(CATALOG_CELLS)) throw new DecodeError("not a list of documents");
  const row = decodeRow(bytes, limits.valueBytesMax, CELLS_MAX);
  row.integer("version", VERSION, VERSION);
  const documents = row.list("documents", documentsMax, (items) => readDocument(items.row("document")));
  const removedIds = row.list("removedIds", removedDocumentsMax, (items) => readKeyId(items, "removedId"));
  row.end();
  if (!isStrictlyAscending(documents.map(({ name }) => name))) throw new DecodeError("documents are out of order");
  return { documents, removedIds };
}

/** Returns the two entries, one by id and one by name, that store a document outside the catalog's single list. */
export function documentEntries(document: CatalogedDocument): readonly [KeyValuePair, KeyValuePair] {
  return [
    { key: DOCUMENT_ID_PREFIX + document.documentId, value: new TextEncoder().encode(document.name) },
    {
      key: DOCUMENT_ROW_PREFIX + document.name,
      value: encodeDocumentCatalog({ documents: [document], removedIds: [] }),
    },
  ] as const;
}

/**
 * Reads all documents from a snapshot. `namesById` has the ids of the documents with their own keys, and of removed
 * ones.
 */
export async function documentsIn(snapshot: Pick<SnapshotReader, "entriesAfter">) {
  const documents: CatalogedDocument[] = [];
  /** The name is empty for a document that was removed. */
  const namesById = new Map<string, string>();
  // This start key sorts after the `document-issuers/` keys and just before the catalog's keys.
  let page = await snapshot.entriesAfter(`${SYSTEM_KEY_PREFIX}document.`);
  while (page !== undefined) {
    for (const { key, value } of decodeBackupEntries(page.part)) {
      if (!key.startsWith(DOCUMENT_CATALOG_KEY)) return { documents, namesById };
      if (key.startsWith(DOCUMENT_ID_PREFIX)) {
        namesById.set(key.slice(DOCUMENT_ID_PREFIX.length), new TextDecoder().decode(value));
        continue;
      }
      const list = decodeDocumentCatalog(value);
      documents.push(...list.documents);
      for (const documentId of list.removedIds) namesById.set(documentId, "");
    }
    page = await snapshot.entriesAfter(page.lastKey);
  }
  return { documents, namesById };
}

function documentRow({ name, documentId, keys, peers, exportedPrefixes, imported }: CatalogedDocument): Row {
  return [
    name,
    keyIdCell(documentId),
    keys,
    peers.map(({ peerId, addresses }) => [peerId, addresses]),
    exportedPrefixes,
    imported === undefined ? null : importRow(imported),
  ];
}

function readDocument(row: RowReader): CatalogedDocument {
  const document = {
    name: readDocumentName(row),
    documentId: readKeyId(row, "documentId"),
    keys: row.bytes("keys", documentKeysBytesMax),
    peers: row.list("peers", documentPeersMax, (items) => readPeer(items.row("peer"))),
    exportedPrefixes: readPrefixes(row, "exportedPrefixes"),
    imported: row.optional((cells) => readImport(cells.row("imported"))),
  };
  row.end();
  return document;
}

function readPeer(row: RowReader): PeerAddress {
  const peer = { peerId: readPeerId(row), addresses: readAddresses(row) };
  row.end();
  return peer;
}
