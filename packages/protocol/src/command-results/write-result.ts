/**
 * Encodes the result of each write and of each transaction step. The limits on the number and size of entries apply to
 * a result as a whole (PR1).
 */
import { limits, type CompareResult, type KeyValueEntry, type OperationResult, type WriteResult } from "@aspenjs/kv";
import { mapResult, type ByTag } from "@aspenjs/kv/internal";
import { assert } from "@aspenjs/runtime/internal";
import { DecodeError, type Row, type RowReader } from "@aspenjs/codec";
import {
  entriesProblem,
  keyValueEntryRow,
  optionalEntryCell,
  readEntries,
  readOptionalEntry,
} from "../fields/key-value-entry.ts";
import { leaseIdCell, leaseTtlCell, readLeaseId, readLeaseTtl } from "../fields/lease.ts";
import { integerCell, keyCell, readKey } from "../fields/scalars.ts";
import { kindOf, variantCodec, type VariantCodec } from "../fields/variant-codec.ts";

/**
 * The results by name. Each outcome of a compare-and-swap has its own code on the wire, so it counts as its own kind.
 */
type Results = Omit<ByTag<WriteResult, "kind">, "compare"> & ByTag<CompareResult, "outcome">;

const resultCodec = variantCodec<Results>((result) => (result.kind === "compare" ? result.outcome : result.kind), {
  set: {
    code: 0,
    row: (code, result) => [code, revisionCell(result), optionalEntryCell(result.previous)],
    read: (row) => {
      const revision = readRevision(row);
      const previous = readOptionalEntry(row);
      return previous === undefined ? { kind: "set", revision } : { kind: "set", revision, previous };
    },
  },
  setMulti: {
    code: 1,
    row: (code, result) => [code, revisionCell(result)],
    read: (row) => ({ kind: "setMulti", revision: readRevision(row) }),
  },
  delete: {
    code: 2,
    row: (code, result) => [code, revisionCell(result), ...deletedCells(result)],
    read: (row) => ({ kind: "delete", revision: readRevision(row), ...readDeleted(row) }),
  },
  ok: {
    code: 3,
    row: (code, result) => [code, revisionCell(result)],
    read: (row) => ({ kind: "compare", outcome: "ok", revision: readRevision(row) }),
  },
  conflict: {
    code: 4,
    row: (code, result) => [code, revisionCell(result), optionalEntryCell(result.actual)],
    read: (row) => ({
      kind: "compare",
      outcome: "conflict",
      revision: readRevision(row),
      actual: readOptionalEntry(row),
    }),
  },
  transaction: {
    code: 5,
    row: (code, result) => [code, revisionCell(result), ...branchCells(result)],
    read: (row) => ({ kind: "transaction", revision: readRevision(row), ...readBranch(row) }),
  },
  leaseGrant: {
    code: 6,
    row: (code, result) => [code, revisionCell(result), leaseIdCell(result.leaseId), leaseTtlCell(result.ttlMs)],
    read: (row) => ({
      kind: "leaseGrant",
      revision: readRevision(row),
      leaseId: readLeaseId(row),
      ttlMs: readLeaseTtl(row),
    }),
  },
  leaseRevoke: {
    code: 7,
    row: (code, result) => [code, revisionCell(result), result.wasGranted, countCell(result.deletedCount)],
    read: (row) => ({
      kind: "leaseRevoke",
      revision: readRevision(row),
      wasGranted: row.boolean("wasGranted"),
      deletedCount: row.integer("deletedCount"),
    }),
  },
});

const stepResultCodec: VariantCodec<OperationResult> = variantCodec<ByTag<OperationResult, "kind">>(kindOf, {
  get: {
    code: 0,
    row: (code, { entry, ttlMs }) => {
      if (ttlMs === undefined) return [code, optionalEntryCell(entry)];
      assert(entry === undefined, "a get returns its entry or its time to live");
      return [code, null, ttlMs === Infinity ? null : integerCell("a time to live", ttlMs, 1)];
    },
    read: (row) => {
      const entry = readOptionalEntry(row);
      if (entry !== undefined || row.remaining === 0) return { kind: "get", entry };
      return { kind: "get", entry, ttlMs: row.optional((cells) => cells.integer("ttlMs", 1)) ?? Infinity };
    },
  },
  set: {
    code: 1,
    row: (code, { previous }) => [code, optionalEntryCell(previous)],
    read: (row) => {
      const previous = readOptionalEntry(row);
      return previous === undefined ? { kind: "set" } : { kind: "set", previous };
    },
  },
  delete: {
    code: 2,
    row: (code, result) => [code, ...deletedCells(result)],
    read: (row) => ({ kind: "delete", ...readDeleted(row) }),
  },
  scan: {
    code: 3,
    row: (code, { entries, count, isTruncated }) => [
      code,
      entries.map(keyValueEntryRow),
      countCell(count),
      isTruncated,
    ],
    read: (row) => ({
      kind: "scan",
      entries: readEntries(row, "entries", limits.resultEntriesMax),
      count: row.integer("count"),
      isTruncated: row.boolean("isTruncated"),
    }),
  },
  append: {
    code: 4,
    row: (code, { key }) => [code, keyCell(key)],
    read: (row) => ({ kind: "append", key: readKey(row) }),
  },
  move: {
    code: 5,
    row: (code, { entries, isTruncated, logTimeMs, nextDueMs }) => [
      code,
      entries.map(keyValueEntryRow),
      isTruncated,
      integerCell("a log time", logTimeMs),
      nextDueMs === undefined ? null : integerCell("a log time", nextDueMs),
    ],
    read: (row) => {
      const entries = readEntries(row, "entries", limits.resultEntriesMax);
      const result = {
        kind: "move",
        entries,
        isTruncated: row.boolean("isTruncated"),
        logTimeMs: row.integer("logTimeMs"),
      } as const;
      const nextDueMs = row.optional((cells) => cells.integer("nextDueMs"));
      return nextDueMs === undefined ? result : { ...result, nextDueMs };
    },
  },
  add: {
    code: 6,
    row: (code, { isAdded, number }) => [code, isAdded, integerCell("a sum", number, Number.MIN_SAFE_INTEGER)],
    read: (row) => ({
      kind: "add",
      isAdded: row.boolean("isAdded"),
      number: row.integer("number", Number.MIN_SAFE_INTEGER),
    }),
  },
  transaction: {
    code: 7,
    row: (code, result) => [code, ...branchCells(result)],
    read: (row) => ({ kind: "transaction", ...readBranch(row) }),
  },
  touch: {
    code: 8,
    row: (code, { isRestarted }) => [code, isRestarted],
    read: (row) => ({ kind: "touch", isRestarted: row.boolean("isRestarted") }),
  },
});

/** The result of a transaction, as a command or as a step. */
type Branch = Omit<ByTag<OperationResult, "kind">["transaction"], "kind">;

function branchCells({ succeeded, results }: Branch): Row {
  assert(results.length <= limits.transactionItemsMax, "every operation has one result");
  return [succeeded, results.map((item) => stepResultCodec.row(item))];
}

function readBranch(row: RowReader): Branch {
  return {
    succeeded: row.boolean("succeeded"),
    results: row.list("results", limits.transactionItemsMax, (items) => stepResultCodec.read(items.row("result"))),
  };
}

export function writeResultRow(result: WriteResult): Row {
  const problem = resultProblem(result);
  assert(problem === undefined, problem ?? "");
  return resultCodec.row(result);
}

/** Reads the row to its end. @throws DecodeError */
export function readWriteResult(row: RowReader): WriteResult {
  const result = resultCodec.read(row);
  const problem = resultProblem(result);
  if (problem !== undefined) throw new DecodeError(problem);
  return result;
}

/** Returns a message if all entries of the result together exceed the limits on their number or size (PR1). */
function resultProblem(result: WriteResult): string | undefined {
  // A `set`, the most frequent write, returns at most one entry, which cannot exceed the limits.
  if (result.kind === "set") return undefined;
  const entries: KeyValueEntry[] = [];
  mapResult(result, { entry: (entry) => void entries.push(entry) });
  return entriesProblem(entries, limits.resultEntriesMax, limits.resultBytesMax);
}

function revisionCell({ revision }: WriteResult): number {
  return integerCell("a revision", revision);
}

function readRevision(row: RowReader): number {
  return row.integer("revision");
}

function countCell(count: number): number {
  return integerCell("a count of keys", count);
}

/** The result of a deletion, as a command or in a transaction. */
type Deleted = Omit<ByTag<OperationResult, "kind">["delete"], "kind">;

function deletedCells({ deletedCount, previous }: Deleted): Row {
  return [countCell(deletedCount), previous?.map(keyValueEntryRow) ?? null];
}

function readDeleted(row: RowReader): Deleted {
  const deletedCount = row.integer("deletedCount");
  const previous = row.optional((cells) => readEntries(cells, "previous", limits.resultEntriesMax));
  return previous === undefined ? { deletedCount } : { deletedCount, previous };
}
