/**
 * Writes the entries of a state to a temporary file, for a backup. One pass verifies, counts and
 * encodes them. So damage shows before a backup begins, and a slow client does not keep the WAL from being emptied.
 */
import { closeSync, openSync, unlinkSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import type { KeyValueEntry } from "@aspenjs/kv";
import { writeLevelIn } from "@aspenjs/kv/internal";
import { IndexReader } from "@aspenjs/kv-rules/internal";
import type { LogIndex, SnapshotContents } from "@aspenjs/ports";
import { encodeBackupEntries } from "@aspenjs/protocol/internal";
import { assert, freeBytes } from "@aspenjs/runtime/internal";
import { retryWhileHeldSync } from "@aspenjs/runtime/internal/fs";
import type { Database } from "better-sqlite3";
import { backUp, type BackupPosition } from "../../snapshots/backed-up-keys.ts";
import { contentCrc } from "../database/checksums.ts";
import { spaceOf } from "../database/state-schema.ts";
import { loadOutline } from "../database/state-tables.ts";
import type { RowPiece } from "../memtable/row-memory.ts";
import { CorruptStateError, FaultError } from "../sqlite-fault.ts";
import { assertRoom } from "./snapshot-tasks.ts";
import { entriesWithUnflushed } from "./unflushed-entries.ts";

/** Where one part of the export lies in the temporary file. It holds the keys from `first` to `last`. */
export interface ExportedPart {
  readonly first: string;
  readonly last: string;
  readonly offset: number;
  readonly byteLength: number;
  readonly crc: number;
}

export interface StateExport {
  readonly contents: SnapshotContents;
  /** The parts with entries, in the encoding of `encodeBackupEntries`. */
  readonly entryParts: readonly ExportedPart[];
}

/**
 * The changes that the state file lacks. Together with the file they give the state at the log position of a backup.
 */
export interface Unflushed {
  /** The file has applied the log at least up to this index, and at most up to `position`. */
  readonly storedIndex: LogIndex;
  readonly position: BackupPosition;
  /** The memory of the frozen memtables, the oldest first. */
  readonly pieces: readonly RowPiece[];
  /** About how much disk space the memtables need: in the export, and for their flush in the WAL and the file. */
  readonly diskBytes: number;
}

/**
 * Writes the export, and returns where its parts are.
 * @param database a connection that is in a read transaction
 * @param path an empty file on the disk of the database. The caller keeps the file open, because this removes its name.
 * @param stop shared memory. Another thread cancels the export by setting `stop[0]`.
 */
export async function exportState(
  database: Database,
  path: string,
  stop: Int32Array,
  unflushed?: Unflushed,
): Promise<StateExport> {
  const descriptor = retryWhileHeldSync(() => openSync(path, "r+"));
  try {
    retryWhileHeldSync(() => unlinkSync(path));
    return await writeExport(database, descriptor, stop, unflushed);
  } finally {
    closeSync(descriptor);
  }
}

async function writeExport(
  database: Database,
  descriptor: number,
  stop: Int32Array,
  unflushed: Unflushed | undefined,
): Promise<StateExport> {
  await assertRoom(spaceOf(database).usedBytes + (unflushed?.diskBytes ?? 0), 0, dirname(database.name));
  const position = positionOf(database, unflushed);
  const entries = entriesWithUnflushed(database, unflushed?.pieces ?? []);
  // The file of a snapshot below write level 7 has the times to live in its expiry index.
  const index = new IndexReader();
  const all = entries
    .all()
    .map((entry) => index.resolve(entry))
    .filter((entry) => entry !== undefined);
  const entryParts: ExportedPart[] = [];
  let offset = 0;
  const contents = backUp(all, position, writeLevelIn(entries), (page) => {
    if (Atomics.load(stop, 0) !== 0) throw new FaultError({ code: "closed", message: "the backup was cancelled" });
    const bytes = encodeBackupEntries(page);
    const { byteLength } = bytes;
    const [first, last] = [page[0], page.at(-1)] as [KeyValueEntry, KeyValueEntry];
    writeFileSync(descriptor, bytes);
    entryParts.push({ first: first.key, last: last.key, offset, byteLength, crc: contentCrc(bytes) });
    offset += byteLength;
    freeBytes(bytes);
  });
  return { contents, entryParts };
}

/** Returns the log position and the leases of the backup. It also verifies everything in the file but the entries. */
function positionOf(database: Database, unflushed: Unflushed | undefined): BackupPosition {
  const stored = loadOutline(database);
  if (unflushed === undefined) return { ...stored, leases: stored.leases.leases };
  const { storedIndex, position } = unflushed;
  const { index } = stored.lastApplied;
  if (index < storedIndex) throw new CorruptStateError("the file has lost a flush");
  assert(index <= position.lastApplied.index, "MQ10: later flushes wait until the file is pinned");
  return position;
}
