/** What a cluster stores about its files of changes, and about the restore that made it. See SPEC.md, section 11. */
import { decodeRow, encodeRow } from "@aspenjs/codec";
import { mustDecode } from "@aspenjs/codec/internal";
import { limits, type KeyValueEntry, type Revision } from "@aspenjs/kv";
import { COUNT, fields, optional, record, text } from "../operations/field.ts";
import { BACKUP_LEDGER_KEY } from "./backup-ledger.ts";

/** A point in the history of a cluster. Two copies of a cluster that have diverged have different hashes there. */
export interface ChangePosition {
  readonly revision: Revision;
  /** The chain hash over all changes up to the revision, as 16 hex digits. */
  readonly hash: string;
}

/** How far the changes of a cluster are at the destination. The next file of changes begins here. */
export interface ChangeCursor extends ChangePosition {
  readonly seriesId: string;
  /** The revisions after `revision`, up to this one, have changed nothing that a backup holds. */
  readonly readRevision: Revision;
  /** The number of the latest full backup that was begun. The names of the following files have it. */
  readonly backupNumber: number;
  /** The number of the first full backup from which the changes have no gap. */
  readonly baseNumber: number;
  /** Whether the latest full backup was begun at write level 7. */
  readonly hasDeadlines?: boolean;
}

/** The moment to which a restore has brought its cluster. */
export interface RestoreNote {
  /** The full backup from which the restore began. */
  readonly origin: string;
  readonly momentMs: number;
  /** Why later changes at the destination were left out, if any were. */
  readonly problem: string | undefined;
  /** The first revision of the restored cluster. */
  readonly firstRevision: Revision;
  /** The end of the origin's changes, if the restore has applied all of them. The cluster's own changes follow there. */
  readonly end: ChangePosition | undefined;
}

export const CHANGE_CURSOR_KEY = `${BACKUP_LEDGER_KEY}/cursor`;
export const RESTORE_NOTE_KEY = `${BACKUP_LEDGER_KEY}/restored`;

const VERSION = 1;
/** The version of a cursor with `hasDeadlines`. It has the same cells. */
const DEADLINES_VERSION = 2;
const NAME = text(80);
const CURSOR = fields({
  seriesId: NAME,
  revision: COUNT,
  hash: NAME,
  readRevision: COUNT,
  backupNumber: COUNT,
  baseNumber: COUNT,
});
const NOTE = fields({
  origin: NAME,
  momentMs: COUNT,
  problem: optional(text(limits.valueBytesMax)),
  firstRevision: COUNT,
  end: optional(record({ revision: COUNT, hash: NAME })),
});

export function encodeChangeCursor(cursor: ChangeCursor): Uint8Array {
  return encodeRow([cursor.hasDeadlines === true ? DEADLINES_VERSION : VERSION, ...CURSOR.cells(cursor)]);
}

/** Decodes the entry of `CHANGE_CURSOR_KEY`. @throws AspenError `unsupported` */
export function changeCursorOf({ value }: KeyValueEntry): ChangeCursor {
  return mustDecode(decodeCursor, value, "unsupported", "a later release has stored changes");
}

function decodeCursor(bytes: Uint8Array): ChangeCursor {
  const row = decodeRow(bytes, limits.valueBytesMax);
  const hasDeadlines = row.integer("version", VERSION, DEADLINES_VERSION) === DEADLINES_VERSION;
  const cursor = CURSOR.read(row, "value");
  row.end();
  return hasDeadlines ? { ...cursor, hasDeadlines } : cursor;
}

export function encodeRestoreNote(note: RestoreNote): Uint8Array {
  return encodeRow([VERSION, ...NOTE.cells(note)]);
}

/** @throws DecodeError on anything that `encodeRestoreNote` does not write */
export function decodeRestoreNote(bytes: Uint8Array): RestoreNote {
  const row = decodeRow(bytes, limits.valueBytesMax);
  row.integer("version", VERSION, VERSION);
  const value = NOTE.read(row, "value");
  row.end();
  return value;
}
