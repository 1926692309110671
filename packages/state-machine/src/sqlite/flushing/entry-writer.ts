import type { Database, Statement } from "better-sqlite3";
import { entryCrc, packedEntryCrc } from "../database/state-schema.ts";
import { EntryRecords, IS_BELOW, IS_DELETED, IS_LINKED, ROW_ID } from "../entry-memory/entry-records.ts";
import { CorruptStateError } from "../sqlite-fault.ts";
import { RowMemory, type RowPiece } from "./row-memory.ts";
import { insertEntriesSql, statementText, type Cell } from "./statements.ts";

/** One call of the driver for each row would take a third longer. */
const ROWS_PER_INSERT = 32;

/**
 * Stores changed entries in the order in which SQLite has them. Keys that were created in any order are anywhere in the
 * table: each page is read and written once, and not once for each of its entries.
 */
export class EntryWriter {
  readonly #records = new EntryRecords(new RowMemory());
  /** Of all rows. A row is named by its place here. */
  #positions: readonly number[] = [];
  /** Where the file has each entry. Zero for those to be added. */
  #rowIds = new Float64Array();
  #added: readonly number[] = [];
  #updated: ArrayLike<number> = [];
  #deleted: readonly number[] = [];
  #updatedCount = 0;

  /** @param rows the pieces that a memtable gave, in the same order */
  add(rows: RowPiece): void {
    this.#records.memory.append(rows);
  }

  /** Call it in a transaction. @throws CorruptStateError when an entry is missing that was read from the file */
  store(database: Database): Float64Array {
    this.prepare(database);
    this.update(database, Number.POSITIVE_INFINITY);
    return this.finish(database);
  }

  /** After all rows were given. */
  prepare(database: Database): void {
    const { memory } = this.#records;
    this.#positions = [...memory.positions()].filter((position) => this.#records.hasFlag(position, IS_LINKED));
    this.#rowIds = Float64Array.from(this.#positions, (position) => memory.number(position, ROW_ID));
    const [updated, deleted, added, unknown]: [number[], number[], number[], number[]] = [[], [], [], []];
    for (const [row, position] of this.#positions.entries()) {
      if (!this.#records.hasFlag(position, IS_BELOW)) added.push(row);
      else {
        if (this.#rowIds[row] === 0) unknown.push(row);
        (this.#records.hasFlag(position, IS_DELETED) ? deleted : updated).push(row);
      }
    }
    this.#findAll(database, unknown);
    this.#updated = this.#inFileOrder(updated);
    this.#deleted = deleted;
    this.#added = this.#byKey(added);
  }

  /** How many entries `update` has not stored yet. */
  get leftCount(): number {
    return this.#updated.length - this.#updatedCount;
  }

  /** Stores some of the entries whose keys the table has. Call it in a transaction. @returns whether all are stored */
  update(database: Database, countMax: number): boolean {
    const update = database.prepare<Cell[]>(statementText("updateEntry").sql);
    const end = Math.min(this.#updated.length, this.#updatedCount + countMax);
    for (; this.#updatedCount < end; this.#updatedCount += 1) {
      const row = this.#updated[this.#updatedCount] as number;
      const key = this.#keyOf(row);
      changeOne(update, ...this.#cellsOf(row, key), this.#rowIds[row] as number, key);
    }
    return end === this.#updated.length;
  }

  /**
   * Adds and deletes keys. Call it in a transaction, after all updates.
   * @returns where the file has each entry, in the order of the rows
   */
  finish(database: Database): Float64Array {
    const groupedCount = this.#added.length - (this.#added.length % ROWS_PER_INSERT);
    this.#insert(database, this.#added.slice(0, groupedCount), ROWS_PER_INSERT);
    this.#insert(database, this.#added.slice(groupedCount), 1);
    const remove = database.prepare<Cell[]>(statementText("deleteEntry").sql);
    for (const row of this.#deleted) changeOne(remove, this.#rowIds[row] as number, this.#keyOf(row));
    return this.#rowIds;
  }

  /** @param rows a multiple of `rowsPerInsert` */
  #insert(database: Database, rows: readonly number[], rowsPerInsert: number): void {
    if (rows.length === 0) return;
    const insert = database.prepare<Cell[]>(insertEntriesSql(rowsPerInsert));
    for (let first = 0; first < rows.length; first += rowsPerInsert) {
      const group = rows.slice(first, first + rowsPerInsert);
      const cells: Cell[] = [];
      for (const row of group) {
        const key = this.#keyOf(row);
        cells.push(...this.#cellsOf(row, key), key);
      }
      // SQLite gives each new row the greatest id of the table plus one.
      const firstRowId = Number(insert.run(...cells).lastInsertRowid) - rowsPerInsert + 1;
      for (const [offset, row] of group.entries()) this.#rowIds[row] = firstRowId + offset;
    }
  }

  #findAll(database: Database, rows: readonly number[]): void {
    const find = database.prepare<[string], number>("SELECT rowid FROM entries WHERE key = ?").pluck();
    for (const row of this.#byKey(rows)) this.#rowIds[row] = find.get(this.#keyOf(row)) ?? 0;
  }

  #byKey(rows: readonly number[]): readonly number[] {
    const keys = rows.map((row) => this.#keyOf(row));
    const order = [...keys.keys()].sort((left, right) => ((keys[left] as string) < (keys[right] as string) ? -1 : 1));
    return order.map((place) => rows[place] as number);
  }

  /** Numbers sort several times faster without a function that compares them, so each holds both, if they fit. */
  #inFileOrder(rows: readonly number[]): ArrayLike<number> {
    const count = this.#positions.length;
    const packed = Float64Array.from(rows, (row) => (this.#rowIds[row] as number) * count + row).sort();
    if ((packed.at(-1) ?? 0) <= Number.MAX_SAFE_INTEGER) return packed.map((both) => both % count);
    return rows.toSorted((left, right) => (this.#rowIds[left] as number) - (this.#rowIds[right] as number));
  }

  #keyOf(row: number): string {
    return this.#records.keyAt(this.#positions[row] as number);
  }

  #cellsOf(row: number, key: string): Cell[] {
    const position = this.#positions[row] as number;
    const entry = this.#records.view(position, key);
    const packed = this.#records.keyAndValueAt(position);
    const crc = packed === undefined ? entryCrc(entry) : packedEntryCrc(packed, entry);
    return [entry.createRevision, entry.modRevision, entry.version, entry.leaseId ?? null, crc, entry.value];
  }
}

function changeOne(statement: Statement<Cell[]>, ...cells: Cell[]): void {
  if (statement.run(...cells).changes === 1) return;
  throw new CorruptStateError("the state file lacks an entry that was read from it");
}
