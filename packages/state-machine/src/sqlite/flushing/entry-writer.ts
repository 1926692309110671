import type { Database, Statement } from "better-sqlite3";
import { EntryRecords, IS_BELOW, IS_DELETED, IS_LINKED, ROW_ID } from "../entry-memory/entry-records.ts";
import { CorruptStateError } from "../sqlite-fault.ts";
import { insertEntries, recordCrc } from "./insert-entries.ts";
import { KeyOrder } from "./key-order.ts";
import { RowMemory, type RowPiece } from "./row-memory.ts";
import { statementText, type Cell } from "./statements.ts";

/**
 * Stores changed entries in the order in which SQLite has them. Keys that were created in any order are anywhere in the
 * table: each page is read and written once, and not once for each of its entries.
 */
export class EntryWriter {
  readonly #records = new EntryRecords(new RowMemory());
  /** Of all rows. A row is named by its place here. */
  readonly #positions: number[] = [];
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
    const [rowIds, updated, deleted]: [number[], number[], number[]] = [[], [], []];
    const [added, unknown] = [new RowsByKey(this.#records), new RowsByKey(this.#records)];
    const classify = (position: number): void => {
      if (!this.#records.hasFlag(position, IS_LINKED)) return;
      const row = this.#positions.push(position) - 1;
      rowIds.push(memory.number(position, ROW_ID));
      if (!this.#records.hasFlag(position, IS_BELOW)) added.add(row, position);
      else {
        if (rowIds[row] === 0) unknown.add(row, position);
        (this.#records.hasFlag(position, IS_DELETED) ? deleted : updated).push(row);
      }
    };
    // One pass, because the rows do not fit into the caches of the processor.
    for (const group of memory.positionGroups()) group.forEach(classify);
    this.#rowIds = new Float64Array(rowIds);
    this.#findAll(database, unknown.sorted());
    this.#updated = this.#inFileOrder(updated);
    this.#deleted = deleted;
    this.#added = added.sorted();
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
      const position = this.#positions[row] as number;
      const entry = this.#records.view(position, this.#keyOf(row));
      const { createRevision, modRevision, version, leaseId = null, value, key } = entry;
      const crc = recordCrc(this.#records, position, entry);
      changeOne(update, createRevision, modRevision, version, leaseId, crc, value, this.#rowIds[row] as number, key);
    }
    return end === this.#updated.length;
  }

  /**
   * Adds and deletes keys. Call it in a transaction, after all updates.
   * @returns where the file has each entry, in the order of the rows
   */
  finish(database: Database): Float64Array {
    const positions = this.#added.map((row) => this.#positions[row] as number);
    const firstRowId = insertEntries(database, this.#records, positions);
    for (const [offset, row] of this.#added.entries()) this.#rowIds[row] = firstRowId + offset;
    const remove = database.prepare<Cell[]>(statementText("deleteEntry").sql);
    for (const row of this.#deleted) changeOne(remove, this.#rowIds[row] as number, this.#keyOf(row));
    return this.#rowIds;
  }

  #findAll(database: Database, rows: readonly number[]): void {
    const find = database.prepare<[string], number>("SELECT rowid FROM entries WHERE key = ?").pluck();
    for (const row of rows) this.#rowIds[row] = find.get(this.#keyOf(row)) ?? 0;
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
}

class RowsByKey {
  readonly #records: EntryRecords<RowMemory>;
  readonly #rows: number[] = [];
  readonly #keys = new KeyOrder();

  constructor(records: EntryRecords<RowMemory>) {
    this.#records = records;
  }

  add(row: number, position: number): void {
    this.#rows.push(row);
    this.#records.addKeyTo(position, this.#keys);
  }

  sorted(): readonly number[] {
    const order = this.#keys.sorted();
    return this.#rows.map((_, place) => this.#rows[order[place] as number] as number);
  }
}

function changeOne(statement: Statement<Cell[]>, ...cells: Cell[]): void {
  if (statement.run(...cells).changes === 1) return;
  throw new CorruptStateError("the state file lacks an entry that was read from it");
}
