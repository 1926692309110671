import { open, type FileHandle } from "node:fs/promises";
import { dirname } from "node:path";
import {
  assert,
  type CommandResult,
  type KeyValueEntry,
  type LeaseId,
  type LeaseKeys,
  type LogEntry,
  type LogId,
  type LogIndex,
  type LogStore,
  type ScanPage,
  type ScanQuery,
} from "@aspenjs/api";
import { syncDirectory } from "@aspenjs/api/fs";
import { scanTable } from "@aspenjs/api/rules";
import { SqliteError, type Database } from "better-sqlite3";
import { stateMachineLimits } from "../../limits.ts";
import { decodeEntries, type DecodedEntry } from "../../decoded-entry.ts";
import { ReplicatedState, SAVED_STATE_EMPTY } from "../../replicated-state.ts";
import { EntryCache } from "../entry-memory/entry-cache.ts";
import type { ChangeFileFlush, StateFlush, StateSave } from "../flushing/flush-batch.ts";
import { Memtable, type TableBelow } from "../flushing/memtable.ts";
import { RowMemoryPool } from "../flushing/row-memory.ts";
import { ChangeFileSet } from "../saved-changes/change-file-set.ts";
import { changeFilePaths } from "../saved-changes/change-files.ts";
import { loadChangedEntries, loadSavedState } from "../saved-changes/load-state.ts";
import { EntryTable } from "./entry-table.ts";
import { createPrivateFile, openWriter } from "./open-database.ts";
import { checkSchema, createSchema, formatOf, isSchemaMissing, raiseFormat, type StateFormat } from "./state-schema.ts";
import { insertState, storedPosition, StateTables } from "./state-tables.ts";
import { HeldEntries, LoggedEntries, type UnstoredEntries } from "./unstored-entries.ts";

export interface StateDatabaseOptions {
  /** A file of an earlier format is raised to it. Default 3. */
  readonly formatMin?: StateFormat | undefined;
  /** Has every entry that the file lacks. Without it they stay in memory. */
  readonly log?: Pick<LogStore, "read"> | undefined;
  /** Memory for entries that were read or written. */
  readonly cacheBytesMax?: number | undefined;
}

interface UnmergedChanges extends Pick<Memtable, "rowCount" | "keyChangeCount" | "byteLength"> {
  /** Changed sessions and leases. */
  readonly otherCount: number;
  readonly isSaved: boolean;
}

/** Changes that a flush or a merge brings into the state file. */
interface FlushingTable {
  readonly table: Memtable;
  readonly through: LogId;
}

/**
 * The open state file, and in memory everything but the entries that it stores. What is applied changes the memory
 * alone, until a flush stores it: `startFlush` gives the statements, another connection runs them, and `endFlush`
 * follows its commit.
 *
 * A flush may also save what has changed in a file beside it (`startSave`). Changed entries then stay in memory in front
 * of the state file until a merge brings them there (`startMerge`). Methods throw the errors of SQLite.
 */
export class StateDatabase {
  readonly options: StateDatabaseOptions;
  readonly format: StateFormat;
  readonly #path: string;
  #state: ReplicatedState;
  readonly #database: Database;
  readonly #cache: EntryCache;
  readonly #rowMemory = new RowMemoryPool();
  readonly #stored: EntryTable;
  /** What the state file has of the other tables, and what it has together with the saved changes. */
  readonly #tables: StateTables;
  readonly #savedTables: StateTables;
  readonly #writeAhead: FileHandle;
  /** After a failed sync, all later ones fail too. */
  #lastSync = Promise.resolve();
  readonly #unstored: UnstoredEntries;
  #storedThrough: LogId;
  /** The last entry that the files have, or get from the flush under way. */
  #begunThrough: LogId;
  #flushing: FlushingTable | undefined;
  /** What was applied since, in front of it. */
  #recent: Memtable;
  readonly #changeFiles: ChangeFileSet;

  private constructor(path: string, database: Database, writeAhead: FileHandle, options: StateDatabaseOptions) {
    const { log, cacheBytesMax = stateMachineLimits.cacheBytesMin } = options;
    this.options = options;
    this.format = formatOf(database);
    this.#path = path;
    this.#database = database;
    this.#unstored = log === undefined ? new HeldEntries() : new LoggedEntries(log);
    this.#writeAhead = writeAhead;
    this.#cache = new EntryCache(cacheBytesMax);
    this.#stored = new EntryTable(database, this.#cache);
    this.#recent = this.#newMemtable(this.#stored);
    const { saved, keyCounts, savedSessions, savedLeases } = loadSavedState(database, path, this.#recent);
    const { revision, index } = storedPosition(database);
    // Every entry comes with a revision.
    if (revision === 0) this.#cache.beginWhole();
    const hasSavedChanges = index < saved.lastApplied.index;
    this.#changeFiles = new ChangeFileSet(path, hasSavedChanges ? changeFilePaths(path) : []);
    this.#state = new ReplicatedState(saved, keyCounts);
    const { changes, lastApplied, membership } = saved;
    const membershipIndex = hasSavedChanges ? undefined : membership.logId.index;
    this.#tables = new StateTables(database, { revision, changes, appliedIndex: index, membershipIndex });
    this.#tables.noteChanges(savedSessions, savedLeases);
    this.#savedTables = new StateTables(database, {
      ...{ revision: saved.revision, changes },
      ...{ appliedIndex: lastApplied.index, membershipIndex: membership.logId.index },
    });
    this.#storedThrough = lastApplied;
    this.#begunThrough = lastApplied;
    this.#beginReading();
  }

  /** Opens the file, or creates it durably with an empty state. */
  static async open(path: string, options: StateDatabaseOptions = {}): Promise<StateDatabase> {
    const { formatMin = 3 } = options;
    await createPrivateFile(path);
    const database = openWriter(path);
    try {
      if (isSchemaMissing(database)) createEmptyState(database);
      checkSchema(database);
      if (formatOf(database) < formatMin) database.transaction(() => raiseFormat(database, formatMin))();
      await syncDirectory(dirname(path));
      // The handle only syncs the file. SQLite holds no locks on it, so closing the handle drops none.
      const writeAhead = await open(`${path}-wal`, "r+");
      try {
        const opened = new StateDatabase(path, database, writeAhead, options);
        await opened.#removeUnusedFiles();
        return opened;
      } catch (error) {
        await writeAhead.close();
        throw error;
      }
    } catch (error) {
      database.close();
      throw error;
    }
  }

  get state(): ReplicatedState {
    return this.#state;
  }

  /** The last entry that the file has. */
  get storedThrough(): LogId {
    return this.#storedThrough;
  }

  /** What no flush has begun to store: entries of the log, and the memory that they and changed keys take. */
  get unstored(): { readonly entryCount: number; readonly byteLength: number } {
    return {
      entryCount: this.#state.lastApplied.index - this.#begunThrough.index,
      byteLength: this.#recent.unsavedByteLength + this.#unstored.byteLength,
    };
  }

  /** What no flush or merge has begun to bring into the state file. */
  get unmerged(): UnmergedChanges {
    const { rowCount, keyChangeCount, byteLength } = this.#recent;
    const { changedCount: otherCount } = this.#tables;
    return { rowCount, keyChangeCount, byteLength, otherCount, isSaved: !this.#changeFiles.isEmpty };
  }

  get space() {
    const count = (name: string): number => Number(this.#database.pragma(name, { simple: true }));
    const pageBytes = count("page_size");
    const reusableBytes = count("freelist_count") * pageBytes;
    const historyBytes = this.#state.history.byteLength;
    const changedBytes = this.#recent.byteLength + (this.#flushing?.table.byteLength ?? 0);
    // A flush also writes the history, and may first save both in a file of changes.
    const flushBytes = changedBytes + Math.min(historyBytes, changedBytes + this.#unstored.byteLength);
    const pendingBytes = Math.ceil(1.5 * flushBytes);
    return { usedBytes: count("page_count") * pageBytes - reusableBytes, reusableBytes, pendingBytes, historyBytes };
  }

  /** Shortens the WAL after a checkpoint, unless a query still reads it. Only while there is no flush. */
  truncateWriteAhead(): void {
    const timeoutMs = Number(this.#database.pragma("busy_timeout", { simple: true }));
    this.#database.exec("COMMIT");
    this.#database.pragma("busy_timeout = 0");
    this.#database.pragma("wal_checkpoint(TRUNCATE)");
    this.#database.pragma(`busy_timeout = ${timeoutMs}`);
    this.#beginReading();
  }

  /** Of the files that have these changes. */
  get savedByteLength(): number {
    return this.#changeFiles.byteLength;
  }

  /** @param decoded the same entries */
  apply(entries: readonly LogEntry[], decoded: readonly DecodedEntry[]): (CommandResult | undefined)[] {
    const results = decoded.map((entry) => this.#state.apply(entry, this.#recent));
    this.#unstored.add(entries);
    return results;
  }

  /** After a batch that failed: builds the state at this entry again, from the files and the entries that they lack. */
  restore(through: LogIndex): void {
    const flushing = this.#flushing;
    this.#cache.clear();
    this.#recent = this.#newMemtable(this.#stored);
    const { saved, keyCounts } = loadSavedState(this.#database, this.#path, this.#recent);
    this.#state = new ReplicatedState(saved, keyCounts);
    // A flush may have been written, and not noted yet.
    const first = saved.lastApplied.index + 1;
    if (flushing === undefined) return this.#applyAgain(first, through);
    // What it has in memory has not changed since it began.
    this.#applyAgain(first, flushing.through.index);
    this.#recent = this.#newMemtable(flushing.table);
    loadChangedEntries(this.#path, flushing.through, this.#recent);
    this.#applyAgain(Math.max(first, flushing.through.index + 1), through);
  }

  /**
   * Brings all changes into the state file. None of them may have been saved. Until the flush ends, this connection reads the
   * file as it is now: the commit must not change what lies below the changes in memory.
   */
  startFlush(): StateFlush {
    assert(this.#changeFiles.isEmpty, "saved changes are merged");
    this.#noteBegun();
    this.#savedTables.skip(this.#state);
    return this.#passOn();
  }

  /**
   * Saves what has changed since the last time in a file beside the state file.
   * @param againBytesMax about how much is saved again, after `startSavingAgain`
   */
  startSave(againBytesMax = 0): StateSave {
    assert(this.format >= 5, "the format allows files of changes");
    const changeFile = this.#changeFiles.placeAt(this.#begunThrough);
    this.#noteBegun();
    return {
      changeFile,
      through: this.#begunThrough,
      rows: this.#recent.rows.beginFlush(againBytesMax),
      statements: this.#savedTables.take(this.#state),
      isWhole: false,
    };
  }

  /** Saves all changes that are not merged, in a file that replaces the others. */
  startWholeSave(): StateSave {
    assert(this.#flushing === undefined, "no files are replaced during a merge");
    this.#noteBegun();
    this.#savedTables.skip(this.#state);
    this.#tables.forgetEnded(this.#database, this.#state);
    return {
      changeFile: this.#changeFiles.beginReplacement(storedPosition(this.#database)),
      through: this.#begunThrough,
      rows: this.#recent.rows.beginWholeFlush(),
      statements: this.#tables.peek(this.#state),
      isWhole: true,
    };
  }

  async endSave({ changeFile: { path }, through, isWhole }: StateSave): Promise<void> {
    // After `startMerge`, this is another table, which no flush was saving.
    const { rows } = this.#recent;
    rows.endFlush();
    if (isWhole) {
      await this.#replaceFiles();
      return this.#noteStoredThrough(through);
    }
    this.#changeFiles.noteFlush(path);
    this.#noteStoredThrough(through);
    if (!rows.isSavedAgain) return;
    rows.endSavingAgain();
    await this.#replaceFiles();
  }

  /** The new first file, and those after it, have everything. */
  async #replaceFiles(): Promise<void> {
    await this.sync();
    await this.#changeFiles.endReplacement();
    await this.#removeUnusedFiles();
  }

  /** Whether a merge has begun and not ended. Until then files of changes stay as they are, because a crash needs them. */
  get isMerging(): boolean {
    return this.#flushing !== undefined;
  }

  /** Whether the saved changes are being saved again. */
  get isSavingAgain(): boolean {
    return this.#recent.rows.isSavingAgain;
  }

  /**
   * Call it right after `startSave`. The next flushes save all earlier changes again, so that the files which have them now
   * can go.
   * @returns a save that replaces the first of these files
   */
  startSavingAgain(): ChangeFileFlush {
    assert(this.#flushing === undefined, "no files are replaced during a merge");
    this.#recent.rows.beginSavingAgain();
    this.#tables.forgetEnded(this.#database, this.#state);
    return {
      changeFile: this.#changeFiles.beginReplacement(storedPosition(this.#database)),
      through: this.#begunThrough,
      statements: this.#tables.peek(this.#state),
    };
  }

  /** Brings all changes into the state file. Call it right after `startSave`: they must be saved before. */
  startMerge(): StateFlush {
    assert(this.#recent.unsavedByteLength === 0, "everything that is merged is saved");
    return this.#passOn();
  }

  /** What is applied from now on is in front of the changes that are returned, which stay as they are. */
  #passOn(): StateFlush {
    assert(this.#flushing === undefined, "one flush or merge runs at a time");
    const table = this.#recent;
    this.#flushing = { table, through: this.#state.lastApplied };
    this.#changeFiles.beginMerge();
    this.#recent = this.#newMemtable(table, table.rowCount);
    return { entries: table.pieces(), statements: this.#tables.take(this.#state), rowCount: table.rowCount };
  }

  #newMemtable(below: TableBelow, expectedCount?: number): Memtable {
    return new Memtable(below, this.#cache, expectedCount, this.#rowMemory);
  }

  #noteBegun(): void {
    this.#begunThrough = this.#state.lastApplied;
    this.#unstored.noteFlush();
    const [sessions, leases] = [this.#state.sessions.takeChanges(), this.#state.leases.takeChanges()];
    this.#tables.noteChanges(sessions, leases);
    this.#savedTables.noteChanges(sessions, leases);
  }

  #noteStoredThrough(through: LogId): void {
    this.#storedThrough = through;
    this.#unstored.dropThrough(through.index);
  }

  /** After the commit of a flush or merge, and before its end. @param rowIds where the file has each changed entry */
  takeOver(rowIds: Float64Array): Iterable<number> {
    assert(this.#flushing !== undefined, "a flush has begun");
    return this.#flushing.table.takeOver(rowIds, this.#recent);
  }

  /** The flush or merge was committed, and the cache has taken over what it stored. */
  async endFlush(): Promise<void> {
    assert(this.#flushing !== undefined, "a flush has begun");
    const { table, through } = this.#flushing;
    this.readAnew();
    this.#stored.noteStored(table);
    this.#recent.moveTo(this.#stored);
    this.#flushing = undefined;
    table.release();
    if (this.#recent.rowCount === 0) this.#rowMemory.clear();
    if (through.index > this.#storedThrough.index) this.#noteStoredThrough(through);
    if (this.#changeFiles.endMerge()) await this.#removeUnusedFiles();
  }

  /**
   * The statements of the flush were rolled back. What it was to store stays in memory, and no other flush may start.
   */
  abandonFlush(): void {
    this.readAnew();
  }

  /**
   * From now on, reads see what has been committed. They share one transaction until the next call: without it, each of
   * them would take and release locks.
   */
  readAnew(): void {
    this.#database.exec("COMMIT");
    this.#beginReading();
  }

  #beginReading(): void {
    this.#database.exec("BEGIN");
    this.#database.prepare("SELECT log_index FROM applied").get();
  }

  /** Makes all flushes durable. Those that are no longer in the write-ahead file are in the database file, synced. */
  sync(): Promise<void> {
    // Syncs must not overlap: Linux may report a failed write to only one of them.
    this.#lastSync = this.#lastSync.then(() => this.#writeAhead.sync()).then(() => this.#changeFiles.sync());
    return this.#lastSync;
  }

  /** Removes files of changes that are not needed any more, once what replaces them is durable. */
  async #removeUnusedFiles(): Promise<void> {
    const { unused } = this.#changeFiles;
    if (unused.length > 0) await this.sync();
    await this.#changeFiles.remove(unused);
  }

  get(key: string): KeyValueEntry | undefined {
    return this.#recent.get(key);
  }

  scan(query: ScanQuery): ScanPage {
    return scanTable(this.#recent, query);
  }

  leaseKeys(leaseId: LeaseId, limit: number): LeaseKeys {
    return { keyCount: this.state.leases.keyCount(leaseId), keys: this.#recent.leaseKeys(leaseId, limit) };
  }

  /** Moves everything into the database file, durably. Takes little time right after a checkpoint. Ends all reads. */
  emptyWriteAhead(): void {
    this.#database.exec("COMMIT");
    const busy = this.#database.pragma("wal_checkpoint(TRUNCATE)", { simple: true });
    if (busy !== 0) throw new SqliteError("another connection holds the write-ahead file", "SQLITE_BUSY");
  }

  #applyAgain(from: LogIndex, through: LogIndex): void {
    if (from > through) return;
    for (const entries of this.#unstored.read(from, through)) {
      const outcome = decodeEntries(entries);
      assert(outcome.kind === "decoded", "an applied entry can be decoded");
      for (const entry of outcome.entries) this.#state.apply(entry, this.#recent);
    }
  }

  /** When the last connection closes, SQLite empties the write-ahead file and removes it, unless the disk fails. */
  async close(): Promise<void> {
    // The caller of `sync` handles a failure.
    await Promise.allSettled([this.#lastSync]);
    await this.#writeAhead.close();
    this.#database.close();
  }
}

function createEmptyState(database: Database): void {
  database.exec("BEGIN IMMEDIATE");
  createSchema(database);
  insertState(database, SAVED_STATE_EMPTY);
  database.exec("COMMIT");
  database.pragma("wal_checkpoint(TRUNCATE)");
}
