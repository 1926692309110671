/**
 * The request of a client and the events of a node on a stream of `/aspen/log/1`. Every subscription has a stream of its
 * own: the request is the header of the stream, and the stream's flow control is that of the subscription. SPEC.md,
 * section 9.
 */
import { limits, type CommandRecord, type LoggedWrite, type LogRecord } from "@aspenjs/kv";
import type { LogIndex } from "@aspenjs/ports";
import type { ErrorCode } from "@aspenjs/runtime";
import { assert, ERROR_CODES } from "@aspenjs/runtime/internal";
import { decodeRow, encodeRow, type Row, type RowReader } from "@aspenjs/codec";
import { membershipToRow } from "@aspenjs/codec/internal";
import { errorMessageCell, integerCell, readErrorMessage } from "../fields/scalars.ts";
import { protocolLimits } from "../limits.ts";
import { logActionRow, readLogAction } from "../log-commands/log-command.ts";
import { readLegalMembership } from "../nodes/cluster-state.ts";
import { DEADLINES_VERSION } from "../operations/oldest-peer.ts";
import { scopeOfPrefixes, type Permission } from "../operations/operation.ts";

export interface LogStreamRequest {
  /** The first log index to report. `undefined` asks for the entries that are committed after the stream was opened. */
  readonly fromIndex: LogIndex | undefined;
  /** The keys to report. An empty list means every key that the ticket allows. */
  readonly keyPrefixes: readonly string[];
  /** Whether the client can decode the actions and steps of write level 7. Only a node of that level takes this. */
  readonly knowsDeadlines?: boolean;
}

/**
 * The permission for a log subscription. The ticket must cover the requested key prefixes. If the request has none, the
 * node uses the ticket's prefixes.
 */
export const LOG_STREAM: Permission<readonly string[]> = {
  access: "read",
  scope: (keyPrefixes) => (keyPrefixes.length === 0 ? "filteredByHandler" : scopeOfPrefixes(keyPrefixes)),
};

export interface LogOpened {
  readonly kind: "opened";
  /** The first entry that the subscription reports. */
  readonly fromIndex: LogIndex;
}

export interface LogRecordEvent {
  readonly kind: "record";
  readonly record: LogRecord;
}

/** The client has received every entry up to `throughIndex`. The records before this event are one batch. */
export interface LogProgress {
  readonly kind: "progress";
  readonly throughIndex: LogIndex;
  readonly committedIndex: LogIndex;
}

export interface LogEnded {
  readonly kind: "ended";
  readonly code: ErrorCode;
  readonly message: string;
  /** The first entry in the node's log, when the subscription asked for an earlier one. */
  readonly firstIndex: LogIndex | undefined;
}

export type LogStreamEvent = LogOpened | LogRecordEvent | LogProgress | LogEnded;

const OPENED = 0;
const RECORD = 1;
const PROGRESS = 2;
const ENDED = 3;
const BLANK = 0;
const MEMBERSHIP = 1;
const COMMAND = 2;

export function encodeLogStreamRequest({
  fromIndex,
  keyPrefixes,
  knowsDeadlines = false,
}: LogStreamRequest): Uint8Array {
  assert(keyPrefixes.length <= limits.logKeyPrefixesMax, "the prefixes of a subscription fit their bound");
  const from = fromIndex === undefined ? null : integerCell("an index", fromIndex, 1);
  const bytes = encodeRow([from, keyPrefixes, ...(knowsDeadlines ? [DEADLINES_VERSION] : [])]);
  assert(bytes.byteLength <= protocolLimits.logRequestBytesMax, "an encoded request fits its bound");
  return bytes;
}

/** @throws DecodeError on anything that `encodeLogStreamRequest` does not write */
export function decodeLogStreamRequest(bytes: Uint8Array): LogStreamRequest {
  const row = decodeRow(bytes, protocolLimits.logRequestBytesMax);
  const fromIndex = row.optional((cells) => cells.integer("fromIndex", 1));
  const keyPrefixes = row.list("keyPrefixes", limits.logKeyPrefixesMax, (items) =>
    items.text("keyPrefix", limits.keyBytesMax),
  );
  const knowsDeadlines = row.remaining > 0;
  if (knowsDeadlines) row.integer("version", DEADLINES_VERSION, DEADLINES_VERSION);
  row.end();
  return knowsDeadlines ? { fromIndex, keyPrefixes, knowsDeadlines } : { fromIndex, keyPrefixes };
}

export function encodeLogStreamEvent(event: LogStreamEvent): Uint8Array {
  const bytes = encodeRow(eventRow(event));
  assert(bytes.byteLength <= protocolLimits.logEventBytesMax, "an encoded event fits its bound");
  return bytes;
}

/** @throws DecodeError on anything that `encodeLogStreamEvent` does not write */
export function decodeLogStreamEvent(bytes: Uint8Array): LogStreamEvent {
  const row = decodeRow(bytes, protocolLimits.logEventBytesMax);
  const event = readEvent(row);
  row.end();
  return event;
}

function eventRow(event: LogStreamEvent): Row {
  switch (event.kind) {
    case "opened":
      return [OPENED, event.fromIndex];
    case "record":
      return [RECORD, event.record.index, event.record.term, recordRow(event.record)];
    case "progress":
      return [PROGRESS, event.throughIndex, event.committedIndex];
    case "ended":
      return [ENDED, event.code, errorMessageCell(event.message), event.firstIndex ?? null];
  }
}

function recordRow(record: LogRecord): Row {
  switch (record.kind) {
    case "blank":
      return [BLANK];
    case "membership":
      return [MEMBERSHIP, membershipToRow(record.membership)];
    case "command":
      return [
        COMMAND,
        integerCell("a log time", record.logTimeMs),
        record.write === undefined ? null : [record.write.sessionId, record.write.sequence],
        record.isPartial,
        logActionRow(record.action, protocolLimits.logTransactionBytesMax),
      ];
  }
}

function readEvent(row: RowReader): LogStreamEvent {
  switch (row.integer("kind", OPENED, ENDED)) {
    case OPENED:
      return { kind: "opened", fromIndex: row.integer("fromIndex", 1) };
    case RECORD:
      return { kind: "record", record: readRecord(row) };
    case PROGRESS:
      return {
        kind: "progress",
        throughIndex: row.integer("throughIndex"),
        committedIndex: row.integer("committedIndex"),
      };
    default:
      return {
        kind: "ended",
        code: row.word("code", ERROR_CODES),
        message: readErrorMessage(row),
        firstIndex: row.optional((cells) => cells.integer("firstIndex", 1)),
      };
  }
}

function readRecord(row: RowReader): LogRecord {
  const head = { index: row.integer("index", 1), term: row.integer("term") };
  const cells = row.row("record");
  const record = readRecordOfKind(cells.integer("kind", BLANK, COMMAND), cells, head);
  cells.end();
  return record;
}

function readRecordOfKind(kind: number, cells: RowReader, head: Pick<LogRecord, "index" | "term">): LogRecord {
  switch (kind) {
    case BLANK:
      return { ...head, kind: "blank" };
    case MEMBERSHIP:
      return { ...head, kind: "membership", membership: readLegalMembership(cells.row("membership")) };
    default:
      return { ...head, ...readCommandRecord(cells) };
  }
}

function readCommandRecord(cells: RowReader): Omit<CommandRecord, "index" | "term"> {
  const logTimeMs = cells.integer("logTimeMs");
  const write = cells.optional((optional) => readWrite(optional.row("write")));
  const isPartial = cells.boolean("isPartial");
  const action = readLogAction(cells.row("action"), protocolLimits.logTransactionBytesMax);
  const rest = { kind: "command", logTimeMs, action, isPartial } as const;
  return write === undefined ? rest : { ...rest, write };
}

function readWrite(cells: RowReader): LoggedWrite {
  const write = { sessionId: cells.integer("sessionId", 1), sequence: cells.integer("sequence", 1) };
  cells.end();
  return write;
}
