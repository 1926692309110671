/**
 * Requests of clients over `/aspen/client/1`: rows `[version, kind, deadlineMs, ...fields]`. SPEC.md, section 2, says what
 * a node does with each. PE1 to PE3 hold for the bytes.
 */
import { decodeRow, encodeRow } from "@aspenjs/codec";
import { assert } from "@aspenjs/runtime/internal";
import { isInteger, readEnum } from "../fields/scalars.ts";
import { protocolLimits } from "../limits.ts";
import { cellsOf, encodePlainSet, readPlainSet } from "../log-commands/plain-set.ts";
import { operationOf, REQUEST_KINDS, type ClientRequest } from "../operations/operation-table.ts";

/** A request with the remaining time of its call. */
export interface ClientCall {
  /** Whole milliseconds, from 1. */
  readonly deadlineMs: number;
  readonly request: ClientRequest;
}

const VERSION = 1;
const WRITE = operationOf("write").tag;
const WRITE_CELLS = 5;

/** Asserts the bounds of the request: the client has validated it before. */
export function encodeClientCall({ deadlineMs, request }: ClientCall): Uint8Array {
  assert(Number.isSafeInteger(deadlineMs), "a deadline is whole milliseconds");
  assert(deadlineMs >= 1 && deadlineMs <= protocolLimits.deadlineMsMax, "a deadline fits its bounds");
  const plain = request.kind === "write" ? encodePlainSet([VERSION, WRITE, deadlineMs], request) : undefined;
  const bytes = plain ?? encodeAnyCall(deadlineMs, request);
  assert(bytes.byteLength <= protocolLimits.clientRequestBytesMax, "an encoded request fits its bound");
  return bytes;
}

function encodeAnyCall(deadlineMs: number, request: ClientRequest): Uint8Array {
  const operation = operationOf(request.kind);
  return encodeRow([VERSION, operation.tag, deadlineMs, ...operation.request.cells(request)]);
}

/**
 * Reads the request that a client has sent, with the time that its call has left.
 * @param sharesBytes values are views of the given bytes, which must not change; by default they are copies
 * @throws DecodeError on anything that `encodeClientCall` does not write
 */
export function decodeClientCall(bytes: Uint8Array, sharesBytes = false): ClientCall {
  return decodePlainSet(bytes, sharesBytes) ?? decodeAnyCall(bytes, sharesBytes);
}

function decodePlainSet(bytes: Uint8Array, sharesBytes: boolean): ClientCall | undefined {
  const cells = cellsOf(bytes, WRITE_CELLS, sharesBytes);
  if (cells?.cell() !== VERSION || cells.cell() !== WRITE) return undefined;
  const deadlineMs = cells.cell();
  if (!isInteger(deadlineMs, 1, protocolLimits.deadlineMsMax)) return undefined;
  const set = readPlainSet(cells);
  if (set === undefined) return undefined;
  const { session, command } = set;
  return {
    deadlineMs,
    request: session === undefined ? { kind: "write", command } : { kind: "write", session, command },
  };
}

function decodeAnyCall(bytes: Uint8Array, sharesBytes: boolean): ClientCall {
  const row = decodeRow(bytes, protocolLimits.clientRequestBytesMax, undefined, sharesBytes);
  row.integer("version", VERSION, VERSION);
  const kind = readEnum(row, "kind", REQUEST_KINDS);
  const deadlineMs = row.integer("deadlineMs", 1, protocolLimits.deadlineMsMax);
  const request = operationOf(kind).request.read(row, "request");
  row.end();
  return { deadlineMs, request };
}
