/**
 * Decides which statements of users are run. The driver has no authorizer, so the gate compiles each statement twice
 * and checks its bytecode.
 *
 * Invariants
 * MV1  The statement begins with SELECT, WITH or VALUES, or with EXPLAIN QUERY PLAN before one of them. No other
 *      statement is compiled, since a pragma takes effect when it is compiled.
 * MV2  It is a single statement that only reads and returns rows, as SQLite itself reports.
 * MV3  It compiles against a database that has only the views `kv` and `leases`. So it names no table of the state: the
 *      parser of SQLite resolves all names, in all quotes and comments.
 * MV4  Its bytecode opens only the tables and indexes behind the views: not the schema table, and no virtual table
 *      except `json_each` and `json_tree`.
 * MV5  It calls no function that reaches outside the database.
 */
import type { SqlCell } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { isError, isErrorOf } from "@aspenjs/runtime/internal";
import { SqliteError, type Database, type Statement } from "better-sqlite3";
import { openEmpty } from "../database/open-database.ts";
import { CorruptStateError } from "../sqlite-fault.ts";
import { DECOY_VIEWS, VIEWED_TABLES } from "./sql-views.ts";

interface Operation {
  readonly opcode: string;
  readonly p2: number;
  readonly p3: number;
  readonly p4: string | null;
}

/** A row of the driver, with every INTEGER as a bigint. */
export type DriverRow = readonly SqlCell[];
export type ReadStatement = Statement<unknown[], DriverRow>;

/**
 * A pattern for the white space and comments of SQL. `\s` matches more than SQLite accepts, but SQLite refuses the
 * rest.
 */
const NOTHING = String.raw`(?:\s|--[^\n]*(?:\n|$)|/\*[\s\S]*?\*/)`;
const QUERY = new RegExp(String.raw`^${NOTHING}*(?:EXPLAIN${NOTHING}+QUERY${NOTHING}+PLAN${NOTHING}+)?`, "i");
const LEADING_NOTHING = new RegExp(`^${NOTHING}*`);
const READING_WORD = /^(?:SELECT|WITH|VALUES)(?![\w$\u0080-\uffff])/i;
const JSON_TABLE = /jsonb?_(?:each|tree)/;
const MAIN_DATABASE = 0;

const WRITING_OPCODES: ReadonlySet<string> = new Set([
  "OpenWrite",
  "AutoCommit",
  "Savepoint",
  "Checkpoint",
  "JournalMode",
  "Vacuum",
  "IncrVacuum",
  "CreateBtree",
  "SetCookie",
  "ParseSchema",
  "LoadAnalysis",
  "Destroy",
  "Clear",
  "Expire",
  "SqlExec",
  "IntegrityCk",
  "VBegin",
  "VCreate",
  "VDestroy",
  "VRename",
  "VUpdate",
  "VCheck",
  "Pagecount",
  "MaxPgcnt",
  "ReadCookie",
]);
const OUTWARD_FUNCTIONS: ReadonlySet<string> = new Set(["load_extension", "fts3_tokenizer", "readfile", "writefile"]);

export class SqlStatementGate {
  readonly #decoy: Database;
  /**
   * Names that a query with a virtual table must not contain: SQLite's built-in virtual tables other than the JSON
   * ones, and the prefixes of those that read pragmas or the schema.
   */
  readonly #tableFunctions: readonly string[];

  constructor() {
    this.#decoy = openEmpty();
    const modules = this.#decoy.prepare<[], string>("SELECT name FROM pragma_module_list").pluck().all();
    this.#tableFunctions = ["pragma_", "sqlite_", ...modules.filter((name) => !JSON_TABLE.test(name))];
    this.#decoy.exec(DECOY_VIEWS);
  }

  /**
   * Compiles a user's statement if it is one read-only query, which begins with SELECT, WITH or VALUES (MV1).
   * @throws AspenError `invalid_request`, and the errors of SQLite and its driver for a wrong statement
   */
  admit(sql: string, parameters: readonly SqlCell[], database: Database): ReadStatement {
    const query = sql.slice(QUERY.exec(sql)?.[0].length ?? 0);
    if (!READING_WORD.test(query)) {
      throw refused("a query is one SELECT, WITH … SELECT or VALUES, or EXPLAIN QUERY PLAN of one");
    }
    assertReading(this.#decoy.prepare(query));
    this.#checkOperations(operationsOf(this.#decoy, query, parameters), new Set(), query);
    const statement = database.prepare<unknown[], DriverRow>(sql);
    assertReading(statement);
    this.#checkOperations(operationsOf(database, query, parameters), viewedRootPages(database), query);
    return statement;
  }

  /**
   * Refuses bytecode that writes (MV2), opens other tables than those behind the views (MV4), or calls a function that
   * reaches outside the database (MV5).
   */
  #checkOperations(operations: readonly Operation[], rootPages: ReadonlySet<number>, query: string): void {
    for (const { opcode, p2, p3, p4 } of operations) {
      if (WRITING_OPCODES.has(opcode)) throw refused("a query only reads");
      if (opcode === "Transaction" && p2 !== 0) throw refused("a query only reads");
      const isTable = opcode === "OpenRead" || opcode === "ReopenIdx";
      if (isTable && !(p3 === MAIN_DATABASE && rootPages.has(p2))) {
        throw refused("a query reads kv and leases, and no other table");
      }
      if (opcode === "VOpen") this.#assertJsonTable(query);
      const name = /^(.+)\(-?\d+\)$/.exec(p4 ?? "")?.[1];
      if (name !== undefined && OUTWARD_FUNCTIONS.has(name)) throw refused(`${name}() cannot be called`);
    }
  }

  /**
   * Refuses a query that may use a virtual table other than `json_each` and `json_tree` (MV4). The bytecode does not
   * say which virtual table it opens, so the query's text is searched for the names of all others. That is reliable,
   * because SQL has no escapes for the characters of a name.
   */
  #assertJsonTable(query: string): void {
    const text = query.toLowerCase();
    const isOther = this.#tableFunctions.some((name) => text.includes(name));
    if (isOther || !JSON_TABLE.test(text)) {
      throw refused("of table-valued functions a query calls json_each and json_tree alone");
    }
  }
}

/** The steps of an admitted statement's plan. An EXPLAIN reads no rows, so it has none. */
export function planOf(sql: string, parameters: readonly SqlCell[], database: Database): readonly string[] {
  if (!READING_WORD.test(sql.replace(LEADING_NOTHING, ""))) return [];
  const explain = database.prepare<SqlCell[], { detail: string }>(`EXPLAIN QUERY PLAN ${sql}`);
  return explain.all(...parameters).map(({ detail }) => detail);
}

/** Refuses a statement unless SQLite reports that it only reads and returns rows (MV2). */
function assertReading(statement: Statement): void {
  if (!statement.reader || !statement.readonly) throw refused("a query only reads");
}

/**
 * Returns the bytecode of a query. It binds the real parameters, because SQLite may compile other code for other
 * values.
 */
function operationsOf(database: Database, query: string, parameters: readonly SqlCell[]): readonly Operation[] {
  return database.prepare<SqlCell[], Operation>(`EXPLAIN ${query}`).all(...parameters);
}

function viewedRootPages(database: Database): ReadonlySet<number> {
  const names = VIEWED_TABLES.map((name) => `'${name}'`).join(", ");
  const select = `SELECT rootpage FROM main.sqlite_schema WHERE tbl_name IN (${names})`;
  return new Set(database.prepare<[], number>(select).pluck().all());
}

function refused(message: string): AspenError {
  return new AspenError("invalid_request", message);
}

/**
 * Converts the error of a failed query into an `AspenError` for its caller. An unknown error is a bug, and is thrown
 * again.
 */
export function statementProblem(error: unknown): AspenError {
  if (error instanceof AspenError) return error;
  if (error instanceof CorruptStateError) return new AspenError("corrupt", error.message, { cause: error });
  if (isErrorOf(error, SqliteError)) return sqliteProblem(error);
  if (isErrorOf(error, TypeError) && /named parameter/i.test(error.message)) {
    return refused("the parameters of a query are plain ?, without numbers and names");
  }
  // The driver throws these types for too few parameters, or for more than one statement. Its errors have no code,
  // which is why the case of named parameters above is recognised by the driver's text.
  if (isErrorOf(error, RangeError) || isErrorOf(error, TypeError)) {
    return new AspenError("invalid_request", error.message, { cause: error });
  }
  if (isError(error) && "code" in error && error.code === "ERR_STRING_TOO_LONG") {
    return new AspenError("batch_too_large", "a text in the result is too long", { cause: error });
  }
  throw error;
}

function sqliteProblem(error: Error & { readonly code: string }): AspenError {
  const code = error.code.split("_").slice(0, 2).join("_");
  const options = { cause: error };
  // The state has no virtual table, so this is about an argument of the query, and must not mark the node as damaged.
  if (error.code === "SQLITE_CORRUPT_VTAB") return new AspenError("invalid_request", error.message, options);
  // The `SQLITE_READONLY_*` codes count as busy: a reader may have to wait until the writer has updated the WAL's
  // index.
  switch (error.code.startsWith("SQLITE_READONLY_") ? "SQLITE_BUSY" : code) {
    case "SQLITE_TOOBIG":
      return new AspenError("batch_too_large", error.message, options);
    case "SQLITE_NOMEM":
      return new AspenError("resource_exhausted", error.message, { ...options, retryable: false });
    case "SQLITE_BUSY":
    case "SQLITE_CANTOPEN":
    case "SQLITE_PROTOCOL":
    case "SQLITE_SCHEMA":
      return new AspenError("unavailable", `the state cannot be read now: ${error.message}`, options);
    case "SQLITE_CORRUPT":
    case "SQLITE_NOTADB":
      return new AspenError("corrupt", error.message, options);
    case "SQLITE_IOERR":
      return new AspenError("internal", error.message, options);
    default:
      return new AspenError("invalid_request", error.message, options);
  }
}
