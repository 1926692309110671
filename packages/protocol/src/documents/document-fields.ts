/** The fields of the requests and responses in `document-operations.ts`. */
import { DecodeError, type Row, type RowReader } from "@aspenjs/codec";
import {
  limits,
  type DocumentChange,
  type DocumentGrant,
  type DocumentSettingsChange,
  type DocumentStatus,
  type DocumentValue,
  type DocumentWrite,
  type KeyOrigin,
  type KeyTransfer,
} from "@aspenjs/kv";
import { DOCUMENT_ACCESSES } from "@aspenjs/kv/internal";
import { textByteLength } from "@aspenjs/runtime/internal";
import { emptyMessage } from "../fields/message-codec.ts";
import { readPeerId } from "../fields/node-identity.ts";
import { errorMessageCell, integerCell, readErrorMessage, readValue, valueCell } from "../fields/scalars.ts";
import {
  BOOLEAN,
  cell,
  COUNT,
  KEY,
  nested,
  NUMBER,
  optional,
  plain,
  record,
  text,
  word,
  type Field,
} from "../operations/field.ts";
import {
  importRow,
  keyIdCell,
  priorityCell,
  readDocumentName,
  readImport,
  readKeyId,
  readPrefixes,
  readPriority,
} from "./document-cells.ts";

/** A position in the order in which entries arrived at one replica of a document. */
export interface DocumentPosition {
  /** The peer that has the replica. */
  readonly peerId: string;
  readonly position: number;
}

/**
 * Limits on the reported reasons why a replica holds back entries. They keep the response small even if every document
 * has reasons.
 */
const REASONS_MAX = 3;
const REASON_CHARACTERS_MAX = 200;
const WRITE_KINDS = ["put", "delete", "deletePrefix"] as const satisfies readonly DocumentWrite["kind"][];

export const NAME = plain(readDocumentName);
export const PREFIX = text(limits.keyBytesMax);
export const KEY_ID = cell(keyIdCell, readKeyId);
export const GRANT: Field<DocumentGrant> = record({ access: word(DOCUMENT_ACCESSES), prefix: PREFIX });
export const POSITION: Field<DocumentPosition> = record({ peerId: plain(readPeerId), position: COUNT });
export const ORIGIN: Field<KeyOrigin> = record({ document: optional(NAME), documentId: KEY_ID, isCurrent: BOOLEAN });
export const SETTINGS: Field<DocumentSettingsChange> = { cells: settingsCells, read: readSettings };
export const WRITE = nested(writeRow, readWrite);
export const CHANGE = nested(changeRow, readChange);
export const HELD_BACK = record({ name: NAME, reasons: cell(reasonsCell, readReasons) });

const TRANSFER: Field<KeyTransfer> = record({
  waitingKeys: COUNT,
  equalForMs: optional(cell((timeMs: number) => integerCell("a time", Math.floor(timeMs)), COUNT.read)),
  changedKeys: COUNT,
  localKeys: COUNT,
  outrankedKeys: COUNT,
  unfitKeys: COUNT,
  problem: optional(cell(errorMessageCell, readErrorMessage)),
});

export const STATUS: Field<DocumentStatus> = record({
  name: NAME,
  documentId: KEY_ID,
  isOwned: BOOLEAN,
  entryCount: COUNT,
  fingerprint: KEY_ID,
  peerCount: COUNT,
  exportedPrefixes: plain<readonly string[]>(readPrefixes),
  imported: optional(nested(importRow, readImport)),
  transfer: optional(TRANSFER),
});

export const VALUE: Field<DocumentValue> = record({
  kind: emptyMessage("put" as const),
  key: KEY,
  author: KEY_ID,
  timeUs: NUMBER,
  byteLength: plain((row, name) => row.integer(name, 0, limits.blobBytesMax)),
  value: optional(plain(readValue)),
});

const DELETION = record({ key: PREFIX, author: KEY_ID, timeUs: NUMBER });

function changeRow(change: DocumentChange): Row {
  return [change.kind, ...(change.kind === "put" ? VALUE.cells(change) : DELETION.cells(change))];
}

function readChange(row: RowReader): DocumentChange {
  const kind = row.word("kind", WRITE_KINDS);
  const change = kind === "put" ? VALUE.read(row, "entry") : { kind, ...DELETION.read(row, "entry") };
  row.end();
  return change;
}

function reasonsCell(reasons: readonly string[]): Row {
  return reasons.slice(0, REASONS_MAX).map((reason) => {
    const isShort = textByteLength(reason) <= 3 * REASON_CHARACTERS_MAX;
    return (isShort ? reason : reason.slice(0, REASON_CHARACTERS_MAX)).toWellFormed();
  });
}

function readReasons(row: RowReader): readonly string[] {
  return row.list("reasons", REASONS_MAX, (items) => items.text("reason", 3 * REASON_CHARACTERS_MAX));
}

function settingsCells(settings: DocumentSettingsChange): Row {
  const { exportedPrefixes, priority, isEnabled, prefixes, excludedPrefixes } = settings;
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
