/**
 * Responses to clients over `/aspen/client/1`: rows `[version, kind, ...fields]`. The kind is that of the request, so
 * that a response to another request is rejected instead of misread. Errors are not responses: the transport carries an
 * `AspenError` with its code, `retryable` and details.
 */
import type { ScanResult } from "@aspenjs/kv";
import { assert } from "@aspenjs/runtime/internal";
import { DecodeError, decodeRow, encodeRow } from "@aspenjs/codec";
import { protocolLimits } from "../limits.ts";
import { DEADLINES_VERSION } from "../operations/oldest-peer.ts";
import { operationOf, readRequestKind, type AnswerOfKind, type RequestKind } from "../operations/operation-table.ts";
import { timeCells, withTimes, type AnswerTimes } from "./read-answer.ts";
import { decodeScanAnswer, encodeScanAnswer } from "./scan-answer.ts";

const VERSION = 1;
const SCAN_TAG = operationOf("scan").tag;
/** The header of a response's row has one byte, and the version follows it. */
const VERSION_OFFSET = 1;

/** The kinds of requests whose response may have a log time. It is then of version 2. */
const TIMED_KINDS: ReadonlySet<RequestKind> = new Set([
  "write",
  "get",
  "getWitnessed",
  "getMulti",
  "scan",
  "getLease",
  "listLeases",
  "query",
]);

/** Encodes a node's response. The bytes do not name the kind of request, so the decoder must know it. */
export function encodeClientAnswer<Kind extends RequestKind>(kind: Kind, answer: AnswerOfKind<Kind>): Uint8Array {
  const operation = operationOf(kind);
  const times = TIMED_KINDS.has(kind) ? timeCells(answer as AnswerTimes) : [];
  const version = times.length === 0 ? VERSION : DEADLINES_VERSION;
  const bytes =
    kind === "scan"
      ? encodeScanAnswer([version, SCAN_TAG], answer as ScanResult)
      : encodeRow([version, operation.tag, ...operation.answer.cells(answer), ...times]);
  assert(bytes.byteLength <= protocolLimits.clientAnswerBytesMax, "an encoded answer fits its bound");
  return bytes;
}

/** The response to a request of this kind. @throws DecodeError on anything that `encodeClientAnswer` does not write */
export function decodeClientAnswer<Kind extends RequestKind>(
  kind: Kind,
  bytes: Uint8Array,
  sharesBytes = false,
): AnswerOfKind<Kind> {
  const hasTimes = bytes[VERSION_OFFSET] === DEADLINES_VERSION && TIMED_KINDS.has(kind);
  const version = hasTimes ? DEADLINES_VERSION : VERSION;
  const page = kind === "scan" ? decodeScanAnswer([version, SCAN_TAG], bytes, sharesBytes) : undefined;
  if (page !== undefined) return page as AnswerOfKind<Kind>;
  const row = decodeRow(bytes, protocolLimits.clientAnswerBytesMax, protocolLimits.clientAnswerCellsMax, sharesBytes);
  row.integer("version", version, version);
  const answered = readRequestKind(row);
  if (answered !== kind) throw new DecodeError(`an answer to ${answered}, not to ${kind}`);
  const fields = operationOf(kind).answer.read(row, "answer");
  const answer = hasTimes ? withTimes(fields, row) : fields;
  row.end();
  return answer;
}
