/**
 * The row of each write and of each transaction step, for the replicated log and for messages that contain writes.
 * Readers and writers keep the bounds of `assertWriteCommand`, which checks writes before consensus. They accept system
 * keys, which that check rejects (PC2). Defaults are written out, so that replicas of every version apply the same
 * operation (PC3).
 */
import { DecodeError, type Row, type RowReader } from "@aspenjs/codec";
import {
  limits,
  type DeleteCommand,
  type DeleteRangeCommand,
  type KeyValuePair,
  type LeaseBinding,
  type SetCommand,
  type TransactionCommand,
  type TransactionOperation,
  type WriteCommand,
} from "@aspenjs/kv";
import { changesKeyTwice, transactionByteLength, transactionShape, type ByTag } from "@aspenjs/kv/internal";
import { assert, utf8ByteLength } from "@aspenjs/runtime/internal";
import { keyRangeRow, readKeyRange } from "../fields/key-range.ts";
import {
  leaseBindingCell,
  leaseIdCell,
  leaseTtlCell,
  readLeaseBinding,
  readLeaseId,
  readLeaseTtl,
} from "../fields/lease.ts";
import { integerCell, keyCell, readKey, readValue, valueCell } from "../fields/scalars.ts";
import { kindOf, variantCodec, type Variant, type VariantCodec, type Variants } from "../fields/variant-codec.ts";
import { compareCodec, expectedCodec } from "./conditions.ts";
import { ADD_CELLS, APPEND_CELLS, MOVE_CELLS } from "./coordination-steps.ts";

// `set`, `delete` and `deleteRange` have the same cells as commands and as transaction steps. Only their codes differ.
const SET_CELLS: Omit<Variant<SetCommand>, "code"> = {
  row: (code, set) => [
    code,
    keyCell(set.key),
    valueCell(set.value),
    set.returnPrevious ?? false,
    leaseBindingCell(set),
  ],
  read: (row) => ({
    kind: "set",
    key: readKey(row),
    value: readValue(row),
    ...readReturnPrevious(row),
    ...readLeaseBinding(row),
  }),
};
const DELETE_CELLS: Omit<Variant<DeleteCommand>, "code"> = {
  row: (code, { key, returnPrevious }) => [code, keyCell(key), returnPrevious ?? false],
  read: (row) => ({ kind: "delete", key: readKey(row), ...readReturnPrevious(row) }),
};
const DELETE_RANGE_CELLS: Omit<Variant<DeleteRangeCommand>, "code"> = {
  row: (code, { range, returnPrevious }) => [code, keyRangeRow(range), returnPrevious ?? false],
  read: (row) => ({ kind: "deleteRange", range: readKeyRange(row.row("range")), ...readReturnPrevious(row) }),
};

export const SET = 2;

/** The codes 0, 1 and 12 to 15 belong to other actions of the log: see `log-command.ts`. */
export const COMMANDS: Variants<ByTag<WriteCommand, "kind">> = {
  set: { code: SET, ...SET_CELLS },
  setMulti: {
    code: 3,
    row: (code, { pairs }) => {
      assertNone(pairsProblem(pairs));
      return [code, pairs.map((pair) => [keyCell(pair.key), valueCell(pair.value)])];
    },
    read: (row) => {
      const pairs = row.list("pairs", limits.batchItemsMax, readPair);
      refuse(pairsProblem(pairs));
      return { kind: "setMulti", pairs };
    },
  },
  delete: { code: 4, ...DELETE_CELLS },
  deleteMulti: {
    code: 5,
    row: (code, { keys, returnPrevious }) => {
      assertNone(batchProblem(keys, 0));
      return [code, keys.map(keyCell), returnPrevious ?? false];
    },
    read: (row) => {
      const keys = row.list("keys", limits.batchItemsMax, readKey);
      refuse(batchProblem(keys, 0));
      return { kind: "deleteMulti", keys, ...readReturnPrevious(row) };
    },
  },
  compareAndSwap: {
    code: 6,
    // The cell for a lease or time to live is left out when there is none, because a node of write level 0 rejects a
    // longer row.
    row: (code, swap) => {
      const row = [code, keyCell(swap.key), expectedCodec.row(swap.expected), valueCell(swap.value)];
      const binding = leaseBindingCell(swap);
      return binding === null ? row : [...row, binding];
    },
    read: (row) => ({
      kind: "compareAndSwap",
      key: readKey(row),
      expected: expectedCodec.read(row.row("expected")),
      value: readValue(row),
      ...readSwapBinding(row),
    }),
  },
  compareAndDelete: {
    code: 7,
    row: (code, { key, expected }) => [code, keyCell(key), expectedCodec.row(expected)],
    read: (row) => ({ kind: "compareAndDelete", key: readKey(row), expected: expectedCodec.read(row.row("expected")) }),
  },
  deleteRange: { code: 8, ...DELETE_RANGE_CELLS },
  transaction: { code: 9, row: transactionRow, read: readTransaction },
  leaseGrant: {
    code: 10,
    row: (code, { ttlMs, leaseId }) => [code, leaseTtlCell(ttlMs), leaseId === undefined ? null : leaseIdCell(leaseId)],
    read: (row) => {
      const ttlMs = readLeaseTtl(row);
      const leaseId = row.optional(readLeaseId);
      return leaseId === undefined ? { kind: "leaseGrant", ttlMs } : { kind: "leaseGrant", ttlMs, leaseId };
    },
  },
  leaseRevoke: {
    code: 11,
    row: (code, { leaseId }) => [code, leaseIdCell(leaseId)],
    read: (row) => ({ kind: "leaseRevoke", leaseId: readLeaseId(row) }),
  },
};

const stepCodec: VariantCodec<TransactionOperation> = variantCodec<ByTag<TransactionOperation, "kind">>(kindOf, {
  get: {
    code: 0,
    // A plain get has no cell for `onlyTtl`, because a node below the write level `ttlStep` rejects a longer row.
    row: (code, { key, onlyTtl }) => (onlyTtl === true ? [code, keyCell(key), true] : [code, keyCell(key)]),
    read: (row) => {
      const key = readKey(row);
      if (row.remaining === 0) return { kind: "get", key };
      if (!row.boolean("onlyTtl")) throw new DecodeError("a plain get has no cell for onlyTtl");
      return { kind: "get", key, onlyTtl: true };
    },
  },
  set: { code: 1, ...SET_CELLS },
  delete: { code: 2, ...DELETE_CELLS },
  deleteRange: { code: 3, ...DELETE_RANGE_CELLS },
  scan: {
    code: 4,
    row: (code, { range, limit, reverse, keysOnly }) => {
      const limitCell = integerCell("a scan limit", limit ?? limits.scanLimitDefault, 0, limits.scanLimitMax);
      return [code, keyRangeRow(range), limitCell, reverse ?? false, keysOnly ?? false];
    },
    read: (row) => ({
      kind: "scan",
      range: readKeyRange(row.row("range")),
      limit: row.integer("limit", 0, limits.scanLimitMax),
      ...(row.boolean("reverse") ? { reverse: true } : {}),
      ...(row.boolean("keysOnly") ? { keysOnly: true } : {}),
    }),
  },
  append: { code: 5, ...APPEND_CELLS },
  move: { code: 6, ...MOVE_CELLS },
  add: { code: 7, ...ADD_CELLS },
  transaction: { code: 8, row: branchesRow, read: readBranches },
  touch: {
    code: 9,
    row: (code, { key, ttlMs }) => [code, keyCell(key), leaseTtlCell(ttlMs)],
    read: (row) => ({ kind: "touch", key: readKey(row), ttlMs: readLeaseTtl(row) }),
  },
});

const commandCodec = variantCodec(kindOf, COMMANDS);

/** @param transactionBytesMax bounds the keys, values and range bounds of a transaction */
export function writeCommandRow(command: WriteCommand, transactionBytesMax?: number): Row {
  return commandCodec.row(command, transactionBytesMax);
}

/** Reads the row to its end. @throws DecodeError */
export function readWriteCommand(row: RowReader): WriteCommand {
  return commandCodec.read(row);
}

function transactionRow(code: number, transaction: TransactionCommand, bytesMax?: number): Row {
  const row = branchesRow(code, transaction);
  assertNone(transactionProblem(transaction, bytesMax));
  return row;
}

function readTransaction(row: RowReader, bytesMax?: number): TransactionCommand {
  const transaction = readBranches(row);
  refuse(transactionProblem(transaction, bytesMax));
  return transaction;
}

function branchesRow(code: number, transaction: TransactionCommand): Row {
  const { compares, success, failure } = transaction;
  const stepRow = (step: TransactionOperation) => stepCodec.row(step);
  assertNone(branchesProblem(transaction));
  return [code, compares.map((compare) => compareCodec.row(compare)), success.map(stepRow), failure.map(stepRow)];
}

function readBranches(row: RowReader): TransactionCommand {
  const readStep = (items: RowReader) => stepCodec.read(items.row("operation"));
  const transaction: TransactionCommand = {
    kind: "transaction",
    compares: row.list("compares", limits.transactionItemsMax, (items) => compareCodec.read(items.row("compare"))),
    success: row.list("success", limits.transactionItemsMax, readStep),
    failure: row.list("failure", limits.transactionItemsMax, readStep),
  };
  refuse(branchesProblem(transaction));
  return transaction;
}

function branchesProblem({ success, failure }: TransactionCommand): string | undefined {
  return changesKeyTwice(success) || changesKeyTwice(failure)
    ? "a key must not be changed twice in one branch"
    : undefined;
}

function readPair(items: RowReader): KeyValuePair {
  const cells = items.row("pair");
  const pair = { key: readKey(cells), value: readValue(cells) };
  cells.end();
  return pair;
}

function readSwapBinding(row: RowReader): LeaseBinding {
  if (row.remaining === 0) return {};
  const binding = readLeaseBinding(row);
  if (Object.keys(binding).length === 0) throw new DecodeError("a swap without a binding has no cell for it");
  return binding;
}

function readReturnPrevious(row: RowReader): { readonly returnPrevious?: boolean } {
  return row.boolean("returnPrevious") ? { returnPrevious: true } : {};
}

/** Returns a message if the transaction as a whole is empty, too large or too deeply nested, else `undefined`. */
function transactionProblem(
  transaction: TransactionCommand,
  bytesMax: number = limits.commandBytesMax,
): string | undefined {
  const { itemCount: count, depth } = transactionShape(transaction);
  if (count === 0) return "a transaction needs at least one compare or operation";
  if (count > limits.transactionItemsMax) return `${count} items exceed ${limits.transactionItemsMax}`;
  if (depth > limits.transactionDepthMax) return "transactions are nested too deeply";
  const bytes = transactionByteLength(transaction);
  return bytes > bytesMax ? `command of ${bytes} bytes exceeds ${bytesMax}` : undefined;
}

function pairsProblem(pairs: readonly KeyValuePair[]): string | undefined {
  const keys = pairs.map((pair) => pair.key);
  const valueBytes = pairs.reduce((sum, pair) => sum + pair.value.byteLength, 0);
  return batchProblem(keys, valueBytes);
}

function batchProblem(keys: readonly string[], valueBytes: number): string | undefined {
  if (keys.length === 0) return "a multi command needs at least one item";
  if (keys.length > limits.batchItemsMax) return `${keys.length} items exceed ${limits.batchItemsMax}`;
  if (new Set(keys).size !== keys.length) return "a key must not appear twice in one command";
  const bytes = keys.reduce((sum, key) => sum + utf8ByteLength(key), valueBytes);
  return bytes > limits.commandBytesMax ? `command of ${bytes} bytes exceeds ${limits.commandBytesMax}` : undefined;
}

function assertNone(problem: string | undefined): void {
  assert(problem === undefined, problem ?? "");
}

function refuse(problem: string | undefined): void {
  if (problem !== undefined) throw new DecodeError(problem);
}
