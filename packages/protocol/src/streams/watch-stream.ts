/**
 * Requests of a client and events of a node on a stream of `/aspen/watch/1`. All watches of a client share one stream. Each
 * message is one frame (`frames.ts`). SPEC.md, section 8.
 */
import { DecodeError, decodeRow, encodeRow, type Row, type RowReader } from "@aspenjs/codec";
import type { KeyChange, Revision, WatchFilter } from "@aspenjs/kv";
import type { ErrorCode } from "@aspenjs/runtime";
import { assert, ERROR_CODES, utf8ByteLength } from "@aspenjs/runtime/internal";
import { readWatchFilter, watchFilterRow } from "../fields/key-range.ts";
import {
  keyValueEntryRow,
  optionalEntryCell,
  readKeyValueEntry,
  readOptionalEntry,
} from "../fields/key-value-entry.ts";
import { errorMessageCell, integerCell, keyCell, readErrorMessage, readKey } from "../fields/scalars.ts";
import { protocolLimits } from "../limits.ts";
import { scopeOfKeys, type Permission } from "../operations/operation.ts";

/**
 * The permission for watches. It is checked without a filter when the stream opens, and with the filter of each watch.
 */
export const WATCH_STREAM: Permission<WatchFilter | undefined> = {
  access: "read",
  scope: (filter) => {
    if (filter === undefined) return "noKeys";
    return filter.kind === "key" ? scopeOfKeys([filter.key]) : { keys: [], ranges: [filter] };
  },
};

export interface OpenWatch {
  readonly kind: "open";
  /** The client chooses this id, which must be unique on the stream. */
  readonly watchId: number;
  readonly filter: WatchFilter;
  /** The first revision to report. `undefined` asks for the changes after the watch was opened. */
  readonly fromRevision: Revision | undefined;
  readonly withPrevious: boolean;
  /** Only a stream of version 2 takes it. */
  readonly omitExpiredValues?: true;
}

export interface CloseWatch {
  readonly kind: "close";
  readonly watchId: number;
}

export type WatchStreamRequest = OpenWatch | CloseWatch;

export interface WatchOpened {
  readonly kind: "opened";
  readonly watchId: number;
  /** The first revision that the watch reports. */
  readonly fromRevision: Revision;
}

/** The changes of one revision to the watched keys, or a part of them. Parts follow each other in key order. */
export interface WatchChanges {
  readonly kind: "changes";
  readonly watchId: number;
  readonly revision: Revision;
  readonly isLastPart: boolean;
  readonly changes: readonly KeyChange[];
}

export interface WatchEnded {
  readonly kind: "ended";
  readonly watchId: number;
  readonly code: ErrorCode;
  readonly message: string;
  /** The earliest revision in the node's history, when the watch asked for an earlier one. */
  readonly firstRevision: Revision | undefined;
}

/** All open watches of the stream have received every change up to this revision. */
export interface WatchProgress {
  readonly kind: "progress";
  readonly revision: Revision;
}

export type WatchStreamEvent = WatchOpened | WatchChanges | WatchEnded | WatchProgress;

const OPEN = 0;
const CLOSE = 1;
const OPENED = 0;
const CHANGES = 1;
const ENDED = 2;
const PROGRESS = 3;
const PUT = 0;
const DELETE = 1;

export function encodeWatchStreamRequest(request: WatchStreamRequest): Uint8Array {
  const watchId = integerCell("a watch id", request.watchId, 1);
  if (request.kind === "close") return encodeRow([CLOSE, watchId]);
  const from = request.fromRevision === undefined ? null : integerCell("a revision", request.fromRevision, 1);
  const row = [OPEN, watchId, watchFilterRow(request.filter), from, request.withPrevious];
  return encodeRow(request.omitExpiredValues ? [...row, true] : row);
}

/** @throws DecodeError on anything that `encodeWatchStreamRequest` does not write */
export function decodeWatchStreamRequest(bytes: Uint8Array): WatchStreamRequest {
  const row = decodeRow(bytes, protocolLimits.watchRequestBytesMax);
  const kind = row.integer("kind", OPEN, CLOSE);
  const watchId = row.integer("watchId", 1);
  const request: WatchStreamRequest =
    kind === CLOSE
      ? { kind: "close", watchId }
      : {
          kind: "open",
          watchId,
          filter: readWatchFilter(row.row("filter")),
          fromRevision: row.optional((cells) => cells.integer("fromRevision", 1)),
          withPrevious: row.boolean("withPrevious"),
          ...(readMark(row, "omitExpiredValues") && { omitExpiredValues: true }),
        };
  row.end();
  return request;
}

export function encodeWatchStreamEvent(event: WatchStreamEvent): Uint8Array {
  const bytes = encodeRow(eventRow(event));
  assert(bytes.byteLength <= protocolLimits.watchEventBytesMax, "an encoded event fits its bound");
  return bytes;
}

/** @throws DecodeError on anything that `encodeWatchStreamEvent` does not write */
export function decodeWatchStreamEvent(bytes: Uint8Array): WatchStreamEvent {
  const row = decodeRow(bytes, protocolLimits.watchEventBytesMax, protocolLimits.watchEventCellsMax);
  const event = readEvent(row);
  row.end();
  return event;
}

/** An upper bound of the bytes that a change adds to a frame. */
export function keyChangeBytes(change: KeyChange): number {
  const key = change.kind === "put" ? change.entry.key : change.key;
  const value = change.kind === "put" ? change.entry.value.byteLength : 0;
  const previous = change.previous === undefined ? 0 : change.previous.value.byteLength + utf8ByteLength(key);
  return utf8ByteLength(key) + value + previous + protocolLimits.watchChangeOverheadBytes;
}

function keyChangeRow(change: KeyChange): Row {
  const previous = optionalEntryCell(change.previous);
  if (change.kind === "put") return [PUT, keyValueEntryRow(change.entry), previous];
  const row = [DELETE, keyCell(change.key), previous];
  return change.isValueOmitted ? [...row, true] : row;
}

/** Reads the row to its end. @throws DecodeError */
function readKeyChange(row: RowReader): KeyChange {
  if (row.integer("kind", PUT, DELETE) === PUT) {
    const entry = readKeyValueEntry(row.row("entry"));
    const previous = readPrevious(row, entry.key);
    row.end();
    return previous === undefined ? { kind: "put", entry } : { kind: "put", entry, previous };
  }
  const key = readKey(row);
  const previous = readPrevious(row, key);
  const isValueOmitted = previous !== undefined && readMark(row, "isValueOmitted");
  row.end();
  if (previous === undefined) return { kind: "delete", key };
  return isValueOmitted ? { kind: "delete", key, previous, isValueOmitted } : { kind: "delete", key, previous };
}

/** Reads a last cell that is `true` or absent. @throws DecodeError */
function readMark(row: RowReader, name: string): boolean {
  if (row.remaining === 0) return false;
  if (!row.boolean(name)) throw new DecodeError(`${name} is true or absent`);
  return true;
}

function readPrevious(row: RowReader, key: string): KeyChange["previous"] {
  const previous = readOptionalEntry(row);
  const isSameKey = previous === undefined || previous.key === key;
  if (!isSameKey) throw new DecodeError("the previous entry of a change has the same key");
  return previous;
}

function eventRow(event: WatchStreamEvent): Row {
  switch (event.kind) {
    case "opened":
      return [OPENED, event.watchId, event.fromRevision];
    case "changes":
      return [CHANGES, event.watchId, event.revision, event.isLastPart, event.changes.map(keyChangeRow)];
    case "ended":
      return [ENDED, event.watchId, event.code, errorMessageCell(event.message), event.firstRevision ?? null];
    case "progress":
      return [PROGRESS, event.revision];
  }
}

function readEvent(row: RowReader): WatchStreamEvent {
  const kind = row.integer("kind", OPENED, PROGRESS);
  if (kind === PROGRESS) return { kind: "progress", revision: row.integer("revision") };
  const watchId = row.integer("watchId", 1);
  if (kind === OPENED) return { kind: "opened", watchId, fromRevision: row.integer("fromRevision", 1) };
  if (kind === CHANGES) return readChanges(row, watchId);
  return {
    kind: "ended",
    watchId,
    code: row.word("code", ERROR_CODES),
    message: readErrorMessage(row),
    firstRevision: row.optional((cells) => cells.integer("firstRevision", 1)),
  };
}

function readChanges(row: RowReader, watchId: number): WatchChanges {
  const revision = row.integer("revision", 1);
  const isLastPart = row.boolean("isLastPart");
  const changes = row.list("changes", protocolLimits.watchPartChangesMax, (items) =>
    readKeyChange(items.row("change")),
  );
  if (changes.length === 0) throw new DecodeError("a part of a revision has at least one change");
  return { kind: "changes", watchId, revision, isLastPart, changes };
}
