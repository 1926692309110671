import type { LogEntry, Term } from "@aspenjs/ports";
import { unreachable } from "@aspenjs/runtime/internal";
import { DecodeError, decodeRow, encodeRow, type Cell, type Row, type RowReader } from "@aspenjs/codec";
import { encodeRowPieces, logEntryToRow, logIdToRow, readLogEntry, readLogId } from "@aspenjs/codec/internal";
import { ROUND_CELL_MAX, roundCell, withFlag } from "./promise-flag.ts";
import type { AppendOutcome, AppendResponse, HeartbeatResponse, Message, MessageKind } from "../core/message.ts";

/** The bounds on a received message. They fit one command of the largest size, or a batch of smaller ones. */
export const messageLimits = {
  bytesMax: 10 * 1024 * 1024,
  entriesMax: 10_000,
} as const;

/**
 * The bytes of `/aspen/raft/1`: each message is one row `[kind, term, …]`. The transport knows the sender. A term or an index
 * beyond 2^53 - 1 does not decode.
 */
const KIND_NUMBERS: Readonly<Record<MessageKind, number>> = {
  preVoteRequest: 1,
  preVoteResponse: 2,
  voteRequest: 3,
  voteResponse: 4,
  appendRequest: 5,
  appendResponse: 6,
  heartbeatRequest: 7,
  heartbeatResponse: 8,
  timeoutNowRequest: 9,
  readIndexRequest: 10,
  readIndexResponse: 11,
};

type Reader = (row: RowReader, term: Term) => Message;

const READERS: ReadonlyMap<number, Reader> = new Map(
  Object.entries({
    preVoteRequest: (row, term) => ({
      kind: "preVoteRequest",
      term,
      campaign: row.integer("campaign"),
      last: readLogId(row.row("last")),
    }),
    preVoteResponse: (row, term) => ({
      kind: "preVoteResponse",
      term,
      campaign: row.integer("campaign"),
      isGranted: row.boolean("isGranted"),
    }),
    voteRequest: (row, term) => ({
      kind: "voteRequest",
      term,
      last: readLogId(row.row("last")),
      isTransfer: row.boolean("isTransfer"),
    }),
    voteResponse: (row, term) => ({ kind: "voteResponse", term, isGranted: row.boolean("isGranted") }),
    appendRequest: readAppendRequest,
    appendResponse: (row, term) =>
      withPromise(row, {
        kind: "appendResponse",
        term,
        sequence: row.integer("sequence"),
        round: readRoundCell(row),
        outcome: readAppendOutcome(row.row("outcome")),
      }),
    heartbeatRequest: (row, term) =>
      withFlag({ kind: "heartbeatRequest", term, committed: row.integer("committed"), round: readRoundCell(row) }),
    heartbeatResponse: (row, term) => withPromise(row, { kind: "heartbeatResponse", term, round: readRoundCell(row) }),
    timeoutNowRequest: (_row, term) => ({ kind: "timeoutNowRequest", term }),
    readIndexRequest: (row, term) => ({ kind: "readIndexRequest", term, requestId: row.integer("requestId") }),
    readIndexResponse: (row, term) => ({
      kind: "readIndexResponse",
      term,
      requestId: row.integer("requestId"),
      readIndex: row.optional((cells) => cells.integer("readIndex")),
    }),
  } satisfies Record<MessageKind, Reader>).map(([kind, read]) => [KIND_NUMBERS[kind as MessageKind], read]),
);

/** Encodes a message of the core for sending to another node. */
export function encodeMessage(message: Message): Uint8Array {
  return encodeRow(rowOf(message));
}

/**
 * Encodes a message as several pieces, so that large entries are not copied. Their bytes must not change afterwards.
 */
export function encodeMessagePieces(message: Message): readonly Uint8Array[] {
  return encodeRowPieces(rowOf(message));
}

/**
 * Reads a message that another node has sent.
 * @param sharesBytes the commands of entries are views of the given bytes, which must not change; by default they are
 * copies
 * @throws DecodeError
 */
export function decodeMessage(bytes: Uint8Array, sharesBytes = false): Message {
  const row = decodeRow(bytes, messageLimits.bytesMax, undefined, sharesBytes);
  const kind = row.integer("kind");
  const read = READERS.get(kind);
  if (read === undefined) throw new DecodeError(`message kind ${kind} is not known`);
  const message = read(row, row.integer("term"));
  row.end();
  return message;
}

function rowOf(message: Message): Row {
  const kind = KIND_NUMBERS[message.kind];
  const { term } = message;
  switch (message.kind) {
    case "preVoteRequest":
      return [kind, term, message.campaign, logIdToRow(message.last)];
    case "preVoteResponse":
      return [kind, term, message.campaign, message.isGranted];
    case "voteRequest":
      return [kind, term, logIdToRow(message.last), message.isTransfer];
    case "voteResponse":
      return [kind, term, message.isGranted];
    case "appendRequest":
      return [
        kind,
        term,
        message.sequence,
        logIdToRow(message.previous),
        message.committed,
        roundCell(message),
        message.entries.map(logEntryToRow),
      ];
    case "appendResponse":
      return withPromiseCell(
        [kind, term, message.sequence, roundCell(message), outcomeCells(message.outcome)],
        message,
      );
    case "heartbeatRequest":
      return [kind, term, message.committed, roundCell(message)];
    case "heartbeatResponse":
      return withPromiseCell([kind, term, roundCell(message)], message);
    case "timeoutNowRequest":
      return [kind, term];
    case "readIndexRequest":
      return [kind, term, message.requestId];
    case "readIndexResponse":
      return [kind, term, message.requestId, message.readIndex ?? null];
    default:
      return unreachable(message);
  }
}

function readRoundCell(row: RowReader): number {
  return row.integer("round", 0, ROUND_CELL_MAX);
}

function withPromiseCell(row: Row, { promisedMs }: AppendResponse | HeartbeatResponse): Row {
  return promisedMs === undefined ? row : [...row, promisedMs];
}

function withPromise(row: RowReader, answer: AppendResponse | HeartbeatResponse): Message {
  return withFlag(row.remaining === 0 ? answer : { ...answer, promisedMs: row.integer("promisedMs") });
}

function readAppendRequest(row: RowReader, term: Term): Message {
  const sequence = row.integer("sequence");
  const previous = readLogId(row.row("previous"));
  const committed = row.integer("committed");
  const round = readRoundCell(row);
  const entries = row.list("entries", messageLimits.entriesMax, (items) => readLogEntry(items.row("entry")));
  assertContiguous(entries, previous.index, term);
  return withFlag({ kind: "appendRequest", term, sequence, previous, entries, committed, round });
}

/** Refuses a message whose entries do not follow each other in index and term, because the core relies on that. */
function assertContiguous(entries: readonly LogEntry[], previousIndex: number, term: Term): void {
  let before = { term: 0, index: previousIndex };
  for (const entry of entries) {
    const isNext = entry.index === before.index + 1 && entry.term >= before.term && entry.term <= term;
    if (!isNext) throw new DecodeError(`entry ${entry.index} does not follow ${before.index}`);
    before = entry;
  }
}

const OUTCOME_MATCHED = 0;
const OUTCOME_CONFLICT = 1;

function outcomeCells(outcome: AppendOutcome): readonly Cell[] {
  if (outcome.kind === "matched") return [OUTCOME_MATCHED, outcome.index];
  return [OUTCOME_CONFLICT, outcome.previousIndex, logIdToRow(outcome.hint)];
}

function readAppendOutcome(row: RowReader): AppendOutcome {
  const kind = row.integer("kind", OUTCOME_MATCHED, OUTCOME_CONFLICT);
  const outcome: AppendOutcome =
    kind === OUTCOME_MATCHED
      ? { kind: "matched", index: row.integer("index") }
      : { kind: "conflict", previousIndex: row.integer("previousIndex"), hint: readLogId(row.row("hint")) };
  row.end();
  return outcome;
}
