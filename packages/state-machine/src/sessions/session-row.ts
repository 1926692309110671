/**
 * One client session as a row: `[sessionId, lastUsedMs, acknowledgedThrough, [[sequence, digest, result], …]]`, with
 * the results in the order of their numbers.
 *
 * Every flush after a use of a session stores it again, with all unacknowledged results. Results are therefore encoded
 * once, when they are made; storing the session copies their bytes. The result of a plain `set` is the exception, and
 * is encoded only when it is stored: there are many such results, and clients acknowledge most of them before the next
 * flush.
 */
import type { CommandResult, Revision } from "@aspenjs/kv";
import { assert } from "@aspenjs/runtime/internal";
import { DecodeError, decodeRow, encodeRow, type RowReader } from "@aspenjs/codec";
import { CellWriter, headLength, rowByteLength } from "@aspenjs/codec/internal";
import {
  COMMAND_RESULT_BYTES_MAX,
  COMMAND_RESULT_CELLS_MAX,
  commandResultRow,
  readCommandResult,
} from "@aspenjs/protocol/internal";
import { stateMachineLimits } from "../limits.ts";

const RESULT_HEAD_BYTES_MAX = 32;
const HEAD_CELLS = 3;

/** A session as it is stored, the same on every backend. */
export interface SavedSession {
  /** The session's id, which is the log index of the entry that opened it. */
  readonly sessionId: number;
  /** The log time of the last command that used the session. */
  readonly lastUsedMs: number;
  readonly acknowledgedThrough: number;
  /** The unacknowledged results, in the order of their sequence numbers. */
  readonly results: readonly SessionResult[];
}

/** The result of one write of a session, kept until the client acknowledges it. */
export interface SessionResult {
  readonly sequence: number;
  /** The digest of the command. It tells a retry from a different command with the same sequence number. */
  readonly digest: number;
  /** The encoded row `[sequence, digest, result]`. */
  readonly row: Uint8Array;
}

/** The compact form in which a session remembers the result of a plain `set`. It is encoded only for storing. */
interface SetResult {
  readonly sequence: number;
  readonly digest: number;
  readonly revision: Revision;
}

export type KeptResult = SessionResult | SetResult;

const setResult = (revision: Revision): CommandResult => ({ kind: "written", result: { kind: "set", revision } });

/** The encoded size of the result of a plain `set`, without its sequence number, digest and revision. */
const SET_FRAME_BYTES = rowByteLength([0, 0, commandResultRow(setResult(0))]) - 3 * headLength(0);

export function keepResult(sequence: number, digest: number, result: CommandResult): KeptResult {
  const isPlainSet = result.kind === "written" && result.result.kind === "set" && result.result.previous === undefined;
  if (isPlainSet) return { sequence, digest, revision: result.result.revision };
  return encodeSessionResult(sequence, digest, result);
}

export function storedResult(kept: KeptResult): SessionResult {
  return "row" in kept ? kept : encodeSessionResult(kept.sequence, kept.digest, setResult(kept.revision));
}

/** The size of the stored result. */
export function resultByteLength(kept: KeptResult): number {
  if ("row" in kept) return kept.row.byteLength;
  return SET_FRAME_BYTES + headLength(kept.sequence) + headLength(kept.digest) + headLength(kept.revision);
}

export function encodeSessionResult(sequence: number, digest: number, result: CommandResult): SessionResult {
  return { sequence, digest, row: encodeRow([sequence, digest, commandResultRow(result)]) };
}

export function commandResultOf(kept: KeptResult): CommandResult {
  if (!("row" in kept)) return setResult(kept.revision);
  const reader = decodeRow(
    kept.row,
    COMMAND_RESULT_BYTES_MAX + RESULT_HEAD_BYTES_MAX,
    COMMAND_RESULT_CELLS_MAX + HEAD_CELLS,
  );
  reader.integer("sequence");
  reader.integer("digest");
  return readCommandResult(reader.row("result"));
}

/**
 * Encodes a session by copying its already encoded results. The bytes equal those of the general encoder, `encodeRow`.
 */
export function encodeSession({ sessionId, lastUsedMs, acknowledgedThrough, results }: SavedSession): Uint8Array {
  assert(results.length <= stateMachineLimits.sessionWindowMax, "a session keeps a window of results");
  const head = [sessionId, lastUsedMs, acknowledgedThrough];
  let byteLength = headLength(head.length + 1) + headLength(results.length);
  for (const integer of head) byteLength += headLength(integer);
  for (const { row } of results) byteLength += row.byteLength;
  const bytes = new Uint8Array(byteLength);
  const cells = new CellWriter();
  cells.moveTo(bytes, 0);
  cells.list(head.length + 1);
  for (const integer of head) cells.integer(integer);
  cells.list(results.length);
  for (const { row } of results) cells.copy(row);
  assert(cells.offset === byteLength, "a row has the length that was computed");
  return bytes;
}

/** @throws DecodeError */
export function decodeSession(bytes: Uint8Array): SavedSession {
  const row = decodeRow(bytes, stateMachineLimits.sessionRowBytesMax, stateMachineLimits.sessionRowCellsMax);
  const session = {
    sessionId: row.integer("sessionId", 1),
    lastUsedMs: row.integer("lastUsedMs"),
    acknowledgedThrough: row.integer("acknowledgedThrough"),
    results: row.list("results", stateMachineLimits.sessionWindowMax, (items) => readResult(items.row("result"))),
  };
  row.end();
  let last = session.acknowledgedThrough;
  for (const { sequence } of session.results) {
    if (sequence <= last) throw new DecodeError("a result is out of order, or was acknowledged");
    last = sequence;
  }
  if (last - session.acknowledgedThrough > stateMachineLimits.sessionWindowMax) {
    throw new DecodeError("a result lies beyond the window");
  }
  return session;
}

function readResult(row: RowReader): SessionResult {
  const sequence = row.integer("sequence", 1);
  const digest = row.integer("digest");
  const result = readCommandResult(row.row("result"));
  row.end();
  return encodeSessionResult(sequence, digest, result);
}
