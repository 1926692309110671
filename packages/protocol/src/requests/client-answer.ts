/**
 * Responses to clients over `/aspen/client/1`: rows `[version, kind, ...fields]`. The kind is that of the request, so
 * that a response to another request is rejected instead of misread. Errors are not responses: the transport carries an
 * `AspenError` with its code, `retryable` and details.
 */
import type { ScanResult } from "@aspenjs/kv";
import { assert } from "@aspenjs/runtime/internal";
import { DecodeError, decodeRow, encodeRow } from "@aspenjs/codec";
import { protocolLimits } from "../limits.ts";
import { operationOf, readRequestKind, type AnswerOfKind, type RequestKind } from "../operations/operation-table.ts";
import { decodeScanAnswer, encodeScanAnswer } from "./scan-answer.ts";

const VERSION = 1;
const SCAN_HEAD = [VERSION, operationOf("scan").tag];

/** Encodes a node's response. The bytes do not name the kind of request, so the decoder must know it. */
export function encodeClientAnswer<Kind extends RequestKind>(kind: Kind, answer: AnswerOfKind<Kind>): Uint8Array {
  const operation = operationOf(kind);
  const bytes =
    kind === "scan"
      ? encodeScanAnswer(SCAN_HEAD, answer as ScanResult)
      : encodeRow([VERSION, operation.tag, ...operation.answer.cells(answer)]);
  assert(bytes.byteLength <= protocolLimits.clientAnswerBytesMax, "an encoded answer fits its bound");
  return bytes;
}

/** The response to a request of this kind. @throws DecodeError on anything that `encodeClientAnswer` does not write */
export function decodeClientAnswer<Kind extends RequestKind>(
  kind: Kind,
  bytes: Uint8Array,
  sharesBytes = false,
): AnswerOfKind<Kind> {
  const page = kind === "scan" ? decodeScanAnswer(SCAN_HEAD, bytes, sharesBytes) : undefined;
  if (page !== undefined) return page as AnswerOfKind<Kind>;
  const row = decodeRow(bytes, protocolLimits.clientAnswerBytesMax, protocolLimits.clientAnswerCellsMax, sharesBytes);
  row.integer("version", VERSION, VERSION);
  const answered = readRequestKind(row);
  if (answered !== kind) throw new DecodeError(`an answer to ${answered}, not to ${kind}`);
  const answer = operationOf(kind).answer.read(row, "answer");
  row.end();
  return answer;
}
