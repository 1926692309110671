import type { KeyDeadline } from "@aspenjs/kv";
import { DeadlineQueue } from "@aspenjs/kv-rules/internal";
import type { Database, Statement } from "better-sqlite3";
import { damagedIndex } from "./key-blocks.ts";

const PAGE_ROWS = 512;
const PAGE_SQL =
  "SELECT t.key, t.deadline_ms, i.deadline_ms FROM (SELECT rowid AS id, deadline_ms FROM entries INDEXED BY entries_by_deadline " +
  `WHERE deadline_ms >= ? ORDER BY deadline_ms LIMIT ${PAGE_ROWS} OFFSET ? + 0) AS i LEFT JOIN entries AS t ON t.rowid = i.id`;

/**
 * Reads the keys of the state file in the order of their deadlines, and each only once. So the keys that were deleted since
 * the last flush are not read again and again. A key that it misses through damage only stays in the file for longer.
 */
export class StoredDeadlines {
  readonly #database: Database;
  readonly #read = new DeadlineQueue();
  #page: Statement<[number, number], [unknown, unknown, number]> | undefined;
  /** The next page begins with this deadline, after the `#tieCount` rows with it that have been read. */
  #nextMs: number;
  #tieCount = 0;

  /** @param floorMs every row with an earlier deadline is replaced in a memtable */
  constructor(database: Database, floorMs: number) {
    this.#database = database;
    this.#nextMs = floorMs;
  }

  get floorMs(): number {
    return Math.min(this.#nextMs, this.#read.floorMs);
  }

  first(countMax: number, byMs: number, isReplaced: (key: string) => boolean): readonly KeyDeadline[] {
    for (;;) {
      const found = this.#read.first(countMax, byMs, ({ key }) => !isReplaced(key));
      if (found.length === countMax || !this.#hasMoreBy(byMs)) return found;
      do this.#readPage();
      while (this.#read.size < countMax && this.#hasMoreBy(byMs));
    }
  }

  #hasMoreBy(byMs: number): boolean {
    return this.#nextMs < Infinity && this.#nextMs <= byMs;
  }

  #readPage(): void {
    this.#page ??= this.#database.prepare<[number, number], [unknown, unknown, number]>(PAGE_SQL).raw();
    const rows = this.#page.all(this.#nextMs, this.#tieCount);
    for (const [key, stored, deadlineMs] of rows) {
      if (typeof key !== "string" || stored !== deadlineMs || !(deadlineMs >= this.#nextMs)) throw damagedIndex();
      this.#tieCount = deadlineMs === this.#nextMs ? this.#tieCount + 1 : 1;
      this.#nextMs = deadlineMs;
      this.#read.add({ key, deadlineMs });
    }
    if (rows.length < PAGE_ROWS) this.#nextMs = Infinity;
  }
}
