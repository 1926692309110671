/**
 * One command of the replicated log: a row `[version, logTimeMs, session | null, action]`. SPEC.md, section 1, says
 * which actions name a session and which rows a reader rejects (PC1 to PC4).
 *
 * The writer asserts every bound that the reader checks: a command that cannot be decoded would stop all replicas.
 *
 * The action is the last cell, so that its bytes are the end of the command's bytes. Two tries of one write have the
 * same action bytes (`logCommandActionBytes`), although their log times and acknowledgements differ. The state machine
 * compares these bytes to tell a retry from a different write with the same sequence number.
 */
import { DecodeError, decodeRow, encodeRow, type Row, type RowReader } from "@aspenjs/codec";
import { CellWriter, headLength, SlabAllocator } from "@aspenjs/codec/internal";
import { limits, type LeaseId, type LogAction, type WriteCommand } from "@aspenjs/kv";
import { isWrite, WRITE_LEVEL_MAX, type ByTag } from "@aspenjs/kv/internal";
import { assert } from "@aspenjs/runtime/internal";
import { leaseIdsCell, readLeaseIds } from "../fields/lease.ts";
import { integerCell, isInteger, keyCell, readKey } from "../fields/scalars.ts";
import { emptyVariant, kindOf, variantCodec } from "../fields/variant-codec.ts";
import { LOG_COMMAND_BYTES_MAX, protocolLimits } from "../limits.ts";
import { cellsOf, readPlainSet } from "./plain-set.ts";
import { readSessionReference, sessionReferenceRow, type SessionReference } from "./session-reference.ts";
import { COMMANDS } from "./write-command.ts";

/**
 * A decoded command of the log. A write without a session may take effect twice when it is retried. `SESSION_RULES`
 * says which other actions have a session.
 */
export interface LogCommand {
  /** The leader's log time when it proposed the command, in whole milliseconds. */
  readonly logTimeMs: number;
  readonly session?: SessionReference;
  readonly action: LogAction;
}

const FORMAT_VERSION = 1;
const COMMAND_CELLS = 4;
/** The CBOR header of a list of fewer than 24 cells has one byte. */
const LIST_HEAD_BYTES = 1;
/** The most bytes that `stampLogCommand` adds: the list header, the version and the log time. */
const STAMP_BYTES_MAX = 11;

const SLAB_BYTES = 65_536;
const slabs = /* @__PURE__ */ new SlabAllocator(SLAB_BYTES);
const writer = /* @__PURE__ */ new CellWriter();

const actionCodec = variantCodec<ByTag<LogAction, "kind">>(kindOf, {
  openSession: emptyVariant(0, { kind: "openSession" }),
  closeSession: emptyVariant(1, { kind: "closeSession" }),
  ...COMMANDS,
  renewLeases: {
    code: 12,
    row: (code, { leaseIds }) => [code, leaseBatchCell(leaseIds)],
    read: (row) => ({ kind: "renewLeases", leaseIds: readLeaseBatch(row) }),
  },
  expireLeases: {
    code: 13,
    row: (code, { leaseIds }) => [code, leaseBatchCell(leaseIds)],
    read: (row) => ({ kind: "expireLeases", leaseIds: readLeaseBatch(row) }),
  },
  extendLeases: emptyVariant(14, { kind: "extendLeases" }),
  // A node that does not support the new write level fails to decode this command and stops. Otherwise it would apply
  // writes by other rules than the other nodes.
  raiseWriteLevel: {
    code: 15,
    row: (code, { level }) => [code, integerCell("a write level", level, 1, WRITE_LEVEL_MAX)],
    read: (row) => ({ kind: "raiseWriteLevel", level: row.integer("level", 1, WRITE_LEVEL_MAX) }),
  },
  expireKeys: {
    code: 16,
    row: (code, { keys }) => {
      assert(keys.length <= limits.batchItemsMax, "the keys of an expiry fit their bound");
      return [code, keys.map(keyCell)];
    },
    read: (row) => ({ kind: "expireKeys", keys: row.list("keys", limits.batchItemsMax, readKey) }),
  },
});

const CBOR_NULL = 0xf6;
const CBOR_EMPTY_LIST = 0x80;
/**
 * CBOR stores an integer below 24 in the header byte itself. The values 24 to 27 mean that 1, 2, 4 or 8 bytes follow.
 */
const CBOR_ONE_BYTE_FOLLOWS = 24;

/**
 * Whether each action that is not a write must name a session. A write may name one, which makes it safe to retry
 * (PC1).
 */
const SESSION_RULES: Readonly<Record<Exclude<LogAction, WriteCommand>["kind"], "none" | "one">> = {
  openSession: "none",
  closeSession: "one",
  renewLeases: "none",
  expireLeases: "none",
  extendLeases: "none",
  expireKeys: "none",
  raiseWriteLevel: "none",
};

/** Encodes a command. A command beyond the limits fails an assertion, because the caller must have validated it. */
export function encodeLogCommand({ logTimeMs, ...rest }: LogCommand): Uint8Array {
  return stampLogCommand(logCommandCells(rest), logTimeMs);
}

/** The encoded session and action, to which `stampLogCommand` adds the log time. Asserts their bounds. */
export function logCommandCells({ session, action }: Omit<LogCommand, "logTimeMs">): Uint8Array {
  const problem = sessionProblem(session, action);
  assert(problem === undefined, problem ?? "");
  const row = encodeRow([session === undefined ? null : sessionReferenceRow(session), logActionRow(action)]);
  return boundedCells(row.subarray(LIST_HEAD_BYTES));
}

/**
 * Returns the encoded session and action of a client's write request, as `logCommandCells` would. The request ends with
 * exactly these cells, so the result is a view of it and nothing is encoded again.
 * @param request a write that `decodeClientCall` has accepted
 */
export function writeRequestCells(request: Uint8Array): Uint8Array {
  // This skips the version, the kind and the deadline, which precede the session.
  const start = skipInteger(request, skipInteger(request, skipInteger(request, LIST_HEAD_BYTES)));
  return boundedCells(request.subarray(start));
}

function boundedCells(cells: Uint8Array): Uint8Array {
  assert(cells.byteLength <= LOG_COMMAND_BYTES_MAX - STAMP_BYTES_MAX, "an encoded command fits its bound");
  return cells;
}

/**
 * Builds a complete log command: the version and the log time, followed by a copy of the encoded session and action.
 */
export function stampLogCommand(cells: Uint8Array, logTimeMs: number): Uint8Array {
  const stampBytes = LIST_HEAD_BYTES + headLength(FORMAT_VERSION) + headLength(integerCell("a log time", logTimeMs));
  const bytes = slabs.take(stampBytes + cells.byteLength);
  writer.moveTo(bytes, 0);
  writer.list(COMMAND_CELLS);
  writer.integer(FORMAT_VERSION);
  writer.integer(logTimeMs);
  writer.copy(cells);
  return bytes;
}

/**
 * @param sharesBytes values are views of the given bytes, which must not change; by default they are copies
 * @param pool receives a copy of the short value of a `set`, so that the value does not keep `bytes` in memory
 * @throws DecodeError on anything that `encodeLogCommand` does not write
 */
export function decodeLogCommand(bytes: Uint8Array, sharesBytes = false, pool?: SlabAllocator): LogCommand {
  return decodePlainSet(bytes, sharesBytes, pool) ?? decodeAnyCommand(bytes, sharesBytes);
}

function decodePlainSet(bytes: Uint8Array, sharesBytes: boolean, pool?: SlabAllocator): LogCommand | undefined {
  const cells = cellsOf(bytes, COMMAND_CELLS, sharesBytes, pool);
  if (cells?.cell() !== FORMAT_VERSION) return undefined;
  const logTimeMs = cells.cell();
  if (!isInteger(logTimeMs, 0)) return undefined;
  const set = readPlainSet(cells, bytes.byteLength);
  if (set === undefined) return undefined;
  const { session, command: action } = set;
  return session === undefined ? { logTimeMs, action } : { logTimeMs, session, action };
}

function decodeAnyCommand(bytes: Uint8Array, sharesBytes: boolean): LogCommand {
  const row = decodeRow(bytes, LOG_COMMAND_BYTES_MAX, undefined, sharesBytes);
  row.integer("version", FORMAT_VERSION, FORMAT_VERSION);
  const logTimeMs = row.integer("logTimeMs");
  const session = row.optional((cells) => readSessionReference(cells.row("session")));
  const action = readLogAction(row.row("action"));
  row.end();
  const problem = sessionProblem(session, action);
  if (problem !== undefined) throw new DecodeError(problem);
  return session === undefined ? { logTimeMs, action } : { logTimeMs, session, action };
}

/**
 * The bytes of the action in an encoded command, as a view: without log time and session.
 * @param bytes accepted by `decodeLogCommand`
 */
export function logCommandActionBytes(bytes: Uint8Array): Uint8Array {
  // The head of the row and the version take one byte each.
  return actionBytesIn(bytes, skipInteger(bytes, 2), bytes.byteLength);
}

/** Returns a view of the encoded action, given the offsets between which a session and an action are encoded. */
export function actionBytesIn(bytes: Uint8Array, start: number, end: number): Uint8Array {
  const head = bytes[start] ?? CBOR_NULL;
  let offset = start + 1;
  for (let left = head === CBOR_NULL ? 0 : head - CBOR_EMPTY_LIST; left > 0; left -= 1) {
    offset = skipInteger(bytes, offset);
  }
  assert(offset < end, "an action follows the session");
  return bytes.subarray(offset, end);
}

function skipInteger(bytes: Uint8Array, offset: number): number {
  const head = bytes[offset] ?? 0;
  return head < CBOR_ONE_BYTE_FOLLOWS ? offset + 1 : offset + 1 + (1 << (head - CBOR_ONE_BYTE_FOLLOWS));
}

function sessionProblem(session: SessionReference | undefined, action: LogAction): string | undefined {
  if (isWrite(action)) return undefined;
  const { kind } = action;
  const rule = SESSION_RULES[kind];
  if (rule === "none" && session !== undefined) return `${kind} names no session`;
  if (rule === "one" && session === undefined) return `${kind} names a session`;
  return undefined;
}

/** @param transactionBytesMax bounds the keys, values and range bounds of a transaction */
export function logActionRow(action: LogAction, transactionBytesMax?: number): Row {
  return actionCodec.row(action, transactionBytesMax);
}

/** Reads the row to its end. @throws DecodeError */
export function readLogAction(row: RowReader, transactionBytesMax?: number): LogAction {
  return actionCodec.read(row, transactionBytesMax);
}

function leaseBatchCell(leaseIds: readonly LeaseId[]): Row {
  assert(leaseIds.length > 0, "an action on leases names at least one");
  return leaseIdsCell(leaseIds, protocolLimits.leaseBatchMax);
}

function readLeaseBatch(row: RowReader): LeaseId[] {
  const leaseIds = readLeaseIds(row, protocolLimits.leaseBatchMax);
  if (leaseIds.length === 0) throw new DecodeError("an action on leases names at least one");
  return leaseIds;
}
