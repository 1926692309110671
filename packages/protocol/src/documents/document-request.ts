/** Requests of clients about the documents of a cluster. `document-answer.ts` has their answers. */
import {
  DOCUMENT_ACCESSES,
  limits,
  type DocumentGrant,
  type DocumentSettingsChange,
  type DocumentWrite,
} from "@aspenjs/api";
import { DecodeError, type Row, type RowReader } from "@aspenjs/codec";
import { emptyMessage, type MessageCodec } from "../fields/message-codec.ts";
import { integerCell, keyCell, readKey, readValue, valueCell } from "../fields/scalars.ts";
import { protocolLimits } from "../limits.ts";
import { priorityCell, readDocumentName, readPrefixes, readPriority } from "./document-cells.ts";

const { documentChangesMax, documentGrantsMax, documentTicketBytesMax, documentWaitMsMax, ticketTtlMsMax } =
  protocolLimits;

export interface ListDocumentsRequest {
  readonly kind: "listDocuments";
}

/** Asks what the copies of the answering node hold back. */
interface ListHeldBackRequest {
  readonly kind: "listHeldBack";
}

export interface CreateDocumentRequest {
  readonly kind: "createDocument";
  readonly name: string;
  /** Makes the cluster a copy of a document that exists. */
  readonly ticket: string | undefined;
  readonly settings: DocumentSettingsChange;
}

export interface ChangeDocumentRequest {
  readonly kind: "changeDocument";
  readonly name: string;
  readonly settings: DocumentSettingsChange;
}

export interface RemoveDocumentRequest {
  readonly kind: "removeDocument";
  readonly name: string;
}

/** Asks for a ticket with which others get a copy. */
export interface ShareDocumentRequest {
  readonly kind: "shareDocument";
  readonly name: string;
  readonly grants: readonly DocumentGrant[];
  readonly ttlMs: number | undefined;
}

export interface RevokeDocumentTicketRequest {
  readonly kind: "revokeDocumentTicket";
  readonly name: string;
  /** Its text, or the id of its author. */
  readonly ticket: string;
}

export interface ReadDocumentRequest {
  readonly kind: "readDocument";
  readonly name: string;
  readonly key: string;
}

export interface ScanDocumentRequest {
  readonly kind: "scanDocument";
  readonly name: string;
  readonly prefix: string;
  /** The last key of the page before. */
  readonly after: string | undefined;
  readonly limit: number;
}

export interface WriteDocumentRequest {
  readonly kind: "writeDocument";
  readonly name: string;
  readonly changes: readonly DocumentWrite[];
}

/** A place in the order in which entries came to one copy. */
export interface DocumentPosition {
  /** The peer that has the copy. */
  readonly peerId: string;
  readonly position: number;
}

/** Asks for the changes behind a position, and waits for one if there is none yet. */
export interface FollowDocumentRequest {
  readonly kind: "followDocument";
  readonly name: string;
  /** `undefined`: asks for the current position, without any change. */
  readonly after: DocumentPosition | undefined;
  readonly waitMs: number;
}

/** Has the answering node compare its copy with all connected peers, and the leader all exported or imported keys. */
export interface SynchronizeDocumentRequest {
  readonly kind: "synchronizeDocument";
  readonly name: string;
}

/** Asks which document a key was imported from. */
export interface KeyOriginRequest {
  readonly kind: "keyOrigin";
  readonly key: string;
}

export interface DocumentRequestByKind {
  readonly listDocuments: ListDocumentsRequest;
  readonly listHeldBack: ListHeldBackRequest;
  readonly createDocument: CreateDocumentRequest;
  readonly changeDocument: ChangeDocumentRequest;
  readonly removeDocument: RemoveDocumentRequest;
  readonly shareDocument: ShareDocumentRequest;
  readonly revokeDocumentTicket: RevokeDocumentTicketRequest;
  readonly readDocument: ReadDocumentRequest;
  readonly scanDocument: ScanDocumentRequest;
  readonly writeDocument: WriteDocumentRequest;
  readonly followDocument: FollowDocumentRequest;
  readonly synchronizeDocument: SynchronizeDocumentRequest;
  readonly keyOrigin: KeyOriginRequest;
}

export type DocumentRequest = DocumentRequestByKind[keyof DocumentRequestByKind];

export const DOCUMENT_REQUEST_CODECS: {
  readonly [Kind in keyof DocumentRequestByKind]: MessageCodec<DocumentRequestByKind[Kind]>;
} = {
  listDocuments: emptyMessage({ kind: "listDocuments" }),
  listHeldBack: emptyMessage({ kind: "listHeldBack" }),
  createDocument: {
    cells: ({ name, ticket, settings }) => [name, ticket ?? null, ...settingsCells(settings)],
    read: (row) => ({
      kind: "createDocument",
      name: readDocumentName(row),
      ticket: row.optional((cells) => cells.text("ticket", documentTicketBytesMax)),
      settings: readSettings(row),
    }),
  },
  changeDocument: {
    cells: ({ name, settings }) => [name, ...settingsCells(settings)],
    read: (row) => ({ kind: "changeDocument", name: readDocumentName(row), settings: readSettings(row) }),
  },
  removeDocument: {
    cells: ({ name }) => [name],
    read: (row) => ({ kind: "removeDocument", name: readDocumentName(row) }),
  },
  shareDocument: {
    cells: ({ name, grants, ttlMs }) => [name, grants.map(({ access, prefix }) => [access, prefix]), ttlMs ?? null],
    read: (row) => ({
      kind: "shareDocument",
      name: readDocumentName(row),
      grants: row.list("grants", documentGrantsMax, (items) => readGrant(items.row("grant"))),
      ttlMs: row.optional((cells) => cells.integer("ttlMs", 1, ticketTtlMsMax)),
    }),
  },
  revokeDocumentTicket: {
    cells: ({ name, ticket }) => [name, ticket],
    read: (row) => ({
      kind: "revokeDocumentTicket",
      name: readDocumentName(row),
      ticket: row.text("ticket", documentTicketBytesMax),
    }),
  },
  readDocument: {
    cells: ({ name, key }) => [name, keyCell(key)],
    read: (row) => ({ kind: "readDocument", name: readDocumentName(row), key: readKey(row) }),
  },
  scanDocument: {
    cells: ({ name, prefix, after, limit }) => [
      name,
      prefix,
      after ?? null,
      integerCell("a limit", limit, 1, documentChangesMax),
    ],
    read: (row) => ({
      kind: "scanDocument",
      name: readDocumentName(row),
      prefix: row.text("prefix", limits.keyBytesMax),
      after: row.optional(readKey),
      limit: row.integer("limit", 1, documentChangesMax),
    }),
  },
  writeDocument: {
    cells: ({ name, changes }) => [name, changes.map(writeRow)],
    read: (row) => ({
      kind: "writeDocument",
      name: readDocumentName(row),
      changes: row.list("changes", documentChangesMax, (items) => readWrite(items.row("change"))),
    }),
  },
  followDocument: {
    cells: ({ name, after, waitMs }) => [
      name,
      after === undefined ? null : positionRow(after),
      integerCell("a time", waitMs, 0, documentWaitMsMax),
    ],
    read: (row) => ({
      kind: "followDocument",
      name: readDocumentName(row),
      after: row.optional((cells) => readPosition(cells.row("after"))),
      waitMs: row.integer("waitMs", 0, documentWaitMsMax),
    }),
  },
  synchronizeDocument: {
    cells: ({ name }) => [name],
    read: (row) => ({ kind: "synchronizeDocument", name: readDocumentName(row) }),
  },
  keyOrigin: {
    cells: ({ key }) => [keyCell(key)],
    read: (row) => ({ kind: "keyOrigin", key: readKey(row) }),
  },
};

function settingsCells({
  exportedPrefixes,
  priority,
  isEnabled,
  prefixes,
  excludedPrefixes,
}: DocumentSettingsChange): Row {
  return [
    exportedPrefixes ?? null,
    priority === undefined ? null : priorityCell(priority),
    isEnabled ?? null,
    prefixes ?? null,
    excludedPrefixes ?? null,
  ];
}

function readSettings(row: RowReader): DocumentSettingsChange {
  const settings = {
    exportedPrefixes: row.optional((cells) => readPrefixes(cells, "exportedPrefixes")),
    priority: row.optional(readPriority),
    isEnabled: row.optional((cells) => cells.boolean("isEnabled")),
    prefixes: row.optional((cells) => readPrefixes(cells, "prefixes")),
    excludedPrefixes: row.optional((cells) => readPrefixes(cells, "excludedPrefixes")),
  };
  return Object.fromEntries(Object.entries(settings).filter(([, value]) => value !== undefined));
}

function readGrant(row: RowReader): DocumentGrant {
  const grant = { access: row.word("access", DOCUMENT_ACCESSES), prefix: row.text("prefix", limits.keyBytesMax) };
  row.end();
  return grant;
}

const WRITE_KINDS = ["put", "delete", "deletePrefix"] as const satisfies readonly DocumentWrite["kind"][];

function writeRow(change: DocumentWrite): Row {
  return [change.kind, change.key, change.kind === "put" ? valueCell(change.value) : null];
}

function readWrite(row: RowReader): DocumentWrite {
  const kind = row.word("kind", WRITE_KINDS);
  const key = row.text("key", limits.keyBytesMax);
  const value = row.optional(readValue);
  row.end();
  if (kind === "put" && value !== undefined) return { kind, key, value };
  if (kind === "put" || value !== undefined) throw new DecodeError("only a put has a value");
  return { kind, key };
}

export function positionRow({ peerId, position }: DocumentPosition): Row {
  return [peerId, integerCell("a position", position)];
}

/** Reads the row to its end. @throws DecodeError */
export function readPosition(row: RowReader): DocumentPosition {
  const position = {
    peerId: row.text("peerId", protocolLimits.peerIdBytesMax),
    position: row.integer("position"),
  };
  row.end();
  return position;
}
