/** Answers to the requests of `document-request.ts`. */
import {
  limits,
  type DocumentChange,
  type DocumentDeletion,
  type DocumentStatus,
  type DocumentSynchronization,
  type DocumentValue,
  type KeyOrigin,
  type KeyTransfer,
} from "@aspenjs/api";
import type { Row, RowReader } from "@aspenjs/codec";
import { emptyMessage, type MessageCodec } from "../fields/message-codec.ts";
import { errorMessageCell, integerCell, keyCell, readErrorMessage, readKey } from "../fields/scalars.ts";
import { protocolLimits } from "../limits.ts";
import { importRow, keyIdCell, readDocumentName, readImport, readKeyId, readPrefixes } from "./document-cells.ts";
import { positionRow, readPosition, type DocumentPosition } from "./document-request.ts";

const { documentChangesMax, documentsMax, documentTicketBytesMax } = protocolLimits;

/** Bound the answer for a cluster in which every document has reasons. */
const REASONS_MAX = 3;
const REASON_CHARACTERS_MAX = 200;

export interface DocumentPage {
  /** In the order of their keys. */
  readonly values: readonly DocumentValue[];
  readonly isTruncated: boolean;
}

export interface DocumentNews {
  readonly changes: readonly DocumentChange[];
  /** The current one, or that of the last change. */
  readonly position: DocumentPosition;
}

export interface DocumentAnswerByKind {
  /** In the order of their names. */
  readonly listDocuments: readonly DocumentStatus[];
  /** Only the documents that have a reason. */
  readonly listHeldBack: readonly { readonly name: string; readonly reasons: readonly string[] }[];
  readonly createDocument: DocumentStatus;
  readonly changeDocument: DocumentStatus;
  /** The answer has no fields. */
  readonly removeDocument: undefined;
  /** The text of the ticket. */
  readonly shareDocument: string;
  /** The answer has no fields. */
  readonly revokeDocumentTicket: undefined;
  /** `undefined`: the key has no value. */
  readonly readDocument: DocumentValue | undefined;
  readonly scanDocument: DocumentPage;
  /** The answer has no fields. */
  readonly writeDocument: undefined;
  readonly followDocument: DocumentNews;
  readonly synchronizeDocument: DocumentSynchronization;
  /** `undefined`: the key does not exist, or was not imported. */
  readonly keyOrigin: KeyOrigin | undefined;
}

const STATUS: MessageCodec<DocumentStatus> = {
  cells: (status) => [statusRow(status)],
  read: (row) => readStatus(row.row("status")),
};

export const DOCUMENT_ANSWER_CODECS: {
  readonly [Kind in keyof DocumentAnswerByKind]: MessageCodec<DocumentAnswerByKind[Kind]>;
} = {
  listDocuments: {
    cells: (documents) => [documents.map(statusRow)],
    read: (row) => row.list("documents", documentsMax, (items) => readStatus(items.row("status"))),
  },
  listHeldBack: {
    cells: (documents) => [documents.map(({ name, reasons }) => [name, reasons.slice(0, REASONS_MAX).map(reasonCell)])],
    read: (row) => row.list("documents", documentsMax, (items) => readHeldBack(items.row("document"))),
  },
  createDocument: STATUS,
  changeDocument: STATUS,
  removeDocument: emptyMessage(undefined),
  shareDocument: { cells: (ticket) => [ticket], read: (row) => row.text("ticket", documentTicketBytesMax) },
  revokeDocumentTicket: emptyMessage(undefined),
  readDocument: {
    cells: (value) => [value === undefined ? null : valueRow(value)],
    read: (row) => row.optional((cells) => readDocumentValue(cells.row("value"))),
  },
  scanDocument: {
    cells: ({ values, isTruncated }) => [values.map(valueRow), isTruncated],
    read: (row) => ({
      values: row.list("values", documentChangesMax, (items) => readDocumentValue(items.row("value"))),
      isTruncated: row.boolean("isTruncated"),
    }),
  },
  writeDocument: emptyMessage(undefined),
  followDocument: {
    cells: ({ changes, position }) => [changes.map(changeRow), positionRow(position)],
    read: (row) => ({
      changes: row.list("changes", documentChangesMax, (items) => readChange(items.row("change"))),
      position: readPosition(row.row("position")),
    }),
  },
  synchronizeDocument: {
    cells: ({ equalPeers, failedPeers }) => [
      integerCell("a count of peers", equalPeers),
      integerCell("a count of peers", failedPeers),
    ],
    read: (row) => ({ equalPeers: row.integer("equalPeers"), failedPeers: row.integer("failedPeers") }),
  },
  keyOrigin: {
    cells: (origin) => [origin === undefined ? null : originRow(origin)],
    read: (row) => row.optional((cells) => readOrigin(cells.row("origin"))),
  },
};

function statusRow(status: DocumentStatus): Row {
  const { imported, transfer } = status;
  return [
    status.name,
    keyIdCell(status.documentId),
    status.isOwned,
    integerCell("a count of entries", status.entryCount),
    keyIdCell(status.fingerprint),
    integerCell("a count of peers", status.peerCount),
    status.exportedPrefixes,
    imported === undefined ? null : importRow(imported),
    transfer === undefined ? null : transferRow(transfer),
  ];
}

/** Reads the row to its end. @throws DecodeError */
function readStatus(row: RowReader): DocumentStatus {
  const status = {
    name: readDocumentName(row),
    documentId: readKeyId(row, "documentId"),
    isOwned: row.boolean("isOwned"),
    entryCount: row.integer("entryCount"),
    fingerprint: readKeyId(row, "fingerprint"),
    peerCount: row.integer("peerCount"),
    exportedPrefixes: readPrefixes(row, "exportedPrefixes"),
    imported: row.optional((cells) => readImport(cells.row("imported"))),
    transfer: row.optional((cells) => readTransfer(cells.row("transfer"))),
  };
  row.end();
  return status;
}

function reasonCell(reason: string): string {
  const isShort = Buffer.byteLength(reason) <= 3 * REASON_CHARACTERS_MAX;
  return (isShort ? reason : reason.slice(0, REASON_CHARACTERS_MAX)).toWellFormed();
}

function readHeldBack(row: RowReader): DocumentAnswerByKind["listHeldBack"][number] {
  const name = readDocumentName(row);
  const reasons = row.list("reasons", REASONS_MAX, (items) => items.text("reason", 3 * REASON_CHARACTERS_MAX));
  row.end();
  return { name, reasons };
}

function transferRow(transfer: KeyTransfer): Row {
  const { equalForMs, problem } = transfer;
  return [
    integerCell("a count of keys", transfer.waitingKeys),
    equalForMs === undefined ? null : integerCell("a time", Math.floor(equalForMs)),
    integerCell("a count of keys", transfer.changedKeys),
    integerCell("a count of keys", transfer.localKeys),
    integerCell("a count of keys", transfer.outrankedKeys),
    integerCell("a count of keys", transfer.unfitKeys),
    problem === undefined ? null : errorMessageCell(problem),
  ];
}

function readTransfer(row: RowReader): KeyTransfer {
  const transfer = {
    waitingKeys: row.integer("waitingKeys"),
    equalForMs: row.optional((cells) => cells.integer("equalForMs")),
    changedKeys: row.integer("changedKeys"),
    localKeys: row.integer("localKeys"),
    outrankedKeys: row.integer("outrankedKeys"),
    unfitKeys: row.integer("unfitKeys"),
    problem: row.optional(readErrorMessage),
  };
  row.end();
  return transfer;
}

function valueRow({ key, author, timeUs, byteLength, value }: DocumentValue): Row {
  return [keyCell(key), keyIdCell(author), timeUs, byteLength, value ?? null];
}

function readDocumentValue(row: RowReader): DocumentValue {
  const value = {
    kind: "put",
    key: readKey(row),
    author: readKeyId(row, "author"),
    timeUs: row.integer("timeUs"),
    byteLength: row.integer("byteLength", 0, limits.blobBytesMax),
    value: row.optional((cells) => cells.bytes("value", limits.valueBytesMax)),
  } as const;
  row.end();
  return value;
}

const DELETION_KINDS = ["delete", "deletePrefix"] as const satisfies readonly DocumentDeletion["kind"][];

function changeRow(change: DocumentChange): Row {
  if (change.kind === "put") return ["put", valueRow(change)];
  return [change.kind, [change.key, keyIdCell(change.author), change.timeUs]];
}

function readChange(row: RowReader): DocumentChange {
  const kind = row.word("kind", ["put", ...DELETION_KINDS]);
  const cells = row.row("entry");
  row.end();
  if (kind === "put") return readDocumentValue(cells);
  const deletion = {
    kind,
    key: cells.text("key", limits.keyBytesMax),
    author: readKeyId(cells, "author"),
    timeUs: cells.integer("timeUs"),
  };
  cells.end();
  return deletion;
}

function originRow({ document, documentId, isCurrent }: KeyOrigin): Row {
  return [document ?? null, keyIdCell(documentId), isCurrent];
}

function readOrigin(row: RowReader): KeyOrigin {
  const origin = {
    document: row.optional(readDocumentName),
    documentId: readKeyId(row, "documentId"),
    isCurrent: row.boolean("isCurrent"),
  };
  row.end();
  return origin;
}
