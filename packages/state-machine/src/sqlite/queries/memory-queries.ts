import type { SqlReading, SqlReadResult } from "@aspenjs/kv";
import { expiredByMsOf } from "@aspenjs/kv-rules/internal";
import type { Database } from "better-sqlite3";
import type { MemoryContents } from "../../memory/memory-state-disk.ts";
import { insertEntries } from "../database/entry-writer.ts";
import { openEmpty } from "../database/open-database.ts";
import { createSchema } from "../database/state-schema.ts";
import { SqlStatementGate, statementProblem } from "./sql-statement-gate.ts";
import { boundValue, tableOf } from "./sql-task.ts";
import { createViews, maySearchLeaseIds } from "./sql-views.ts";

/**
 * Answers queries about a state in memory, with the same views and the same checks of statements as a node on disk. The
 * first query after a change copies the state into a database in memory. A query runs on the calling thread, so no
 * deadline can interrupt it.
 */
export class MemoryQueries {
  readonly #gate = new SqlStatementGate();
  #copy: { readonly database: Database; readonly appliedIndex: number } | undefined;

  /** @throws AspenError as `SqlReader.read` */
  read(contents: MemoryContents, { sql, parameters, keyPrefixes, nowMs = 0 }: SqlReading): SqlReadResult {
    const { lastApplied, revision, logTimeMs } = contents.state;
    if (this.#copy?.appliedIndex !== lastApplied.index) {
      this.close();
      this.#copy = { database: copyOf(contents), appliedIndex: lastApplied.index };
    }
    const { database, appliedIndex } = this.#copy;
    database.exec("DROP VIEW IF EXISTS temp.kv; DROP VIEW IF EXISTS temp.leases");
    createViews(database, {
      keyPrefixes,
      order: "by key",
      expiredByMs: expiredByMsOf(contents.table, logTimeMs),
      expiredFilter: "by row",
      nowMs: Math.max(logTimeMs, nowMs),
      searchesLeaseIds: maySearchLeaseIds(sql),
    });
    try {
      const bound = parameters.map(boundValue);
      return { ...tableOf(this.#gate.admit(sql, bound, database), bound), appliedIndex, revision, logTimeMs };
    } catch (error) {
      throw statementProblem(error);
    }
  }

  close(): void {
    this.#copy?.database.close();
    this.#copy = undefined;
  }
}

/** Copies the state into a SQLite database in memory. Columns that the views do not read, such as checksums, are 0. */
function copyOf({ table, state }: MemoryContents): Database {
  const database = openEmpty();
  database.pragma("temp_store = MEMORY");
  database.transaction(() => {
    createSchema(database);
    insertEntries(database, table.heldEntries());
    const insertLease = database.prepare("INSERT INTO leases VALUES (?, ?, ?, ?, 0)");
    const { leases, extendedAtMs } = state.leases.saved();
    for (const { leaseId, ttlMs, deadlineMs, isOwnedByKey } of leases) {
      insertLease.run(leaseId, ttlMs, deadlineMs, Number(isOwnedByKey));
    }
    database.prepare("INSERT INTO applied VALUES (1, 0, 0, 0, 0, ?, 0)").run(extendedAtMs);
  })();
  return database;
}
