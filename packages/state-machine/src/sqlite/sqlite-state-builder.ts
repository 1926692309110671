import type { FileHandle } from "node:fs/promises";
import { join } from "node:path";
import type { KeyValueEntry, LeaseId } from "@aspenjs/kv";
import { WRITE_LEVELS } from "@aspenjs/kv/internal";
import { writeLevelEntry } from "@aspenjs/kv-rules/internal";
import { makeDirectory, open, syncDirectory } from "@aspenjs/runtime/internal/fs";
import { EarlySyncs } from "@aspenjs/runtime/internal/output";
import type { Database } from "better-sqlite3";
import { savedStateOf, type BootstrapState } from "../bootstrap-state.ts";
import { storageFaultError } from "../storage-fault-error.ts";
import type { EntryRow } from "./database/entry-rows.ts";
import { entryIn } from "./database/entry-table.ts";
import { entryCells, insertEntries } from "./database/entry-writer.ts";
import { createPrivateFile, openBuilder } from "./database/open-database.ts";
import { withDatabase } from "./database/state-files.ts";
import { createSchema } from "./database/state-schema.ts";
import { insertState, sealState } from "./database/state-tables.ts";
import type { Cell } from "./database/statements.ts";
import { EntryBatch, insertPacked } from "./maintenance/entry-batch.ts";
import type { MaintenanceOutcome } from "./maintenance/maintenance.ts";
import { MaintenanceThread } from "./maintenance/maintenance-thread.ts";
import { FaultError } from "./sqlite-fault.ts";
import { storageFaultOf } from "./state-fault.ts";
import { STATE_FILE } from "./state-directory.ts";

/** At most this many batches of entries may wait for the thread that inserts them. */
const INSERTING_MAX = 3;

/**
 * Builds the state of a new cluster from the entries of another one. Before `finish` has returned, the directory must
 * not be used. The new state has write level 7, and its history of changes begins there. Keys keep their deadlines, and every
 * lease starts with its full time to live.
 */
export class SqliteStateBuilder {
  readonly #directory: string;
  readonly #path: string;
  /** A handle of the state file that is used only to sync it. */
  readonly #file: FileHandle;
  readonly #syncs: EarlySyncs;
  /** Inserts full batches while the caller decodes the next entries. A small state never starts it. */
  readonly #thread = new MaintenanceThread("maintenance-worker");
  readonly #inserting: Promise<MaintenanceOutcome<"insert">>[] = [];
  #batch = new EntryBatch();

  private constructor(directory: string, path: string, file: FileHandle) {
    this.#directory = directory;
    this.#path = path;
    this.#file = file;
    this.#syncs = new EarlySyncs(file);
  }

  /** Begins a new state in a directory that has none. @throws AspenError `disk_full`, `internal` */
  static async create(directory: string): Promise<SqliteStateBuilder> {
    const path = join(directory, STATE_FILE);
    return guarded(async () => {
      await makeDirectory(directory);
      await createPrivateFile(path);
      withDatabase(openBuilder(path), createSchema);
      return new SqliteStateBuilder(directory, path, await open(path, "r+"));
    });
  }

  /** Adds entries. They are stored in the background, so a later call may report their failure. @throws AspenError */
  add(entries: readonly KeyValueEntry[]): Promise<void> {
    return guarded(async () => {
      for (const entry of entries) {
        if (!this.#batch.hasRoomFor(entry)) {
          this.#syncs.noteWritten(this.#batch.byteLength);
          this.#inserting.push(this.#thread.run({ kind: "insert", path: this.#path, entries: this.#batch.packed }));
          this.#batch = new EntryBatch(entry.value.byteLength);
          await this.#awaitInserts(INSERTING_MAX);
        }
        this.#batch.add(entry);
      }
    });
  }

  /** Sets and deletes keys that may have been added before. No key may appear twice. @throws AspenError */
  change(puts: readonly KeyValueEntry[], deletedKeys: readonly string[]): Promise<void> {
    return guarded(async () => {
      await this.#insertAll();
      withDatabase(openBuilder(this.#path), (database) => {
        const remove = database.prepare<[string]>("DELETE FROM entries WHERE key = ?");
        database.exec("BEGIN");
        for (const key of [...deletedKeys, ...puts.map((entry) => entry.key)]) remove.run(key);
        insertEntries(database, puts);
        database.exec("COMMIT");
      });
    });
  }

  /** Replaces the entries that have one of these keys or lease ids. @throws AspenError */
  update(...change: Rewrite): Promise<void> {
    return guarded(async () => {
      await this.#insertAll();
      withDatabase(openBuilder(this.#path), (database) =>
        database.transaction(() => rewriteEntries(database, ...change))(),
      );
    });
  }

  /** Returns the leases to which keys are bound, each with the number of its keys. @throws AspenError */
  leaseKeyCounts(): Promise<readonly (readonly [LeaseId, number])[]> {
    const sql = "SELECT lease_id, count(*) FROM entries WHERE lease_id IS NOT NULL GROUP BY lease_id";
    return guarded(async () => {
      await this.#insertAll();
      return withDatabase(openBuilder(this.#path), (database) =>
        database.prepare<[], [LeaseId, number]>(sql).raw().all(),
      );
    });
  }

  /** Returns the number of keys that clients can see at this log time. @throws AspenError */
  keyCount(logTimeMs: number): Promise<number> {
    const sql = "SELECT count(*) FROM entries WHERE key >= char(1) AND (deadline_ms IS NULL OR deadline_ms > ?)";
    return guarded(async () => {
      await this.#insertAll();
      return withDatabase(openBuilder(this.#path), (database) => Number(database.prepare(sql).pluck().get(logTimeMs)));
    });
  }

  /** Makes the state durable, and checks that keys and leases belong together. @throws AspenError */
  async finish(state: BootstrapState): Promise<void> {
    try {
      await guarded(() => this.#complete(state));
    } finally {
      await this.discard();
    }
  }

  async #complete(state: BootstrapState): Promise<void> {
    await this.#insertAll();
    withDatabase(openBuilder(this.#path), (database) => {
      database.exec("BEGIN");
      database.prepare("DELETE FROM entries WHERE deadline_ms <= ?").run(state.logTimeMs);
      insertEntries(database, [writeLevelEntry(WRITE_LEVELS.deadlines)]);
      insertState(database, savedStateOf(state));
      database.exec("COMMIT");
      sealState(database);
    });
    await this.#syncs.finish();
    await this.#file.sync();
    await syncDirectory(this.#directory);
  }

  /** Abandons the build instead of finishing it. When it has resolved, the caller removes the directory. */
  async discard(): Promise<void> {
    await this.#thread.close();
    await this.#file.close();
  }

  async #insertAll(): Promise<void> {
    await this.#awaitInserts(0);
    if (this.#batch.byteLength === 0) return;
    insertPacked(this.#path, this.#batch.packed);
    this.#batch = new EntryBatch();
  }

  async #awaitInserts(leftCount: number): Promise<void> {
    while (this.#inserting.length > leftCount) {
      const outcome = await this.#inserting.shift();
      if (outcome?.kind === "fault") throw new FaultError(outcome.fault);
    }
  }
}

type Rewrite = [
  column: "key" | "lease_id",
  values: Iterable<string | LeaseId>,
  /** Returns the new entry, which has the same key. */
  rewrite: (entry: KeyValueEntry) => KeyValueEntry,
];

/** Replaces entries in a file that is being built. Call it in a transaction. */
export function rewriteEntries(database: Database, ...[column, values, rewrite]: Rewrite): void {
  const columns = "create_revision, mod_revision, version, lease_id, crc32, value, ttl_ms, deadline_ms";
  const select = database.prepare<Cell[], EntryRow>(`SELECT key, ${columns} FROM entries WHERE ${column} = ?`).raw();
  const update = database.prepare<Cell[]>(`UPDATE entries SET (${columns}) = (?,?,?,?,?,?,?,?) WHERE key = ?`);
  for (const value of values) {
    for (const row of select.all(value)) update.run(...entryCells(rewrite(entryIn(row, row[6] as Uint8Array))));
  }
}

async function guarded<Result>(work: () => Promise<Result>): Promise<Result> {
  try {
    return await work();
  } catch (error) {
    throw storageFaultError(storageFaultOf(error));
  }
}
