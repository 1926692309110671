/**
 * The statements that write the state file. The event loop binds their values and packs them into batches, and another
 * thread runs them. Files of saved changes have their names and values: those stay as they are.
 */
export type Cell = string | number | null | Uint8Array;

interface StatementText {
  readonly sql: string;
  /** What is wrong when it does not change exactly one row; without it, any number is right. */
  readonly problem?: string;
}

/** With `OR FAIL`, SQLite keeps no journal to undo the statement. After an error, the whole transaction is rolled back. */
export function insertEntriesSql(rowCount: number, row = "(?, ?, ?, ?, ?, ?, ?)"): string {
  const rows = Array.from({ length: rowCount }, () => row);
  const columns = "create_revision, mod_revision, version, lease_id, crc32, value, key";
  return `INSERT OR FAIL INTO entries (${columns}) VALUES ${rows.join(", ")}`;
}

const STATEMENTS = {
  saveApplied: {
    sql:
      "UPDATE applied SET log_term = ?, log_index = ?, revision = ?, log_time_ms = ?, leases_extended_at_ms = ?, " +
      "crc32 = ? WHERE id = 1 AND log_index = ?",
    // The other process has applied these entries: they must not be applied twice.
    problem: "another process has changed the state",
  },
  saveMembership: { sql: "UPDATE membership SET content = ?, crc32 = ? WHERE id = 1" },
  addChanges: { sql: "INSERT INTO changes (revision, log_time_ms, crc32, content) VALUES (?, ?, ?, ?)" },
  deleteChangesBelow: { sql: "DELETE FROM changes WHERE revision < ?" },
  addChunk: { sql: "INSERT INTO change_chunks (last_revision, crc32, content) VALUES (?, ?, ?)" },
  deleteChunksBelow: { sql: "DELETE FROM change_chunks WHERE last_revision < ?" },
  saveSession: {
    sql:
      "INSERT INTO sessions (session_id, content, crc32) VALUES (?, ?, ?) " +
      "ON CONFLICT (session_id) DO UPDATE SET content = excluded.content, crc32 = excluded.crc32",
  },
  deleteSession: { sql: "DELETE FROM sessions WHERE session_id = ?" },
  saveLease: {
    sql:
      "INSERT INTO leases (lease_id, ttl_ms, deadline_ms, is_owned_by_key, crc32) VALUES (?, ?, ?, ?, ?) " +
      "ON CONFLICT (lease_id) DO UPDATE SET ttl_ms = excluded.ttl_ms, deadline_ms = excluded.deadline_ms, " +
      "is_owned_by_key = excluded.is_owned_by_key, crc32 = excluded.crc32",
  },
  deleteLease: { sql: "DELETE FROM leases WHERE lease_id = ?" },
  insertEntry: { sql: insertEntriesSql(1) },
  updateEntry: {
    sql:
      "UPDATE entries SET create_revision = ?, mod_revision = ?, version = ?, lease_id = ?, crc32 = ?, value = ? " +
      "WHERE rowid = ? AND key = ?",
  },
  deleteEntry: { sql: "DELETE FROM entries WHERE rowid = ? AND key = ?" },
} as const satisfies Record<string, StatementText>;

export type StatementName = keyof typeof STATEMENTS;
export type BoundStatement = readonly [StatementName, ...Cell[]];

export function isStatementName(name: unknown): name is StatementName {
  return typeof name === "string" && Object.hasOwn(STATEMENTS, name);
}

export function statementText(name: StatementName): StatementText {
  return STATEMENTS[name];
}

const PARAMETER_COUNTS = new Map(
  Object.entries(STATEMENTS).map(([name, { sql }]) => [name, sql.split("?").length - 1] as const),
);

/** Statements with their values, in a form that is cheap to send to another thread. */
export interface StatementBatch {
  readonly names: readonly StatementName[];
  /** The values of all statements. `undefined` stands for bytes, which follow each other in `bytes`. */
  readonly cells: readonly (Cell | undefined)[];
  readonly byteLengths: readonly number[];
  readonly bytes: Uint8Array<ArrayBuffer>;
  /** Memory that only the batch uses. It can move to the other thread. */
  readonly owned: readonly ArrayBuffer[];
}

const BATCH_STATEMENTS_MAX = 512;
const BATCH_BYTES_MAX = 262_144;
/**
 * From this length on, chunks of the history are not copied. They were encoded for the flush, and only the flush reads
 * them.
 */
const OWNED_BYTES_MIN = 16_384;

/** At least one batch. Each is small enough to be packed without holding up the event loop for long. */
export function* batchesOf(
  statements: Iterable<BoundStatement>,
  bytesMax = BATCH_BYTES_MAX,
): Generator<StatementBatch> {
  let packer = new BatchPacker();
  for (const statement of statements) {
    if (packer.isFull(bytesMax)) {
      yield packer.finish();
      packer = new BatchPacker();
    }
    packer.add(statement);
  }
  yield packer.finish();
}

class BatchPacker {
  readonly #names: StatementName[] = [];
  readonly #cells: (Cell | undefined)[] = [];
  readonly #chunks: Uint8Array[] = [];
  readonly #owned: ArrayBuffer[] = [];
  #byteLength = 0;

  isFull(bytesMax: number): boolean {
    return this.#names.length >= BATCH_STATEMENTS_MAX || this.#byteLength >= bytesMax;
  }

  add([name, ...cells]: BoundStatement): void {
    this.#names.push(name);
    for (const cell of cells) {
      if (!(cell instanceof Uint8Array)) {
        this.#cells.push(cell);
        continue;
      }
      this.#byteLength += cell.byteLength;
      const isOwned = name === "addChunk" && cell.byteLength === cell.buffer.byteLength;
      if (isOwned && cell.byteLength >= OWNED_BYTES_MIN) {
        this.#owned.push(cell.buffer as ArrayBuffer);
        this.#cells.push(cell);
      } else {
        this.#chunks.push(cell);
        this.#cells.push(undefined);
      }
    }
  }

  finish(): StatementBatch {
    const byteLengths = this.#chunks.map((chunk) => chunk.byteLength);
    const bytes = new Uint8Array(byteLengths.reduce((sum, byteLength) => sum + byteLength, 0));
    let offset = 0;
    for (const chunk of this.#chunks) {
      bytes.set(chunk, offset);
      offset += chunk.byteLength;
    }
    return { names: this.#names, cells: this.#cells, byteLengths, bytes, owned: [bytes.buffer, ...this.#owned] };
  }
}

/** The statements of a batch again. */
export function* statementsIn({ names, cells, byteLengths, bytes }: StatementBatch): Generator<BoundStatement> {
  let [cellAt, chunkAt, offset] = [0, 0, 0];
  for (const name of names) {
    const values: Cell[] = [];
    for (let count = PARAMETER_COUNTS.get(name) ?? 0; count > 0; count -= 1) {
      const cell = cells[cellAt];
      cellAt += 1;
      if (cell === undefined) {
        const end = offset + (byteLengths[chunkAt] ?? 0);
        values.push(bytes.subarray(offset, end));
        chunkAt += 1;
        offset = end;
      } else values.push(cell);
    }
    yield [name, ...values];
  }
}
