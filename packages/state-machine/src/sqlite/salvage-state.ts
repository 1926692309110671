/**
 * Builds an intact state from the records that were found in a damaged SQLite file. The column types of a record
 * suggest its table, and its checksum proves it. Records of the old index of keys tell which entries are lost. The new
 * file gets new indexes, and no history.
 */
import { existsSync } from "node:fs";
import { encodeRow } from "@aspenjs/codec";
import { tryDecode } from "@aspenjs/codec/internal";
import { compareKeys, type KeyExpiry, type KeyValueEntry, type LeaseId } from "@aspenjs/kv";
import { WRITE_LEVEL_KEY, WRITE_LEVEL_MAX } from "@aspenjs/kv/internal";
import type { KeyBounds, SavedLease } from "@aspenjs/kv-rules";
import { EXPIRY_INDEX, leasesIn, writeLevelEntry } from "@aspenjs/kv-rules/internal";
import type { StoredMembership } from "@aspenjs/ports";
import { firstWhere } from "@aspenjs/runtime/internal";
import { systemErrorCode } from "@aspenjs/runtime/internal/fs";
import type { Database } from "better-sqlite3";
import { decodeChunk } from "../history/change-chunk.ts";
import { SAVED_STATE_EMPTY } from "../replica-state.ts";
import { decodeSession } from "../sessions/session-row.ts";
import { isBackedUp } from "../snapshots/backed-up-keys.ts";
import { storageFaultError } from "../storage-fault-error.ts";
import {
  chunkCrc,
  contentCrc,
  correctValue,
  matchesChecksum,
  matchesEntryChecksum,
  type AppliedRow,
  type LeaseRow,
} from "./database/checksums.ts";
import type { EntryRow } from "./database/entry-rows.ts";
import { entryIn, hasNumbers } from "./database/entry-table.ts";
import { entryCells, insertEntries } from "./database/entry-writer.ts";
import { ABOVE_ALL_KEYS, blockIn, type BlockRow, type KeyBlock } from "./database/key-blocks.ts";
import { openBeside, openBuilder } from "./database/open-database.ts";
import { withDatabase } from "./database/state-files.ts";
import { createSchema } from "./database/state-schema.ts";
import { decodeMembership, insertState, sealState } from "./database/state-tables.ts";
import { statementRunner, type Cell } from "./database/statements.ts";
import { rewriteEntries } from "./sqlite-state-builder.ts";
import { storageFaultOf } from "./state-fault.ts";

/** A record does not say which format its file had. The rules of the oldest format accept the checksums of all. */
const ANY_FORMAT = 3;

interface FoundRecord {
  /** The record's row id. It is `undefined` for a record of an index. */
  readonly rowId: number | undefined;
  readonly cells: readonly unknown[];
}

interface StateLosses {
  /** The keys whose entries are lost. System keys are included if a backup would contain them. */
  readonly lostKeys: readonly string[];
  readonly correctedKeys: readonly string[];
  /**
   * The key ranges in which the salvaged and the lost keys do not add up to the count that the file had stored.
   * `lostCount` is the number of further keys that are missing. It is absent if that number is unknown.
   */
  readonly ranges: readonly (KeyBounds & { readonly lostCount?: number })[];
  /** Whether the applied log position was found. Without it, the rest of the log cannot be applied to the state. */
  readonly hasPosition: boolean;
}

/** Moves the WAL of a SQLite file into the file. Closing a connection does that, even if the schema is damaged. */
export function foldWal(path: string): void {
  try {
    if (existsSync(`${path}-wal`) && existsSync(path)) openBeside(path).close();
  } catch (error) {
    if (!/^SQLITE_(CORRUPT|NOTADB|ERROR)/.test(systemErrorCode(error))) throw error;
  }
}

export function salvageMembership(records: Iterable<FoundRecord>): StoredMembership | undefined {
  for (const { rowId, cells } of records) {
    // Sessions have rows of the same shape, but never row id 1: their id is a log index, and entry 1 is a membership.
    const content = rowId === 1 ? contentOf(cells) : undefined;
    if (content !== undefined) return decodeMembership(content);
  }
  return undefined;
}

/**
 * Writes a new state file with everything that is intact in `records`, and reports what is lost.
 * @param path the path of the new file
 * @param records is called several times, and must yield the same records each time
 * @throws AspenError
 */
export function salvageState(path: string, records: () => Iterable<FoundRecord>): StateLosses {
  try {
    return withDatabase(openBuilder(path), (database) => {
      createSchema(database);
      return database.transaction(() => fill(database, records))();
    });
  } catch (error) {
    throw storageFaultError(storageFaultOf(error));
  }
}

function fill(database: Database, records: () => Iterable<FoundRecord>): StateLosses {
  const correctedKeys = copyEntries(database, records());
  const { lost, applied, newest, leases, blocks } = readOthers(database, records());
  const ranges = unprovedRanges(database, blocks, lost);
  const highest = database.prepare<[], number>("SELECT max(mod_revision) FROM entries").pluck().get() ?? 1;
  const [term, index, stored, logTimeMs, extendedAtMs] = applied ?? [1, 1, newest.revision, newest.logTimeMs, 0];
  const revision = Math.max(stored, highest, 1);
  if (lost.includes(WRITE_LEVEL_KEY)) insertEntries(database, [writeLevelEntry(WRITE_LEVEL_MAX)]);
  const { listed, unboundKeys } = matchLeases(database, leases);
  insertState(database, {
    lastApplied: { term, index },
    revision,
    logTimeMs,
    leases: { leases: listed, extendedAtMs },
    membership: salvageMembership(records()) ?? SAVED_STATE_EMPTY.membership,
    changes: [{ revision, logTimeMs, content: encodeRow([]) }],
  });
  sealState(database);
  const lostKeys = [...lost, ...unboundKeys].filter(isBackedUp).sort(compareKeys);
  return { lostKeys, correctedKeys: correctedKeys.filter(isBackedUp), ranges, hasPosition: applied !== undefined };
}

/**
 * Copies the intact entries to the new file, and notes their old row ids in a temporary table. Returns the keys in
 * whose values a flipped bit was corrected.
 */
function copyEntries(database: Database, records: Iterable<FoundRecord>): string[] {
  database.exec("CREATE TEMP TABLE copied (id INTEGER PRIMARY KEY)");
  const note = database.prepare("INSERT OR IGNORE INTO copied VALUES (?)");
  // A touch keeps `modRevision`, so of two records with the same one, the later deadline is newer.
  const newer = database.prepare(
    "SELECT 1 FROM entries WHERE key = ? AND (mod_revision, ifnull(deadline_ms, 0)) >= (?, ?)",
  );
  const columns = "create_revision, mod_revision, version, lease_id, crc32, value, ttl_ms, deadline_ms, key";
  const insert = database.prepare(`INSERT OR REPLACE INTO entries (${columns}) VALUES (?,?,?,?,?,?,?,?,?)`);
  const corrected: string[] = [];
  for (const { rowId, cells } of records) {
    if (!/^tnnn[n-]nb(nn|--)?$/.test(shapeOf(cells))) continue;
    const [key, , modRevision, , , checksum, value] = cells as EntryRow;
    const entry = entryIn(cells as EntryRow, value as Uint8Array);
    if (!hasNumbers(entry) || newer.get(key, modRevision, entry.expiry?.deadlineMs ?? 0) !== undefined) continue;
    if (!matchesEntryChecksum(entry, ANY_FORMAT, checksum)) {
      if (!correctValue(entry, ANY_FORMAT, checksum)) continue;
      corrected.push(key);
    }
    insert.run(...entryCells(entry));
    if (Number.isSafeInteger(rowId)) note.run(rowId);
  }
  return corrected;
}

/**
 * Collects what the records hold besides entries: lost keys, the applied position, leases and blocks of keys. It also
 * copies the sessions to the new file, because applying the rest of the log needs them.
 */
function readOthers(database: Database, records: Iterable<FoundRecord>) {
  // An index record proves a lost entry only if neither its key nor its row id was copied. If one of them was, the
  // index record itself is damaged.
  const copied = database.prepare("SELECT 1 FROM entries WHERE key = ? UNION ALL SELECT 1 FROM copied WHERE id = ?");
  const run = statementRunner(database);
  const lost = new Set<string>();
  const leases = new Map<LeaseId, SavedLease>();
  const blocks = new Map<string, KeyBlock>();
  let applied: AppliedRow | undefined;
  let newest = { revision: 0, logTimeMs: 0 };
  for (const { rowId = 0, cells } of records) {
    const shape = shapeOf(cells);
    if (shape === "tn" && copied.get(...cells) === undefined) lost.add(cells[0] as string);
    else if (shape === "-nnnnnn" && matchesChecksum(cells.slice(1) as AppliedRow)) {
      applied = cells.slice(1) as AppliedRow;
    } else if (shape === "-nnnn" && matchesChecksum(cells.with(0, rowId) as LeaseRow)) {
      const [, ttlMs, deadlineMs, isOwned] = cells as LeaseRow;
      leases.set(rowId, { leaseId: rowId, ttlMs, deadlineMs, isOwnedByKey: isOwned === 1 });
    } else if (shape === "-nb") {
      const [, crc, content] = cells as [null, number, Uint8Array];
      const chunk = { lastRevision: rowId, content };
      if (rowId > newest.revision && chunkCrc(chunk) === crc) newest = decodeChunk(chunk).at(-1) ?? newest;
      else if (contentOf(cells) && isSession(content, rowId)) run(["saveSession", rowId, content, crc]);
    } else if (/^t[t-]nnnbn(nnn|--n)?$/.test(shape)) {
      const block = blockIn(cells as BlockRow);
      if (block !== undefined) blocks.set(block.lower, block);
    }
  }
  return { lost: [...lost].sort(compareKeys), applied, newest, leases, blocks: [...blocks.values()] };
}

function isSession(content: Uint8Array, sessionId: number): boolean {
  return tryDecode(decodeSession, content)?.sessionId === sessionId;
}

/**
 * Returns the key ranges that may have lost further keys, because their stored count is missing or does not add up.
 * @param lost the keys that are known to be lost, in key order
 */
function unprovedRanges(database: Database, blocks: KeyBlock[], lost: readonly string[]): StateLosses["ranges"] {
  const count = database.prepare<Cell[], number>("SELECT count(*) FROM entries WHERE key >= ? AND key < ?").pluck();
  const lostBelow = (bound?: string) => firstWhere(lost, (key) => bound !== undefined && compareKeys(key, bound) >= 0);
  const ranges: StateLosses["ranges"][number][] = [];
  let next: string | undefined = "";
  for (const { lower, upper, keyCount } of blocks.sort((left, right) => compareKeys(left.lower, right.lower))) {
    if (next !== undefined && next !== lower) ranges.push({ lower: next, upper: lower });
    const lostCount = keyCount - (count.get(lower, upper ?? ABOVE_ALL_KEYS) ?? 0) - lostBelow(upper) + lostBelow(lower);
    if (lostCount !== 0) ranges.push({ lower, upper, ...(lostCount > 0 && { lostCount }) });
    next = upper;
  }
  return next === undefined ? ranges : [...ranges, { lower: next, upper: undefined }];
}

/**
 * Drops the leases of lost keys, and the keys of lost leases, which would never end. If the file had an expiry index, it
 * first moves the times from there into their entries.
 */
function matchLeases(database: Database, leases: ReadonlyMap<LeaseId, SavedLease>) {
  const take = database.prepare<Cell[], KeyValueEntry>(
    "DELETE FROM entries WHERE key >= ? AND key < ? RETURNING key, value",
  );
  const indexed = take.all(EXPIRY_INDEX.lower, EXPIRY_INDEX.upper).flatMap(leasesIn);
  const expiries = new Map(indexed.map(({ leaseId, ...expiry }) => [leaseId, expiry]));
  rewriteEntries(database, "lease_id", expiries.keys(), (entry) => ({
    expiry: expiries.get(entry.leaseId as LeaseId) as KeyExpiry,
    ...entry,
  }));
  const bound = "SELECT lease_id FROM entries WHERE lease_id IS NOT NULL AND deadline_ms IS NULL";
  const unmatched = new Set(database.prepare<[], LeaseId>(bound).pluck().all());
  const listed = [...leases.values()].filter(({ leaseId, isOwnedByKey }) => unmatched.delete(leaseId) || !isOwnedByKey);
  const drop = database
    .prepare<[LeaseId], string>("DELETE FROM entries WHERE lease_id = ? AND deadline_ms IS NULL RETURNING key")
    .pluck();
  return { listed, unboundKeys: [...unmatched].flatMap((leaseId) => drop.all(leaseId)) };
}

/** Returns the content of a record of a session or of the membership, if it matches its checksum. */
function contentOf([, crc, content]: readonly unknown[]): Uint8Array | undefined {
  return content instanceof Uint8Array && content.byteLength > 0 && contentCrc(content) === crc ? content : undefined;
}

/**
 * Describes a record's column types by one letter each: `-` for null, `t` for text, `n` for a number and `b` for bytes.
 */
function shapeOf(cells: readonly unknown[]): string {
  return cells
    .map((cell) => (cell === null ? "-" : cell instanceof Uint8Array ? "b" : typeof cell === "string" ? "t" : "n"))
    .join("");
}
