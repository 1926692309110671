import type { FileHandle } from "node:fs/promises";
import { join } from "node:path";
import type { KeyValueEntry, LeaseId } from "@aspenjs/kv";
import { WRITE_LEVELS } from "@aspenjs/kv/internal";
import { expiryEntries, writeLevelEntry } from "@aspenjs/kv-rules/internal";
import { makeDirectory, open, syncDirectory } from "@aspenjs/runtime/internal/fs";
import { EarlySyncs } from "@aspenjs/runtime/internal/output";
import { savedStateOf, type BootstrapState } from "../bootstrap-state.ts";
import { storageFaultError } from "../storage-fault-error.ts";
import { insertEntries } from "./database/entry-writer.ts";
import { createPrivateFile, openBuilder } from "./database/open-database.ts";
import { withDatabase } from "./database/state-files.ts";
import { createSchema } from "./database/state-schema.ts";
import { insertState, sealState } from "./database/state-tables.ts";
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
 * not be used. The history of changes begins with the new state, and every lease starts with its full time to live.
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

  /** Returns the number of keys that clients can see. @throws AspenError */
  keyCount(): Promise<number> {
    return guarded(async () => {
      await this.#insertAll();
      return withDatabase(openBuilder(this.#path), (database) =>
        Number(database.prepare("SELECT count(*) FROM kv").pluck().get()),
      );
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
    const { logTimeMs, leases } = state;
    await this.#insertAll();
    withDatabase(openBuilder(this.#path), (database) => {
      database.exec("BEGIN");
      insertEntries(database, expiryIndexOf(leases.filter(isIndexed), logTimeMs));
      insertState(database, savedStateOf({ ...state, leases: leases.filter((lease) => !isIndexed(lease)) }));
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

/**
 * Leases with higher ids stay out of the expiry index. The log never assigns such an id, and the index needs room above
 * its highest id for new leases.
 */
const INDEXED_NUMBER_MAX = 2 ** 52;

function isIndexed({ leaseId, isOwnedByKey }: BootstrapState["leases"][number]): boolean {
  return isOwnedByKey && leaseId <= INDEXED_NUMBER_MAX;
}

/**
 * Yields the system entries of the expiry index for these leases, and the write level that enables the index. The
 * first leader raises that level further.
 */
function* expiryIndexOf(leases: BootstrapState["leases"], logTimeMs: number): Generator<KeyValueEntry> {
  const byNumber = leases.map((lease) => ({ ...lease, deadlineMs: logTimeMs + lease.ttlMs }));
  yield* expiryEntries(byNumber.sort((left, right) => left.leaseId - right.leaseId));
  if (leases.length > 0) yield writeLevelEntry(WRITE_LEVELS.expiryIndex);
}

async function guarded<Result>(work: () => Promise<Result>): Promise<Result> {
  try {
    return await work();
  } catch (error) {
    throw storageFaultError(storageFaultOf(error));
  }
}
