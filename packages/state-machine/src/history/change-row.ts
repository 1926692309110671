/**
 * The changes of one revision as a row: `[0, entry, previous or null]` for each key that was set and `[1, key, previous
 * or null]` for each deleted one, in key order. Then follows `[2, key, deadlineMs]` for each touched key. Revision and log time are stored alongside the row, so that a backend
 * can read them without decoding it.
 */
import { DecodeError, decodeRow, type RowReader } from "@aspenjs/codec";
import { CellWriter, headLength } from "@aspenjs/codec/internal";
import {
  compareKeys,
  limits,
  type KeyChange,
  type KeyDeadline,
  type KeyValueEntry,
  type RecordedRevision,
  type Revision,
} from "@aspenjs/kv";
import { changedKey } from "@aspenjs/kv/internal";
import { entryLength, readKeyValueEntry, writeEntry } from "@aspenjs/protocol/internal";
import { assert, utf8ByteLength } from "@aspenjs/runtime/internal";
import { stateMachineLimits } from "../limits.ts";

const PUT = 0;
const DELETE = 1;
const TOUCH = 2;
const CHANGE_CELLS = 3;

const NO_TOUCHES: readonly KeyDeadline[] = [];

/** The changes of one revision, encoded. */
export interface SavedChanges {
  readonly revision: Revision;
  /** The log time of the command that made the changes. */
  readonly logTimeMs: number;
  readonly content: Uint8Array;
}

/** The size of the row that `encodeChanges` makes. */
export function changesByteLength(changes: readonly KeyChange[], touches: readonly KeyDeadline[] = NO_TOUCHES): number {
  assert(
    changes.length + touches.length <= stateMachineLimits.changesMax,
    "one command changes at most changesMax keys",
  );
  let byteLength = headLength(changes.length + touches.length);
  for (const change of changes) byteLength += changeLength(change);
  for (const { key, deadlineMs } of touches) byteLength += 2 + textLength(key) + headLength(deadlineMs);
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

export function writeChanges(
  cells: CellWriter,
  changes: readonly KeyChange[],
  touches: readonly KeyDeadline[] = NO_TOUCHES,
): void {
  cells.list(changes.length + touches.length);
  for (const change of changes) writeChange(cells, change);
  for (const { key, deadlineMs } of touches) {
    cells.list(CHANGE_CELLS);
    cells.integer(TOUCH);
    cells.text(key, utf8ByteLength(key));
    cells.integer(deadlineMs);
  }
}

/** Decodes what watches hear of a revision. @throws DecodeError */
export function decodeChanges(saved: Pick<SavedChanges, "revision" | "content">): readonly KeyChange[] {
  return decodeRevision(saved).changes;
}

/** @throws DecodeError */
export function decodeRevision({ revision, content }: Pick<SavedChanges, "revision" | "content">): RecordedRevision {
  const row = decodeRow(content, stateMachineLimits.changeRowBytesMax, stateMachineLimits.changeRowCellsMax);
  if (row.remaining > stateMachineLimits.changesMax) throw new DecodeError(`${row.remaining} keys at one revision`);
  const changes: KeyChange[] = [];
  const touches: KeyDeadline[] = [];
  while (row.remaining > 0) {
    const cells = row.row("change");
    const kind = cells.integer("kind", touches.length === 0 ? PUT : TOUCH, TOUCH);
    if (kind === TOUCH) touches.push({ key: readKey(cells), deadlineMs: cells.integer("deadlineMs", 1) });
    else changes.push(readChange(cells, kind, revision));
    cells.end();
  }
  assertKeyOrder(changes.map(changedKey));
  assertKeyOrder(touches.map(({ key }) => key));
  return touches.length === 0 ? { revision, changes } : { revision, changes, touches };
}

function assertKeyOrder(keys: readonly string[]): void {
  if (keys.every((key, at) => at === 0 || compareKeys(keys[at - 1] as string, key) < 0)) return;
  throw new DecodeError("changes are not in key order");
}

/** The encoded size of the list head, the kind, the entry or key, and the previous entry. */
function changeLength(change: KeyChange): number {
  const current = change.kind === "put" ? lengthOf(change.entry) : textLength(change.key);
  return 2 + current + (change.previous === undefined ? 1 : lengthOf(change.previous));
}

function writeChange(writer: CellWriter, change: KeyChange): void {
  writer.list(CHANGE_CELLS);
  if (change.kind === "put") {
    writer.integer(PUT);
    writeEntry(writer, change.entry, utf8ByteLength(change.entry.key));
  } else {
    writer.integer(DELETE);
    writer.text(change.key, utf8ByteLength(change.key));
  }
  if (change.previous === undefined) writer.nothing();
  else writeEntry(writer, change.previous, utf8ByteLength(change.previous.key));
}

function lengthOf(entry: KeyValueEntry): number {
  return entryLength(entry, utf8ByteLength(entry.key));
}

function textLength(text: string): number {
  const byteLength = utf8ByteLength(text);
  return headLength(byteLength) + byteLength;
}

function readChange(row: RowReader, kind: number, revision: Revision): KeyChange {
  if (kind === PUT) {
    const entry = readKeyValueEntry(row.row("entry"));
    if (entry.modRevision !== revision) throw new DecodeError("a change belongs to another revision");
    const previous = readPrevious(row, entry.key, revision);
    return { kind: "put", entry, ...previous };
  }
  const key = readKey(row);
  return { kind: "delete", key, ...readPrevious(row, key, revision) };
}

function readKey(row: RowReader): string {
  const key = row.text("key", limits.keyBytesMax);
  if (key.length === 0) throw new DecodeError("a key must not be empty");
  return key;
}

function readPrevious(row: RowReader, key: string, revision: Revision): { readonly previous?: KeyValueEntry } {
  const previous = row.optional((cells) => readKeyValueEntry(cells.row("previous")));
  if (previous === undefined) return {};
  if (previous.key !== key) throw new DecodeError("the previous entry belongs to another key");
  if (previous.modRevision >= revision) throw new DecodeError("the previous entry is not older than the change");
  return { previous };
}
