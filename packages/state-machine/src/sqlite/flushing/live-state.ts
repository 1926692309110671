import type { FileHandle } from "node:fs/promises";
import type { CommandResult, KeyValueEntry, LeaseId, LeaseKeys, Revision } from "@aspenjs/kv";
import { AllLeases } from "@aspenjs/kv-rules";
import { entryAt } from "@aspenjs/kv-rules/internal";
import type { LogEntry, LogId, LogIndex, LogStore } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import { open } from "@aspenjs/runtime/internal/fs";
import type { Database } from "better-sqlite3";
import { decodeEntries, type DecodedEntry } from "../../decoded-entry.ts";
import { stateMachineLimits } from "../../limits.ts";
import { ReplicaState } from "../../replica-state.ts";
import { storedRowReader } from "../database/change-table.ts";
import { EntryTable, leaseKeyCounts } from "../database/entry-table.ts";
import { damagedIndex } from "../database/key-blocks.ts";
import { emptyWal } from "../database/open-database.ts";
import { spaceOf, type FileSpace } from "../database/state-schema.ts";
import { loadOutline, StateTables, type StateOutline } from "../database/state-tables.ts";
import type { BoundStatement } from "../database/statements.ts";
import type { Unflushed } from "../maintenance/export-state.ts";
import { EntryCache } from "../memtable/entry-cache.ts";
import { Memtable, type TableBelow } from "../memtable/memtable.ts";
import { RowMemoryPool } from "../memtable/row-memory.ts";
import { FaultError, isDamagedPart } from "../sqlite-fault.ts";
import { cached } from "./cached-table.ts";
import type { Backlog } from "./flush-plan.ts";

export interface LiveStateOptions {
  /** The Raft log, which has every entry that the file lacks. Without a log, those entries are kept in memory. */
  readonly log?: Pick<LogStore, "read"> | undefined;
  /** The size of the cache for entries that were read or written. */
  readonly cacheBytesMax?: number | undefined;
  /** The clock that measures how long applying takes, for estimating the time of a replay. */
  readonly nowMs?: (() => number) | undefined;
  /** The last index of the log when the state machine was opened. Entries up to it count as the replay. */
  readonly replayThrough?: LogIndex | undefined;
}

/** A memtable that no longer changes, with the rest of the state at its position. */
export interface Frozen {
  readonly table: Memtable;
  readonly through: LogId;
  readonly revision: Revision;
  /**
   * The SQL statements that store sessions, leases, the history and the applied position. They can be iterated only
   * once.
   */
  readonly statements: Iterable<BoundStatement>;
}

/** What an entry takes in memory besides its command. */
const ENTRY_BYTES = 256;
const LOG_READ_BYTES_MAX = 4 * 1_048_576;

/**
 * The state as reads and `apply` see it: the active memtable, the frozen ones, the cache and the file, in this order.
 * Its SQLite connection only reads, in one long transaction that `endFlush` renews. So the commit of a flush never
 * changes the file's entries under a memtable that still counts on the old ones. Methods throw the errors of SQLite.
 */
export class LiveState {
  readonly options: LiveStateOptions;
  readonly #database: Database;
  readonly #wal: FileHandle;
  readonly cache: EntryCache;
  readonly #rowMemory = new RowMemoryPool();
  readonly #tables: StateTables;
  #state: ReplicaState;
  #active: Memtable;
  /** The memtables that wait for their flush, the oldest first. */
  readonly #frozen: Frozen[] = [];
  /**
   * The memtables that a backup has borrowed. It may still read them after their flush, so their memory is not reused
   * (MQ10).
   */
  readonly #lent = new WeakSet<Memtable>();
  #file: EntryTable;
  #stored: TableBelow;
  #storedThrough: LogId;
  #fileSpace: FileSpace;
  /** The bytes of the commands in the active memtable. */
  #logBytes = 0;
  #applyMs = 0;
  /** The log entries that the file lacks. They are kept here only if the state machine was opened without a log. */
  #heldEntries: LogEntry[] = [];
  /** The latest sync of the WAL. Each sync is chained to it, so after a failed one all later ones fail too. */
  #lastSync = Promise.resolve();

  private constructor(database: Database, wal: FileHandle, options: LiveStateOptions) {
    this.options = options;
    this.#database = database;
    this.#wal = wal;
    this.cache = new EntryCache(options.cacheBytesMax ?? stateMachineLimits.cacheBytesMin);
    database.exec("BEGIN");
    const { saved, state } = this.#load();
    if (saved.revision === 0 && saved.lastApplied.index === 0) this.cache.beginWhole();
    this.#state = state;
    this.#tables = new StateTables(database, saved);
    this.#file = new EntryTable(database);
    this.#stored = cached(this.#file, this.cache);
    this.#storedThrough = saved.lastApplied;
    this.#fileSpace = spaceOf(database);
    this.#active = this.#newMemtable(this.#stored);
    try {
      // This reads the write level, which the reader of the shared cache needs before any entry is applied.
      state.keysIn(this.#active);
    } catch (error) {
      // The first read of a key with a deadline meets this damage again, and reports it.
      if (!isDamagedPart(error)) throw error;
    }
  }

  /** Takes over a connection to a file whose schema was checked. */
  static async open(database: Database, options: LiveStateOptions = {}): Promise<LiveState> {
    let wal: FileHandle | undefined;
    try {
      // The handle only syncs the file. SQLite holds no locks on it, so closing the handle drops none.
      wal = await open(`${database.name}-wal`, "r+");
      return new LiveState(database, wal, options);
    } catch (error) {
      await wal?.close();
      database.close();
      throw error;
    }
  }

  get state(): ReplicaState {
    return this.#state;
  }

  /** The active memtable. Reads through it see all keys as they are now, including expired ones. */
  get table(): Memtable {
    return this.#active;
  }

  get(key: string): KeyValueEntry | undefined {
    const entry = this.#active.get(key);
    return entry?.expiry === undefined ? entry : entryAt(entry, this.#state.keysIn(this.#active).expiredByMs);
  }

  get leases(): AllLeases {
    return new AllLeases(this.#state.leases, this.#active);
  }

  leaseKeys(leaseId: LeaseId, limit: number): LeaseKeys {
    const keyCount = this.leases.keyCount(leaseId);
    const keys = this.#active.leaseKeys(leaseId, Math.min(limit, keyCount));
    if (keys.length !== Math.min(limit, keyCount)) throw damagedIndex();
    return { keyCount, keys };
  }

  /** Whether closing skips the flush, and the next start replays the log. */
  get isLeftToLog(): boolean {
    return this.options.log !== undefined && this.#active.rowCount > stateMachineLimits.flushedAtCloseKeysMax;
  }

  /** The last log entry whose effect the file has. */
  get storedThrough(): LogId {
    return this.#storedThrough;
  }

  get backlog(): Backlog {
    const entryCount = this.#state.lastApplied.index - (this.#frozen.at(-1)?.through ?? this.#storedThrough).index;
    const heldBytes = this.options.log === undefined ? this.#logBytes + entryCount * ENTRY_BYTES : 0;
    const memoryBytes = this.#active.byteLength + heldBytes;
    const rewrittenBytes = this.#rewrittenBy(this.#active);
    const scatteredBytes = Math.min(rewrittenBytes, this.#active.replacedCount * this.#fileSpace.pageBytes);
    return { entryCount, logBytes: this.#logBytes, memoryBytes, rewrittenBytes, scatteredBytes };
  }

  /**
   * What a replay of the unflushed entries would cost, and whether the state machine is replaying its log right now.
   */
  get replay() {
    const isReplaying = this.#state.lastApplied.index < (this.options.replayThrough ?? 0);
    return { applyMs: this.#applyMs, keyCount: this.#active.rowCount, isReplaying };
  }

  get space(): Record<"usedBytes" | "reusableBytes" | "pendingBytes" | "historyBytes" | "walBytes", number> {
    const { usedBytes, reusableBytes } = this.#fileSpace;
    const historyBytes = this.#state.history.byteLength;
    const changedBytes = this.#frozen.reduce((sum, { table }) => sum + table.byteLength, this.#active.byteLength);
    // A flush stores each change twice: as an entry, and in the history.
    const pendingBytes = changedBytes + Math.min(historyBytes, changedBytes);
    return { usedBytes, reusableBytes, pendingBytes, historyBytes, walBytes: this.#rewrittenBy(this.#active) };
  }

  /** Applies log entries and returns their results. `decoded` has the same entries with their commands decoded. */
  apply(entries: readonly LogEntry[], decoded: readonly DecodedEntry[]): (CommandResult | undefined)[] {
    const startMs = this.options.nowMs?.() ?? 0;
    const results = decoded.map((entry) => this.#applyOne(entry));
    this.#applyMs += (this.options.nowMs?.() ?? 0) - startMs;
    for (const entry of entries) {
      if (entry.payload.kind === "command") this.#logBytes += entry.payload.command.byteLength;
      if (this.options.log === undefined) this.#heldEntries.push(entry);
    }
    return results;
  }

  /**
   * Undoes a batch that has failed on a damaged part of the file (MQ7). It loads the state from the file, and applies
   * the log entries up to `through` again.
   */
  restore(through: LogIndex): void {
    this.cache.clear();
    this.#state = this.#load().state;
    this.#active = this.#newMemtable(this.#stored);
    const frozen = this.#frozen.at(-1);
    if (frozen !== undefined) {
      this.#applyAgain(frozen.through.index);
      this.#active = this.#newMemtable(frozen.table);
    }
    this.#applyAgain(through);
  }

  /** Freezes the active memtable for a flush. Later entries are applied to a new memtable. */
  freeze(): Frozen {
    const table = this.#active;
    const { lastApplied: through, revision } = this.#state;
    const frozen = { table, through, revision, statements: this.#tables.take(this.#state) };
    this.#frozen.push(frozen);
    this.#active = new Memtable(table, this.cache, table.rowCount, this.#rowMemory);
    this.#logBytes = 0;
    this.#applyMs = 0;
    return frozen;
  }

  get frozenCount(): number {
    return this.#frozen.length;
  }

  /**
   * Lends the frozen memtables, which hold what the file lacks, to a backup on another thread. Call it right after
   * `freeze`.
   */
  lendUnflushed(): Unflushed {
    assert(this.backlog.entryCount === 0, "MQ10: all that was applied is frozen or stored");
    const tables = this.#frozen.map(({ table }) => table);
    for (const table of tables) this.#lent.add(table);
    const { lastApplied, revision, logTimeMs, leases } = this.#state;
    return {
      storedIndex: this.#storedThrough.index,
      position: { lastApplied, revision, logTimeMs, leases: leases.saved().leases },
      pieces: tables.flatMap((table) => table.pieces()),
      diskBytes: tables.reduce((sum, table) => sum + 3 * table.byteLength + this.#rewrittenBy(table), 0),
    };
  }

  /**
   * Call it when the flush of the oldest frozen memtable has committed. Reads then use the file instead of that
   * memtable.
   */
  endFlush(): void {
    const flushed = this.#frozen.shift();
    assert(flushed !== undefined, "a memtable was frozen");
    this.readAnew();
    this.#file = new EntryTable(this.#database, Math.min(this.#file.deadlineFloorMs, flushed.table.deadlineFloorMs));
    this.#stored = cached(this.#file, this.cache);
    this.#storedThrough = flushed.through;
    this.#state.history.noteStored(flushed.revision);
    this.#fileSpace = spaceOf(this.#database);
    this.#heldEntries = this.#heldEntries.filter(({ index }) => index > flushed.through.index);
    (this.#frozen[0]?.table ?? this.#active).moveTo(this.#stored);
    if (!this.#lent.has(flushed.table)) flushed.table.release();
  }

  /**
   * Starts a new read transaction, so that the old one no longer blocks a checkpoint. Call it only while no flush runs.
   */
  readAnew(): void {
    this.#database.exec("COMMIT; BEGIN; SELECT log_index FROM applied");
  }

  /**
   * Makes all flushes durable by syncing the WAL. A checkpoint has already synced those that it moved out of the WAL.
   */
  sync(): Promise<void> {
    // Syncs must not overlap: Linux may report a failed write to only one of them.
    this.#lastSync = this.#lastSync.then(() => this.#wal.sync());
    return this.#lastSync;
  }

  /**
   * Ends the read transaction, and moves the WAL into the database file durably. That is quick right after a
   * checkpoint.
   */
  emptyWal(): void {
    this.#database.exec("COMMIT");
    emptyWal(this.#database);
  }

  /** When the last connection closes, SQLite empties the WAL and removes it, unless the disk fails. */
  async close(): Promise<void> {
    // A failed sync is ignored here, because the caller of `sync` has handled it.
    await Promise.allSettled([this.#lastSync]);
    await this.#wal.close();
    this.#database.close();
  }

  /**
   * Applies one entry. While it deletes expired keys, a flipped bit in a value is corrected instead of failing the read: an
   * expiry cannot be refused, and only moves the values of its keys to the history.
   */
  #applyOne(entry: DecodedEntry): CommandResult | undefined {
    if (!isExpiry(entry)) return this.#state.apply(entry, this.#active);
    return this.#file.whileCorrecting(() => this.#state.apply(entry, this.#active));
  }

  #load(): { readonly saved: StateOutline; readonly state: ReplicaState } {
    const keyCounts = leaseKeyCounts(this.#database);
    const saved = loadOutline(this.#database, keyCounts);
    const readStored = storedRowReader(this.#database);
    const newest = saved.changes.slice(-1).map((outline) => ({ ...outline, content: readStored(outline) }));
    const state = new ReplicaState({ ...saved, changes: newest }, keyCounts);
    state.history.attach(saved.changes, readStored);
    return { saved, state };
  }

  #newMemtable(below: TableBelow): Memtable {
    return new Memtable(below, this.cache, 0, this.#rowMemory);
  }

  #rewrittenBy({ rowCount }: Memtable): number {
    return Math.min(this.#fileSpace.usedBytes, rowCount * this.#fileSpace.pageBytes);
  }

  #applyAgain(through: LogIndex): void {
    while (this.#state.lastApplied.index < through) {
      const outcome = decodeEntries(this.#readEntries(this.#state.lastApplied.index + 1, through));
      assert(outcome.kind === "decoded" && outcome.entries.length > 0, "MQ2: the log has what the file lacks");
      for (const entry of outcome.entries) this.#applyOne(entry);
    }
  }

  #readEntries(from: LogIndex, through: LogIndex): readonly LogEntry[] {
    const outcome = this.options.log?.read(from, through + 1, LOG_READ_BYTES_MAX);
    if (outcome === undefined) return this.#heldEntries.filter(({ index }) => index >= from && index <= through);
    if (outcome.kind === "fault") throw new FaultError(outcome.fault);
    return outcome.kind === "entries" ? outcome.entries : [];
  }
}

export function isExpiry({ payload }: DecodedEntry): boolean {
  return (
    payload.kind === "command" &&
    (payload.command.action.kind === "expireKeys" || payload.command.action.kind === "expireLeases")
  );
}
