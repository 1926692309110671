/**
 * A sorted table in SQLite whose reads are verified. SQLite has no checksums: a flipped bit changes a value, or hides rows
 * from a lookup. Here each row has one checksum of its key and value, and one of its key and the next key. So every result,
 * including "not found" and the end of a range, is proved by the rows that were read, whatever the b-tree does.
 *
 * The first row belongs to the table. It links to the first key, and its value is the number of commits.
 */
import { existsSync } from "node:fs";
import { undoFlippedBit } from "../../collections/flipped-bit.ts";
import type { AspenError } from "../../errors/aspen-error.ts";
import { systemErrorCode } from "../file-access.ts";
import { EDGE, linkChecksum, valueChecksum, type RowKey } from "./row-checksums.ts";
import type { SqlDatabase } from "./sql-database.ts";
import { SyncedCount } from "./synced-count.ts";

export interface CheckedRow {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

export interface CheckedRange {
  readonly from: Uint8Array;
  readonly before: Uint8Array;
  readonly limit: number;
  readonly isDescending?: boolean;
}

/** The columns of a row as SQLite returns them. They are `unknown`, because after damage a column can have any type. */
type Cells = Readonly<Partial<Record<"key" | "link" | "sum" | "value", unknown>>>;

interface Link {
  readonly key: RowKey;
  readonly link: unknown;
}

const SCHEMA = "CREATE TABLE checked_rows (key PRIMARY KEY, link, sum, value) WITHOUT ROWID";
const INSERT = "INSERT INTO checked_rows VALUES (?, ?, ?, ?)";
const PAGE_ROWS = 1_024;
const NO_BYTES = new Uint8Array(0);

/**
 * A sorted key-value table that verifies each read. Every method throws an `AspenError` with the code `corrupt` for
 * damage. Errors of SQLite pass through.
 */
export class CheckedTable {
  readonly #database: SqlDatabase;
  readonly #statements: ReturnType<typeof prepareStatements>;
  readonly #synced: SyncedCount;
  readonly #damaged: (problem: string) => AspenError;
  #commitCount: number;
  #isChanged = false;

  /** Creates the table. Call it in a transaction. */
  static create(database: SqlDatabase): void {
    database.exec(SCHEMA);
    const count = countBytes(0);
    database.prepare(INSERT).run(EDGE, linkChecksum(EDGE, EDGE), valueChecksum(EDGE, count), count);
  }

  /** Whether any commit to the database was ever synced. If so, a database that looks new has in fact lost its data. */
  static hasSyncedCommits(database: SqlDatabase): boolean {
    return new SyncedCount(database.name).read() > 0;
  }

  /**
   * Recovers a row from the raw columns of a damaged file, or returns `undefined`. It corrects one flipped bit in the
   * value, which can be a wrong guess, so the caller should verify the value too.
   */
  static salvagedRow([key, , sum, value]: readonly unknown[]): CheckedRow | undefined {
    if (!(key instanceof Uint8Array && value instanceof Uint8Array && typeof sum === "number")) return undefined;
    return undoFlippedBit(value, valueChecksum(key, value) ^ sum) ? { key, value } : undefined;
  }

  /** @param damaged makes the error for a problem, with the remedy for this kind of file */
  constructor(database: SqlDatabase, damaged: (problem: string) => AspenError) {
    this.#database = database;
    this.#damaged = damaged;
    // Freed pages are zeroed, so that a damaged pointer cannot lead to old rows with valid checksums.
    database.exec("PRAGMA secure_delete = ON; PRAGMA cell_size_check = ON");
    const schema = database.prepare("SELECT sql AS value FROM sqlite_schema WHERE name = 'checked_rows'").get();
    if ((schema as Cells | undefined)?.value !== SCHEMA) throw damaged("its schema has changed");
    try {
      database.exec("DELETE FROM checked_rows WHERE 0");
    } catch (error) {
      // The caller has opened the file for writing, so "read-only" can only come from a damaged header.
      throw systemErrorCode(error) === "SQLITE_READONLY" ? damaged("its header forbids writing") : error;
    }
    this.#statements = prepareStatements(database);
    this.#synced = new SyncedCount(database.name);
    const count = this.#valueOf(EDGE, this.#statements.value.get(EDGE) as Cells | undefined);
    this.#commitCount = Buffer.from(count).readDoubleLE(0);
    const lostCount = this.#synced.read() - this.#commitCount;
    if (lostCount > 0) throw damaged(`its write-ahead log has lost the last ${lostCount} synced commits`);
  }

  get commitCount(): number {
    return this.#commitCount;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    const cells = this.#statements.value.get(key) as Cells | undefined;
    if (cells !== undefined) return this.#valueOf(key, cells);
    this.#assertLinked(this.#previous(key), this.#keyAfter(key));
    return undefined;
  }

  range({ from, before, limit, isDescending = false }: CheckedRange): readonly CheckedRow[] {
    if (limit === 0 || Buffer.compare(from, before) >= 0) return [];
    const { ascending, descending } = this.#statements;
    const found = (isDescending ? descending : ascending).all(from, before, limit) as Cells[];
    if (isDescending) found.reverse();
    // Each row has a link, a checksum of its key and the next key, which proves that no row between them is missing. If
    // `limit` cuts the result off, the rows beyond the cut do not matter, so the link across the cut is not checked.
    const isFull = found.length === limit;
    let previous = isFull && isDescending ? undefined : this.#previous(from);
    const rows = found.map((cells): CheckedRow => {
      const { key, link } = cells;
      if (!(key instanceof Uint8Array) || Buffer.compare(key, from) < 0 || Buffer.compare(key, before) >= 0) {
        throw this.#damaged("a row is out of order");
      }
      if (previous !== undefined) this.#assertLinked(previous, key);
      previous = { key, link };
      return { key, value: this.#valueOf(key, cells) };
    });
    if (previous !== undefined && (isDescending || !isFull)) this.#assertLinked(previous, this.#keyFrom(before));
    return isDescending ? rows.reverse() : rows;
  }

  /** All rows whose keys sort before `before`, page by page. */
  *pages(before: Uint8Array): Generator<readonly CheckedRow[], void> {
    for (let from: Uint8Array = NO_BYTES; ;) {
      const page = this.range({ from, before, limit: PAGE_ROWS });
      const last = page.at(-1);
      if (last === undefined) return;
      yield page;
      from = successorOf(last.key);
    }
  }

  /** Inserts or replaces a row. Call it only inside `transaction`. */
  put(key: Uint8Array, value: Uint8Array): void {
    const { replace, insert } = this.#statements;
    this.#isChanged = true;
    const sum = valueChecksum(key, value);
    if (replace.run(sum, value, key).changes === 1) return;
    const previous = this.#previous(key);
    const next = this.#keyAfter(key);
    this.#assertLinked(previous, next);
    this.#link(previous.key, key);
    insert.run(key, linkChecksum(key, next), sum, value);
  }

  /** Removes a row, if it exists. Call it only inside `transaction`. */
  delete(key: Uint8Array): void {
    const previous = this.#previous(key);
    const next = this.#keyAfter(key);
    const cells = this.#statements.linkOf.get(key) as Cells | undefined;
    if (cells === undefined) return this.#assertLinked(previous, next);
    this.#isChanged = true;
    this.#assertLinked(previous, key);
    this.#assertLinked({ key, link: cells.link }, next);
    this.#link(previous.key, next);
    return this.#assertChanged(this.#statements.remove.run(key));
  }

  /**
   * Runs `run` in a transaction and counts the commit. A transaction that changes no row writes nothing, so a file that
   * is only read needs no checkpoint.
   */
  transaction<Result>(run: () => Result): Result {
    const { transact, replace } = this.#statements;
    if (this.#database.inTransaction) return transact(run) as Result;
    this.#isChanged = false;
    const count = countBytes(this.#commitCount + 1);
    const result = transact(() => {
      const outcome = run();
      if (this.#isChanged) this.#assertChanged(replace.run(valueChecksum(EDGE, count), count, EDGE));
      return outcome;
    }) as Result;
    if (this.#isChanged) this.#commitCount += 1;
    return result;
  }

  /**
   * Records that this many commits are durable. Call it after a sync, with the `commitCount` from before that sync.
   * @throws Error with the system's code
   */
  noteSynced(commitCount: number): void {
    this.#synced.write(commitCount);
  }

  /**
   * Call it after the database was closed. If no WAL remains, it removes the file with the count of synced commits,
   * which only serves to detect losses in the WAL.
   */
  close(): void {
    this.#synced.close();
    if (!existsSync(`${this.#database.name}-wal`)) this.#synced.remove();
  }

  #valueOf(key: RowKey, cells: Cells | undefined): Uint8Array {
    if (cells?.value instanceof Uint8Array && cells.sum === valueChecksum(key, cells.value)) return cells.value;
    throw this.#damaged("a row does not match its checksum");
  }

  #previous(key: Uint8Array): Link {
    const cells = this.#statements.previous.get(key) as Cells | undefined;
    if (cells?.key === EDGE || (cells?.key instanceof Uint8Array && Buffer.compare(cells.key, key) < 0)) {
      return { key: cells.key, link: cells.link };
    }
    throw this.#damaged("a row is out of order");
  }

  #keyAfter(key: Uint8Array): RowKey {
    return this.#keyFrom(successorOf(key));
  }

  #keyFrom(key: Uint8Array): RowKey {
    const cells = this.#statements.keyFrom.get(key) as Cells | undefined;
    if (cells === undefined) return EDGE;
    if (cells.key instanceof Uint8Array && Buffer.compare(cells.key, key) >= 0) return cells.key;
    throw this.#damaged("a row is out of order");
  }

  #assertLinked({ key, link }: Link, next: RowKey): void {
    if (link !== linkChecksum(key, next)) throw this.#damaged("a row is missing, or its key has changed");
  }

  #link(key: RowKey, next: RowKey): void {
    this.#assertChanged(this.#statements.link.run(linkChecksum(key, next), key));
  }

  #assertChanged({ changes }: { readonly changes: number }): void {
    if (changes !== 1) throw this.#damaged("a row cannot be found by its key");
  }
}

function prepareStatements(database: SqlDatabase) {
  const range = "SELECT key, link, sum, value FROM checked_rows WHERE key >= ? AND key < ? ORDER BY key";
  return {
    transact: database.transaction((run) => run()),
    value: database.prepare("SELECT sum, value FROM checked_rows WHERE key = ?"),
    linkOf: database.prepare("SELECT link FROM checked_rows WHERE key = ?"),
    previous: database.prepare("SELECT key, link FROM checked_rows WHERE key < ? ORDER BY key DESC LIMIT 1"),
    keyFrom: database.prepare("SELECT key FROM checked_rows WHERE key >= ? ORDER BY key LIMIT 1"),
    // The `+` is needed because, with a bare parameter as the limit, SQLite compiles the statement again at every call.
    ascending: database.prepare(`${range} LIMIT +?`),
    descending: database.prepare(`${range} DESC LIMIT +?`),
    insert: database.prepare(INSERT),
    replace: database.prepare("UPDATE checked_rows SET sum = ?, value = ? WHERE key = ?"),
    link: database.prepare("UPDATE checked_rows SET link = ? WHERE key = ?"),
    remove: database.prepare("DELETE FROM checked_rows WHERE key = ?"),
  };
}

function successorOf(key: Uint8Array): Uint8Array {
  return Buffer.concat([key], key.byteLength + 1);
}

function countBytes(count: number): Uint8Array {
  const bytes = Buffer.alloc(8);
  bytes.writeDoubleLE(count);
  return bytes;
}
