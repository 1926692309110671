/**
 * The changes of one revision as a row: `[0, entry, previous or null]` for each key that was set and `[1, key, previous
 * or null]` for each deleted one, in key order. Revision and log time are stored alongside the row, so that a backend
 * can read them without decoding it.
 */
import { DecodeError, decodeRow, type RowReader } from "@aspenjs/codec";
import { CellWriter, headLength } from "@aspenjs/codec/internal";
import { compareKeys, limits, type KeyChange, type KeyValueEntry, type Revision } from "@aspenjs/kv";
import { changedKey } from "@aspenjs/kv/internal";
import { readKeyValueEntry } from "@aspenjs/protocol/internal";
import { assert, utf8ByteLength } from "@aspenjs/runtime/internal";
import { stateMachineLimits } from "../limits.ts";

const PUT = 0;
const DELETE = 1;
const CHANGE_CELLS = 3;
const ENTRY_CELLS = 6;

/** The changes of one revision, encoded. */
export interface SavedChanges {
  readonly revision: Revision;
  /** The log time of the command that made the changes. */
  readonly logTimeMs: number;
  readonly content: Uint8Array;
}

/** The size of the row that `encodeChanges` makes. */
export function changesByteLength(changes: readonly KeyChange[]): number {
  assert(changes.length <= stateMachineLimits.changesMax, "one command changes at most changesMax keys");
  let byteLength = headLength(changes.length);
  for (const change of changes) byteLength += changeLength(change);
  return byteLength;
}

/** Encodes the changes of one revision. The bytes equal those of the general encoder, `encodeRow`. */
export function encodeChanges(changes: readonly KeyChange[]): Uint8Array {
  const row = new Uint8Array(changesByteLength(changes));
  assert(row.byteLength <= stateMachineLimits.changeRowBytesMax, "the changes of one command fit a row");
  const cells = new CellWriter();
  cells.moveTo(row, 0);
  writeChanges(cells, changes);
  assert(cells.offset === row.byteLength, "a row has the length that was computed");
  return row;
}

export function writeChanges(cells: CellWriter, changes: readonly KeyChange[]): void {
  cells.list(changes.length);
  for (const change of changes) writeChange(cells, change);
}

/** @throws DecodeError */
export function decodeChanges({ revision, content }: Pick<SavedChanges, "revision" | "content">): readonly KeyChange[] {
  const row = decodeRow(content, stateMachineLimits.changeRowBytesMax, stateMachineLimits.changeRowCellsMax);
  if (row.remaining > stateMachineLimits.changesMax) throw new DecodeError(`${row.remaining} keys at one revision`);
  const changes: KeyChange[] = [];
  let lastKey: string | undefined;
  while (row.remaining > 0) {
    const change = readChange(row.row("change"), revision);
    const key = changedKey(change);
    if (lastKey !== undefined && compareKeys(lastKey, key) >= 0) throw new DecodeError("changes are not in key order");
    lastKey = key;
    changes.push(change);
  }
  return changes;
}

/** The encoded size of the list head, the kind, the entry or key, and the previous entry. */
function changeLength(change: KeyChange): number {
  const current = change.kind === "put" ? entryLength(change.entry) : textLength(change.key);
  return 2 + current + (change.previous === undefined ? 1 : entryLength(change.previous));
}

function writeChange(writer: CellWriter, change: KeyChange): void {
  writer.list(CHANGE_CELLS);
  if (change.kind === "put") {
    writer.integer(PUT);
    writeEntry(writer, change.entry);
  } else {
    writer.integer(DELETE);
    writer.text(change.key, utf8ByteLength(change.key));
  }
  if (change.previous === undefined) writer.nothing();
  else writeEntry(writer, change.previous);
}

function entryLength({ key, value, createRevision, modRevision, version, leaseId }: KeyValueEntry): number {
  return (
    1 +
    textLength(key) +
    headLength(value.byteLength) +
    value.byteLength +
    headLength(createRevision) +
    headLength(modRevision) +
    headLength(version) +
    (leaseId === undefined ? 1 : headLength(leaseId))
  );
}

/** Writes an entry in the same encoding as `keyValueEntryRow`, without building an array first. */
function writeEntry(
  writer: CellWriter,
  { key, value, createRevision, modRevision, version, leaseId }: KeyValueEntry,
): void {
  writer.list(ENTRY_CELLS);
  writer.text(key, utf8ByteLength(key));
  writer.bytes(value);
  writer.integer(createRevision);
  writer.integer(modRevision);
  writer.integer(version);
  if (leaseId === undefined) writer.nothing();
  else writer.integer(leaseId);
}

function textLength(text: string): number {
  const byteLength = utf8ByteLength(text);
  return headLength(byteLength) + byteLength;
}

function readChange(row: RowReader, revision: Revision): KeyChange {
  if (row.integer("kind", PUT, DELETE) === PUT) {
    const entry = readKeyValueEntry(row.row("entry"));
    if (entry.modRevision !== revision) throw new DecodeError("a change belongs to another revision");
    const previous = readPrevious(row, entry.key, revision);
    return { kind: "put", entry, ...previous };
  }
  const key = row.text("key", limits.keyBytesMax);
  if (key.length === 0) throw new DecodeError("a key must not be empty");
  return { kind: "delete", key, ...readPrevious(row, key, revision) };
}

function readPrevious(row: RowReader, key: string, revision: Revision): { readonly previous?: KeyValueEntry } {
  const previous = row.optional((cells) => readKeyValueEntry(cells.row("previous")));
  row.end();
  if (previous === undefined) return {};
  if (previous.key !== key) throw new DecodeError("the previous entry belongs to another key");
  if (previous.modRevision >= revision) throw new DecodeError("the previous entry is not older than the change");
  return { previous };
}
