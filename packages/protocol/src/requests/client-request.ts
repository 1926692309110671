/**
 * Requests of clients over `/aspen/client/1`: rows `[version, kind, deadlineMs, ...fields]`. SPEC.md, section 2, says
 * what a node does with each. Each value has one encoding (PE1), readers check sizes first (PE2), and no layout ever
 * changes (PE3).
 */
import { decodeRow, encodeRow } from "@aspenjs/codec";
import { CellWriter, headLength, SlabAllocator } from "@aspenjs/codec/internal";
import { assert } from "@aspenjs/runtime/internal";
import { integerCell, isInteger } from "../fields/scalars.ts";
import { protocolLimits } from "../limits.ts";
import { cellsOf, encodePlainSet, readPlainSet } from "../log-commands/plain-set.ts";
import { DEADLINES_VERSION } from "../operations/oldest-peer.ts";
import { operationOf, readRequestKind, type ClientRequest } from "../operations/operation-table.ts";
import type { WriteRequest } from "./write-operations.ts";

/** A request with the remaining time of its call. */
export interface ClientCall {
  /** The time that the call has left, in whole milliseconds and at least 1. */
  readonly deadlineMs: number;
  readonly request: ClientRequest;
  /** Whether the request is of version 2, which only a node that lists `writeLevel7` takes. Default: `false`. */
  readonly knowsDeadlines?: boolean;
}

const VERSION = 1;
const WRITE = operationOf("write").tag;
const WRITE_CELLS = 5;
const WRITE_BATCH = operationOf("writeBatch").tag;
const WRITE_BATCH_CELLS = 4;
/** The CBOR header of a list of fewer than 24 cells has one byte. */
const LIST_HEAD_BYTES = 1;

const SLAB_BYTES = 8_192;
const slabs = /* @__PURE__ */ new SlabAllocator(SLAB_BYTES);
const writer = /* @__PURE__ */ new CellWriter();

/** Encodes a request. A request beyond the limits fails an assertion, because the client must have validated it. */
export function encodeClientCall({ deadlineMs, request, knowsDeadlines = false }: ClientCall): Uint8Array {
  assert(Number.isSafeInteger(deadlineMs), "a deadline is whole milliseconds");
  assert(deadlineMs >= 1 && deadlineMs <= protocolLimits.deadlineMsMax, "a deadline fits its bounds");
  const operation = operationOf(request.kind);
  const cells = [versionOf(knowsDeadlines), operation.tag, deadlineMs, ...operation.request.cells(request)];
  // A node that takes only version 1 skips no keys by log time, so its scans need none.
  if (knowsDeadlines && request.kind === "scan") {
    cells.push(request.logTimeMs === undefined ? null : integerCell("a log time", request.logTimeMs));
  }
  const bytes = encodeRow(cells);
  assert(bytes.byteLength <= protocolLimits.clientRequestBytesMax, "an encoded request fits its bound");
  return bytes;
}

function versionOf(knowsDeadlines: boolean): number {
  return knowsDeadlines ? DEADLINES_VERSION : VERSION;
}

function callOf(version: number, deadlineMs: number, request: ClientRequest): ClientCall {
  return version === VERSION ? { deadlineMs, request } : { deadlineMs, request, knowsDeadlines: true };
}

/** The cells of the session and the command, for `encodeWriteCall`. Asserts their bounds. */
export function writeCells(request: WriteRequest): Uint8Array {
  const plain = encodePlainSet(request.session, request.command);
  return plain ?? encodeRow(operationOf("write").request.cells(request)).subarray(LIST_HEAD_BYTES);
}

/**
 * Builds a request from writes that `writeCells` has encoded: a `write` for a single one, and a `writeBatch` for
 * several.
 */
export function encodeWriteCall(deadlineMs: number, writes: readonly Uint8Array[], knowsDeadlines = false): Uint8Array {
  const version = versionOf(knowsDeadlines);
  const isBatch = writes.length > 1;
  const tag = isBatch ? WRITE_BATCH : WRITE;
  let byteLength = 0;
  for (const cells of writes) byteLength += cells.byteLength + (isBatch ? headLength(cells.byteLength) : 0);
  const headBytes = LIST_HEAD_BYTES + headLength(version) + headLength(tag) + headLength(deadlineMs);
  const bytes = slabs.take(headBytes + (isBatch ? headLength(byteLength) : 0) + byteLength);
  writer.moveTo(bytes, 0);
  writer.list(isBatch ? WRITE_BATCH_CELLS : WRITE_CELLS);
  for (const integer of [version, tag, deadlineMs]) writer.integer(integer);
  if (isBatch) writer.bytesHead(byteLength);
  for (const cells of writes) {
    if (isBatch) writer.bytes(cells);
    else writer.copy(cells);
  }
  return bytes;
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
  const version = cells?.cell();
  if ((version !== DEADLINES_VERSION && version !== VERSION) || cells?.cell() !== WRITE) return undefined;
  const deadlineMs = cells.cell();
  if (!isInteger(deadlineMs, 1, protocolLimits.deadlineMsMax)) return undefined;
  const set = readPlainSet(cells, bytes.byteLength);
  if (set === undefined) return undefined;
  const { session, command } = set;
  return callOf(
    version,
    deadlineMs,
    session === undefined ? { kind: "write", command } : { kind: "write", session, command },
  );
}

function decodeAnyCall(bytes: Uint8Array, sharesBytes: boolean): ClientCall {
  const row = decodeRow(bytes, protocolLimits.clientRequestBytesMax, undefined, sharesBytes);
  const version = row.integer("version", VERSION, DEADLINES_VERSION);
  const kind = readRequestKind(row);
  const deadlineMs = row.integer("deadlineMs", 1, protocolLimits.deadlineMsMax);
  const request = operationOf(kind).request.read(row, "request");
  const hasTime = version === DEADLINES_VERSION && request.kind === "scan";
  const logTimeMs = hasTime ? row.optional((cells) => cells.integer("logTimeMs")) : undefined;
  row.end();
  return callOf(version, deadlineMs, hasTime && logTimeMs !== undefined ? { ...request, logTimeMs } : request);
}
