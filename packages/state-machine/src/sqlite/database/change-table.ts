import type { Buffer } from "node:buffer";
import type { Revision } from "@aspenjs/kv";
import { freeBytes } from "@aspenjs/runtime/internal";
import type { Database } from "better-sqlite3";
import { decodeChunk, encodeChunk } from "../../history/change-chunk.ts";
import {
  changeHistoryProblem,
  keptChanges,
  type ChangeHistory,
  type ChangesOutline,
  type StoredRowReader,
} from "../../history/change-history.ts";
import type { SavedChanges } from "../../history/change-row.ts";
import type { SegmentPart } from "../../history/change-segment.ts";
import { stateMachineLimits } from "../../limits.ts";
import type { SavedState } from "../../replica-state.ts";
import { CorruptStateError, DamagedEntryError } from "../sqlite-fault.ts";
import { changesCrc, chunkCrc, plainBytes } from "./checksums.ts";
import { formatOf } from "./state-schema.ts";
import { statementRunner, type BoundStatement, type Cell } from "./statements.ts";

type ChangeRow = [revision: number, logTimeMs: number, crc: number, content: Buffer];
type ChunkRow = [lastRevision: number, crc: number, content: Buffer];

const CHANGE_COLUMNS = "revision, log_time_ms, crc32, content";
const CHUNK_COLUMNS = "last_revision, crc32, content";

/**
 * The rows of revisions that the history has dropped are deleted only when this many have gathered, because a deletion
 * in every flush would double the pages that a small flush writes. Loading a state skips such rows.
 */
const STALE_REVISIONS_MAX = 256;
const STALE_BYTES_MAX = 1_048_576;

/**
 * Keeps the history in the state file up to date: new revisions are appended, and old ones deleted. The file has rows
 * of single revisions, and "chunks", which are rows of many revisions. The single revisions are older than all chunks.
 */
export class ChangeTable {
  /**
   * The revision of the file's oldest row, even if the history has dropped it. Without rows, it is the next revision.
   */
  #firstStored: Revision;
  #lastStored: Revision;
  /** The approximate size of the history's rows in the file, including those of dropped revisions. */
  #storedBytes: number;

  constructor(database: Database, revision: Revision, changes: readonly ChangesOutline[]) {
    this.#firstStored = oldestStored(database) ?? revision + 1;
    this.#lastStored = revision;
    this.#storedBytes = changes.reduce((sum, { content }) => sum + content.byteLength, 0);
  }

  /**
   * Returns the SQL statements that store what the history has gained and dropped since the last call. Later writes do
   * not alter them.
   */
  take(history: ChangeHistory): Iterable<BoundStatement> {
    // If the history has dropped revisions that were never stored, the old rows must go now. Otherwise there would be a
    // gap between them and the new rows.
    const isPassed = history.firstRevision > this.#lastStored + 1;
    const added = history.partsFrom(this.#lastStored + 1);
    for (const { cells } of added) this.#storedBytes += cells.byteLength;
    this.#lastStored = history.lastRevision;
    return this.#statements(added, this.#takeStale(history, isPassed));
  }

  /**
   * Returns the revision below which rows are to be deleted now, or `undefined` if too few stale rows have gathered.
   */
  #takeStale({ firstRevision, byteLength }: ChangeHistory, isNeeded: boolean): Revision | undefined {
    const isDue =
      isNeeded ||
      firstRevision - this.#firstStored >= STALE_REVISIONS_MAX ||
      this.#storedBytes - byteLength >= STALE_BYTES_MAX;
    if (!isDue) return undefined;
    this.#firstStored = firstRevision;
    this.#storedBytes = byteLength;
    return firstRevision;
  }

  *#statements(added: readonly SegmentPart[], staleBelow: Revision | undefined): Generator<BoundStatement> {
    if (staleBelow !== undefined) yield ["deleteChangesBelow", staleBelow];
    if (staleBelow !== undefined) yield ["deleteChunksBelow", staleBelow];
    for (const part of added) {
      const chunk = encodeChunk(part);
      part.release();
      yield ["addChunk", chunk.lastRevision, chunkCrc(chunk), chunk.content];
    }
  }
}

/** Returns the oldest revision in the file. For a row with several revisions, it takes the last of them. */
function oldestStored(database: Database): Revision | undefined {
  const tables =
    formatOf(database) >= 4 ? ["revision FROM changes", "last_revision FROM change_chunks"] : ["revision FROM changes"];
  const oldest = tables.map((columns) =>
    database.prepare<[], Revision>(`SELECT ${columns} ORDER BY 1 LIMIT 1`).pluck().get(),
  );
  return oldest.find((revision) => revision !== undefined);
}

function addedCells(changes: SavedChanges): readonly Cell[] {
  return [changes.revision, changes.logTimeMs, changesCrc(changes), changes.content];
}

/**
 * Splits each row of several revisions into one row per revision, as the format of snapshots requires. Call it in a
 * transaction on a copy of the state file.
 */
export function divideChunks(database: Database): void {
  const run = statementRunner(database);
  const deleteChunk = database.prepare("DELETE FROM change_chunks WHERE last_revision = ?");
  const nextChunk = database.prepare<[], ChunkRow>(`SELECT ${CHUNK_COLUMNS} FROM change_chunks LIMIT 1`).raw();
  for (let chunk = nextChunk.get(); chunk !== undefined; chunk = nextChunk.get()) {
    // The chunk is deleted first, so that the new rows can reuse its pages.
    deleteChunk.run(chunk[0]);
    for (const changes of changesIn(chunk)) run(["addChanges", ...addedCells(changes)]);
  }
}

type Position = Pick<SavedState, "revision" | "logTimeMs">;

/**
 * Loads the history, and checks the CRC and the revision of each row. Rows are not decoded: that would take long for a
 * full history, and the node waits while its state is opened. The rows of a snapshot were decoded before it was
 * installed.
 * @throws CorruptStateError
 */
export function loadChanges(database: Database, position: Position): readonly SavedChanges[] {
  return keptOf([...storedGroups(database)].flat(), position);
}

/**
 * Verifies the stored history like `loadChanges`, but returns only the time and size of each revision. It holds one row
 * of the file in memory at a time.
 */
export function loadOutlines(database: Database, position: Position): readonly ChangesOutline[] {
  const outlines: ChangesOutline[] = [];
  for (const group of storedGroups(database)) {
    for (const { revision, logTimeMs, content } of group) {
      outlines.push({ revision, logTimeMs, content: { byteLength: content.byteLength } });
    }
    // Free the row at once. The garbage collector would run so late that the whole history would pile up in memory.
    if (group[0] !== undefined) freeBytes(new Uint8Array(group[0].content.buffer));
  }
  return keptOf(outlines, position);
}

function keptOf<Changes extends ChangesOutline>(stored: readonly Changes[], position: Position): readonly Changes[] {
  const problem = changeHistoryProblem(stored, position);
  if (problem !== undefined) throw new CorruptStateError(problem);
  return keptChanges(stored, position);
}

/** Yields the revisions of each row of the file, the oldest first. The revisions of one row share its memory. */
function* storedGroups(database: Database): Generator<readonly SavedChanges[]> {
  const rows = database.prepare<[], ChangeRow>(`SELECT ${CHANGE_COLUMNS} FROM changes ORDER BY revision`).raw();
  for (const row of rows.iterate()) yield [changesOf(row)];
  if (formatOf(database) === 3) return;
  const chunks = database.prepare<[], ChunkRow>(`SELECT ${CHUNK_COLUMNS} FROM change_chunks ORDER BY last_revision`);
  for (const chunk of chunks.raw().iterate()) yield changesIn(chunk);
}

/**
 * Returns a function that reads and verifies the changes of one revision (MQ9), or throws DamagedEntryError. It
 * remembers the last chunk (a row of many revisions), so that reading consecutive revisions reads each chunk once. The
 * changes of a revision never change, so no flush makes that chunk stale.
 */
export function storedRowReader(database: Database): StoredRowReader {
  const rowAt = database
    .prepare<[Revision], ChangeRow>(`SELECT ${CHANGE_COLUMNS} FROM changes WHERE revision = ?`)
    .raw();
  const chunkSql = `SELECT ${CHUNK_COLUMNS} FROM change_chunks WHERE last_revision >= ? ORDER BY last_revision LIMIT 1`;
  const chunkWith = formatOf(database) === 3 ? undefined : database.prepare<[Revision], ChunkRow>(chunkSql).raw();
  let lastChunk: readonly SavedChanges[] = [];
  const read = (revision: Revision): SavedChanges | undefined => {
    const row = rowAt.get(revision);
    if (row !== undefined) return changesOf(row);
    const chunk = chunkWith?.get(revision);
    if (chunk === undefined) return undefined;
    const group = changesIn(chunk);
    // An oversized chunk is not remembered, because it holds only this one revision.
    lastChunk = chunk[2].byteLength <= 2 * stateMachineLimits.chunkBytesMax ? group : [];
    return changesAt(group, revision);
  };
  return ({ revision, logTimeMs, content }) => {
    const found = changesAt(lastChunk, revision) ?? read(revision);
    const isExpected = found?.revision === revision && found.logTimeMs === logTimeMs;
    if (isExpected && found.content.byteLength === content.byteLength) return found.content;
    throw new DamagedEntryError(`the changes of revision ${revision} are missing`);
  };
}

function changesAt(group: readonly SavedChanges[], revision: Revision): SavedChanges | undefined {
  return group[revision - (group[0]?.revision ?? 0)];
}

function changesOf([revision, logTimeMs, crc, content]: ChangeRow): SavedChanges {
  const changes = { revision, logTimeMs, content: plainBytes(content) };
  if (changesCrc(changes) === crc) return changes;
  throw new DamagedEntryError(`the changes of revision ${revision} do not match their checksum`);
}

function changesIn([lastRevision, crc, content]: ChunkRow): readonly SavedChanges[] {
  const chunk = { lastRevision, content: plainBytes(content) };
  if (chunkCrc(chunk) === crc) return decodeChunk(chunk);
  throw new DamagedEntryError(`the changes up to revision ${lastRevision} do not match their checksum`);
}
