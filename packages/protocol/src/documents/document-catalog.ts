/**
 * The documents of a cluster in the replicated state: one list, and from write level 4 on a row for each document that is not in
 * it. They hold the private keys by which every member is an equal copy. Clients do not see system keys.
 */
import {
  limits,
  SYSTEM_KEY_PREFIX,
  type DocumentSettings,
  type KeyValuePair,
  type PeerAddress,
  type SnapshotReader,
} from "@aspenjs/api";
import { DecodeError, decodeRow, encodeRow, type Row, type RowReader } from "@aspenjs/codec";
import { CellParser } from "@aspenjs/codec/internal";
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
  /** In the order of their names. */
  readonly documents: readonly CatalogedDocument[];
  /** Members delete their copies of these. The latest comes last. */
  readonly removedIds: readonly string[];
}

export const DOCUMENT_CATALOG_KEY = `${SYSTEM_KEY_PREFIX}documents`;
/** Followed by a name. The value is a list of this one document. */
export const DOCUMENT_ROW_PREFIX = `${DOCUMENT_CATALOG_KEY}/by-name/`;
/** Followed by an id. The value is the name of its row, or empty after the document was removed. */
export const DOCUMENT_ID_PREFIX = `${DOCUMENT_CATALOG_KEY}/by-id/`;

const VERSION = 1;
const CATALOG_CELLS = 3;
const { documentsMax, removedDocumentsMax, documentKeysBytesMax, documentPeersMax } = protocolLimits;
/** Enough for all documents with all their prefixes, and as many peers as fit the bytes of a value. */
const CELLS_MAX = 500_000;

export function encodeDocumentCatalog({ documents, removedIds }: DocumentCatalog): Uint8Array {
  return encodeRow([VERSION, documents.map(documentRow), removedIds.map(keyIdCell)]);
}

/** @throws DecodeError on anything that `encodeDocumentCatalog` does not write */
export function decodeDocumentCatalog(bytes: Uint8Array): DocumentCatalog {
  // Half a million cells take a while to parse, so bytes of another kind are refused first.
  if (!new CellParser(bytes, 1).skipsListHead(CATALOG_CELLS)) throw new DecodeError("not a list of documents");
  const row = decodeRow(bytes, limits.valueBytesMax, CELLS_MAX);
  row.integer("version", VERSION, VERSION);
  const documents = row.list("documents", documentsMax, (items) => readDocument(items.row("document")));
  const removedIds = row.list("removedIds", removedDocumentsMax, (items) => readKeyId(items, "removedId"));
  row.end();
  if (!isStrictlyAscending(documents.map(({ name }) => name))) throw new DecodeError("documents are out of order");
  return { documents, removedIds };
}

/** The entries of a document that is not in the list: by its id, and by its name. */
export function documentEntries(document: CatalogedDocument): readonly [KeyValuePair, KeyValuePair] {
  return [
    { key: DOCUMENT_ID_PREFIX + document.documentId, value: new TextEncoder().encode(document.name) },
    {
      key: DOCUMENT_ROW_PREFIX + document.name,
      value: encodeDocumentCatalog({ documents: [document], removedIds: [] }),
    },
  ] as const;
}

/** All documents of a state, with the ids that its rows and removals name. */
export async function documentsIn(snapshot: Pick<SnapshotReader, "entriesAfter">) {
  const documents: CatalogedDocument[] = [];
  /** Empty for a removed document. */
  const namesById = new Map<string, string>();
  // This sorts behind the issuers of tickets, and before the list.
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
