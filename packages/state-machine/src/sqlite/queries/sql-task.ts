import { Buffer } from "node:buffer";
import type { SqlCell, SqlParameter, SqlReadResult } from "@aspenjs/kv";
import { SqlResultBudget } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { openReader } from "../database/open-database.ts";
import { QueryVerifier } from "./query-verifier.ts";
import { planOf, statementProblem, type ReadStatement, type SqlStatementGate } from "./sql-statement-gate.ts";
import { unorderedQuery, type UnorderedQuery } from "./row-order.ts";
import { createViews, maySearchLeaseIds, type RowOrder } from "./sql-views.ts";

/** A query as it is sent to the process that runs it. */
export interface SqlTask {
  readonly databasePath: string;
  readonly sql: string;
  readonly parameters: readonly SqlParameter[];
  readonly keyPrefixes: readonly string[];
  readonly appliedIndexMin: number;
  readonly nowMs?: number | undefined;
  readonly deadlineMs: number;
  /** Whether the node has verified the whole file since its start. */
  readonly isFileVerified: boolean;
}

export type SqlTaskOutcome =
  | { readonly kind: "read"; readonly result: SqlReadResult }
  /** The query cannot verify all that it would read, and the file is not verified yet. */
  | { readonly kind: "unverified" }
  | {
      readonly kind: "refused";
      readonly code: AspenError["code"];
      readonly message: string;
      readonly retryable: boolean;
    };

export type SqlProcessMessage = { readonly kind: "started" } | SqlTaskOutcome;

/**
 * Runs a query on a new connection, so that no query affects another, and a state file that was replaced is picked up.
 */
export function performSqlTask(task: SqlTask, gate: SqlStatementGate): SqlTaskOutcome {
  try {
    const { sql, order, isOfKeysAlone } = plannedQuery(task);
    const database = openReader(task.databasePath);
    try {
      // One read transaction covers everything, so that the rows and the reported log position belong to the same
      // commit.
      database.exec("BEGIN");
      const verifier = new QueryVerifier(database, task);
      const { position, expiredByMs } = verifier;
      const { appliedIndex } = position;
      if (appliedIndex < task.appliedIndexMin) {
        throw new AspenError(
          "unavailable",
          `the state has applied index ${appliedIndex}, not yet ${task.appliedIndexMin}`,
        );
      }
      createViews(database, {
        keyPrefixes: task.keyPrefixes,
        order,
        expiredByMs,
        expiredFilter: verifier.expiredFilter(isOfKeysAlone),
        nowMs: Math.max(position.logTimeMs, task.nowMs ?? 0),
        searchesLeaseIds: maySearchLeaseIds(sql),
      });
      database.pragma("query_only = ON");
      const parameters = task.parameters.map(boundValue);
      const statement = gate.admit(sql, parameters, database);
      const isVerified = verifier.verifyInput(planOf(sql, parameters, database));
      if (!isVerified && !task.isFileVerified) return { kind: "unverified" };
      const table = tableOf(statement, parameters);
      if (!isVerified) verifier.verifyResult(statement.columns(), table.rows);
      return { kind: "read", result: { ...table, ...position } };
    } finally {
      database.close();
    }
  } catch (error) {
    const { code, message, retryable } = statementProblem(error);
    return { kind: "refused", code, message, retryable };
  }
}

function plannedQuery({ sql, keyPrefixes }: SqlTask): UnorderedQuery & { readonly order: RowOrder } {
  const query = unorderedQuery(sql);
  if (query === undefined) return { sql, order: "by key", isOfKeysAlone: false };
  // Key order stays for a query of only keys under one prefix, because the index of keys answers it without the table.
  const isByKey = query.isOfKeysAlone && keyPrefixes.length === 1;
  return isByKey ? { ...query, sql, order: "by key" } : { ...query, order: "any" };
}

export function tableOf(
  statement: ReadStatement,
  parameters: readonly SqlCell[],
): Pick<SqlReadResult, "columns" | "rows"> {
  const columns = statement.columns().map((column) => column.name);
  const budget = new SqlResultBudget();
  budget.add(columns);
  const rows: SqlCell[][] = [];
  for (const row of statement
    .raw()
    .safeIntegers()
    .iterate(...parameters)) {
    const cells = row.map(cellOf);
    budget.add(cells);
    rows.push(cells);
  }
  return { columns, rows };
}

/**
 * Converts a parameter for the SQLite driver, which would bind every `number` as REAL, and takes bytes only as a
 * Buffer.
 */
export function boundValue(parameter: SqlParameter): SqlCell {
  if (typeof parameter === "boolean") return parameter ? 1n : 0n;
  if (typeof parameter === "number" && Number.isSafeInteger(parameter)) return BigInt(parameter);
  return parameter instanceof Uint8Array ? Buffer.from(parameter) : parameter;
}

function cellOf(value: SqlCell): SqlCell {
  if (typeof value === "bigint") {
    const number = Number(value);
    return Number.isSafeInteger(number) ? number : value;
  }
  return value instanceof Buffer ? new Uint8Array(value.buffer, value.byteOffset, value.byteLength) : value;
}
