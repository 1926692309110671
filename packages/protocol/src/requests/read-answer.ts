/** Responses to requests that read: the consistency of the read, where the node was in its log, and what it found. */
import { DecodeError, type Row, type RowReader } from "@aspenjs/codec";
import {
  limits,
  type GetLeaseResult,
  type GetMultiResult,
  type GetResult,
  type KeyValueEntry,
  type ListLeasesResult,
  type ReadConsistency,
  type ReadLabel,
  type ScanResult,
  type SqlQueryResult,
} from "@aspenjs/kv";
import { READ_CONSISTENCIES } from "@aspenjs/kv/internal";
import { assert, utf8ByteLength } from "@aspenjs/runtime/internal";
import {
  entriesProblem,
  keyValueEntryRow,
  optionalEntryCell,
  readEntries,
  readOptionalEntry,
} from "../fields/key-value-entry.ts";
import { leaseStatusRow, readLeaseStatus } from "../fields/lease.ts";
import { enumCell, integerCell, keyCell, readEnum, readKey } from "../fields/scalars.ts";
import { protocolLimits } from "../limits.ts";
import type { Field } from "../operations/field.ts";
import { readSqlTable, sqlTableCells } from "./sql-values.ts";

export const GET_ANSWER: Field<GetResult> = {
  cells: (result) => [...labelCells(result), optionalEntryCell(result.entry)],
  read: (row) => ({ ...readLabel(row), entry: readOptionalEntry(row) }),
};
export const GET_MULTI_ANSWER: Field<GetMultiResult> = { cells: getMultiCells, read: readGetMulti };
export const SCAN_ANSWER: Field<ScanResult> = { cells: scanCells, read: readScan };
export const LEASE_ANSWER: Field<GetLeaseResult> = { cells: leaseCells, read: readLease };
export const LEASE_LIST_ANSWER: Field<ListLeasesResult> = { cells: leaseListCells, read: readLeaseList };
export const QUERY_ANSWER: Field<SqlQueryResult> = {
  cells: (result) => [...labelCells(result), ...sqlTableCells(result)],
  read: (row) => ({ ...readLabel(row), ...readSqlTable(row) }),
};

export function consistencyCell(consistency: ReadConsistency): number {
  return enumCell(READ_CONSISTENCIES, consistency);
}

/** @throws DecodeError */
export function readConsistency(row: RowReader): ReadConsistency {
  return readEnum(row, "consistency", READ_CONSISTENCIES);
}

/** What a response of version 2 has after the cells of version 1. */
export type AnswerTimes = Pick<ReadLabel, "logTimeMs" | "lagMs">;

/** Returns no cells for a response without a log time, which is of version 1. */
export function timeCells({ logTimeMs, lagMs = 0 }: AnswerTimes): Row {
  return logTimeMs === undefined ? [] : [integerCell("a log time", logTimeMs), integerCell("a lag", lagMs)];
}

/** @throws DecodeError */
export function withTimes<Answer>(answer: Answer, row: RowReader): Answer & AnswerTimes {
  return { ...answer, logTimeMs: row.integer("logTimeMs"), lagMs: row.integer("lagMs") };
}

function labelCells(label: ReadLabel): Row {
  return [
    consistencyCell(label.consistency),
    integerCell("an index of the log", label.appliedIndex),
    integerCell("a revision", label.revision),
  ];
}

function readLabel(row: RowReader): ReadLabel {
  return {
    consistency: readConsistency(row),
    appliedIndex: row.integer("appliedIndex"),
    revision: row.integer("revision"),
  };
}

function scanCells(result: ScanResult): Row {
  const [before, after] = scanCellsAround(result);
  return [...before, result.entries.map(keyValueEntryRow), ...after];
}

/** Returns the cells of a scan's response that come before the list of entries, and those that come after it. */
export function scanCellsAround(result: ScanResult): readonly [Row, Row] {
  assert(result.entries.length <= limits.scanLimitMax, "a page fits its bound");
  return [labelCells(result), [result.count, result.isTruncated, result.continuation ?? null]];
}

function readScan(row: RowReader): ScanResult {
  const page = {
    ...readLabel(row),
    entries: readEntries(row, "entries", limits.scanLimitMax),
    count: row.integer("count"),
    isTruncated: row.boolean("isTruncated"),
  };
  const continuation = row.optional((cells) => cells.text("continuation", protocolLimits.continuationBytesMax));
  return continuation === undefined ? page : { ...page, continuation };
}

function getMultiCells(result: GetMultiResult): Row {
  assert(result.entries.length <= limits.batchItemsMax, "a read of many keys fits its bounds");
  const problem = getMultiProblem(result.entries);
  assert(problem === undefined, problem ?? "");
  return [...labelCells(result), result.entries.map(optionalEntryCell)];
}

function readGetMulti(row: RowReader): GetMultiResult {
  const result = { ...readLabel(row), entries: row.list("entries", limits.batchItemsMax, readOptionalEntry) };
  const problem = getMultiProblem(result.entries);
  if (problem !== undefined) throw new DecodeError(problem);
  return result;
}

function getMultiProblem(entries: readonly (KeyValueEntry | undefined)[]): string | undefined {
  const found = entries.filter((entry) => entry !== undefined);
  return entriesProblem(found, limits.batchItemsMax, limits.scanPageBytesMax);
}

function leaseCells(result: GetLeaseResult): Row {
  const problem = leaseKeysProblem(result.keys);
  assert(problem === undefined, problem ?? "");
  return [
    ...labelCells(result),
    result.lease === undefined ? null : leaseStatusRow(result.lease),
    integerCell("a count of keys", result.keyCount),
    result.keys.map(keyCell),
  ];
}

function readLease(row: RowReader): GetLeaseResult {
  const result = {
    ...readLabel(row),
    lease: row.optional((cells) => readLeaseStatus(cells.row("lease"))),
    keyCount: row.integer("keyCount"),
    keys: row.list("keys", limits.scanLimitMax, readKey),
  };
  const problem = leaseKeysProblem(result.keys);
  if (problem !== undefined) throw new DecodeError(problem);
  return result;
}

/** Returns a message if the keys listed for a lease exceed the count or size that a page of entries may have (PR1). */
function leaseKeysProblem(keys: readonly string[]): string | undefined {
  if (keys.length > limits.scanLimitMax) return `${keys.length} keys exceed ${limits.scanLimitMax}`;
  const bytes = keys.reduce((sum, key) => sum + utf8ByteLength(key), 0);
  return bytes > limits.scanPageBytesMax ? `keys of ${bytes} bytes exceed ${limits.scanPageBytesMax}` : undefined;
}

function leaseListCells(result: ListLeasesResult): Row {
  assert(result.leases.length <= limits.scanLimitMax, "a page of leases fits its bound");
  return [...labelCells(result), result.leases.map(leaseStatusRow), result.isTruncated];
}

function readLeaseList(row: RowReader): ListLeasesResult {
  return {
    ...readLabel(row),
    leases: row.list("leases", limits.scanLimitMax, (items) => readLeaseStatus(items.row("lease"))),
    isTruncated: row.boolean("isTruncated"),
  };
}
