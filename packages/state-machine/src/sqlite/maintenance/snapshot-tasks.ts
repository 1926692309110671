/** Makes, verifies and stages the files of snapshots. */
import { Buffer } from "node:buffer";
import { constants, stat } from "node:fs/promises";
import { dirname } from "node:path";
import { isSameLogId, type SnapshotMeta } from "@aspenjs/ports";
import { isErrorOf } from "@aspenjs/runtime/internal";
import { availableBytes, copyFile, open, syncFile } from "@aspenjs/runtime/internal/fs";
import { DecodeError } from "@aspenjs/codec";
import { SqliteError, type Database } from "better-sqlite3";
import { decodeChanges } from "../../history/change-row.ts";
import { stateMachineLimits } from "../../limits.ts";
import type { SavedState } from "../../replica-state.ts";
import { Blake3 } from "../../snapshots/blake3.ts";
import { isSameSnapshot } from "../../snapshots/snapshot-meta.ts";
import { createPrivateFile, openBeside, openBuilder, openFinished } from "../database/open-database.ts";
import { removeDatabase, stagedPath, withDatabase } from "../database/state-files.ts";
import { migrateCopy } from "../migrations/state-format.ts";
import { convertForSending, SENT_FORMAT } from "../snapshots/sent-format.ts";
import { assertIntact, checkSchema, formatOf, spaceOf, STATE_FORMAT } from "../database/state-schema.ts";
import { loadState } from "../database/state-tables.ts";
import { verifiedEntries, verifyIndexes } from "../database/verified-entries.ts";
import { CorruptStateError } from "../sqlite-fault.ts";

/** Why a received snapshot must be refused; `undefined` if the task has found no reason. */
export interface SnapshotVerdict {
  readonly problem: string | undefined;
}

export function copyState(databasePath: string, targetPath: string, historyBytes: number): Promise<SnapshotMeta> {
  return writeAnew(targetPath, async () => {
    await assertRoom(withDatabase(openBeside(databasePath), spaceOf).usedBytes, historyBytes, dirname(targetPath));
    await createPrivateFile(targetPath);
    withDatabase(openFinished(databasePath), (database) => {
      // The copy is synced below, after its conversion. This connection cannot write to the state.
      database.pragma("synchronous = OFF");
      // One statement is one read transaction, so entries, sessions and position belong to the same commit (MQ4).
      database.prepare("VACUUM INTO ?").run(targetPath);
    });
    const { lastApplied, membership } = withDatabase(openBuilder(targetPath), (copy) => {
      checkStructure(copy);
      // The rows are verified before a conversion to format 3, which drops some of their checksums.
      const state = checkRows(copy);
      convertForSending(copy);
      return state;
    });
    const [digest, { size }] = await Promise.all([digestFile(targetPath), stat(targetPath), syncFile(targetPath)]);
    return { lastIncluded: lastApplied, membership, byteLength: size, digest };
  });
}

/**
 * Runs SQLite's integrity check. It skips the large table `entries`, because `checkRows` proves that this
 * table and its index of keys agree.
 */
function checkStructure(database: Database): void {
  verifyIndexes(database);
  const others = database.prepare<[], string>(
    "SELECT name FROM sqlite_schema WHERE type = 'table' AND name != 'entries'",
  );
  for (const table of others.pluck().all()) assertIntact(database, "integrity_check", table);
}

/**
 * Compares a received snapshot with its digest, and copies it next to the state that it will replace. The copy shares
 * its blocks with the original where the file system supports that. The copy must not be used unless `verifyContent`
 * has also found no problem.
 */
export async function stageState(path: string, meta: SnapshotMeta, databasePath: string): Promise<SnapshotVerdict> {
  const { size } = await stat(path);
  if (size !== meta.byteLength) return { problem: `${size} of ${meta.byteLength} bytes were received` };
  if (Buffer.compare(await digestFile(path), meta.digest) !== 0) return { problem: "its digest does not match" };
  const staged = stagedPath(databasePath);
  return judge(path, () =>
    writeAnew(staged, async () => {
      await copyFile(path, staged, constants.COPYFILE_FICLONE);
      withDatabase(openBuilder(staged), migrateCopy);
      await syncFile(staged);
      return undefined;
    }),
  );
}

/**
 * Runs `write` to create a new file at `path`. After a failure it removes the file, which might otherwise fill the
 * disk.
 */
async function writeAnew<Result>(path: string, write: () => Promise<Result>): Promise<Result> {
  await removeDatabase(path);
  try {
    return await write();
  } catch (error) {
    await removeDatabase(path);
    throw error;
  }
}

/**
 * Throws unless the disk has room for a copy of the state. A copy that fills the disk would stop the node, because its
 * log would find no room.
 */
export async function assertRoom(usedBytes: number, historyBytes: number, directory: string): Promise<void> {
  const { snapshotReserveBytes } = stateMachineLimits;
  // The copy may hold the history twice while it gets the format of snapshots. Half of the reserve stays free even then.
  const neededBytes = usedBytes + Math.max(snapshotReserveBytes, historyBytes + snapshotReserveBytes / 2);
  const leftBytes = await availableBytes(directory);
  if (leftBytes >= neededBytes) return;
  const message = `a snapshot needs ${neededBytes} bytes of free disk space, and there are ${leftBytes}`;
  throw new SqliteError(message, "SQLITE_FULL");
}

/** Checks every row of a received snapshot, and that it is the one that its meta describes. */
export function verifyContent(path: string, meta: SnapshotMeta): Promise<SnapshotVerdict> {
  return judge(path, async () =>
    withDatabase(openFinished(path), (database) => {
      assertIntact(database, "quick_check");
      const { lastApplied, membership } = checkRows(database);
      if (!isSameLogId(lastApplied, meta.lastIncluded)) return "it ends at another log entry than its meta says";
      const held = { ...meta, membership };
      return isSameSnapshot(held, meta) ? undefined : "it holds another membership than its meta says";
    }),
  );
}

/**
 * Checks that a received file has the schema of snapshots, and then runs `work`. An error that the file's content has
 * caused becomes a reason to refuse the snapshot.
 */
async function judge(path: string, work: () => Promise<string | undefined>): Promise<SnapshotVerdict> {
  try {
    if (!(await isWithoutWriteAhead(path))) return { problem: "its file is in write-ahead mode" };
    const format = withDatabase(openFinished(path), (database) => {
      checkSchema(database);
      return formatOf(database);
    });
    const isKnown = format === SENT_FORMAT || format === STATE_FORMAT;
    return { problem: isKnown ? await work() : "it does not have the format of snapshots" };
  } catch (error) {
    // Bad content comes from the sender or the network, so it must not count as a fault of the local disk.
    const isContent = error instanceof CorruptStateError || error instanceof DecodeError || isUnreadable(error);
    if (isContent) return { problem: `it cannot be decoded: ${error.message}` };
    throw error;
  }
}

const DATABASE_HEADER_BYTES = 100;
const READ_VERSION_OFFSET = 18;
const WRITE_VERSION_OFFSET = 19;
const ROLLBACK_JOURNAL_VERSION = 1;

/**
 * Whether the file's header shows that it is not in WAL mode. SQLite cannot read a file in WAL mode without writing
 * files next to it.
 */
async function isWithoutWriteAhead(path: string): Promise<boolean> {
  const handle = await open(path, "r");
  try {
    const header = new Uint8Array(DATABASE_HEADER_BYTES);
    await handle.read(header, 0, DATABASE_HEADER_BYTES, 0);
    return (
      header[READ_VERSION_OFFSET] === ROLLBACK_JOURNAL_VERSION &&
      header[WRITE_VERSION_OFFSET] === ROLLBACK_JOURNAL_VERSION
    );
  } finally {
    await handle.close();
  }
}

export async function digestFile(path: string): Promise<Uint8Array> {
  const hash = await Blake3.create();
  for await (const chunk of (await open(path)).createReadStream({ highWaterMark: 1_048_576 })) {
    hash.update(chunk as Buffer);
  }
  return hash.digest();
}

/** Checks every row: a flipped bit must not reach another replica in a valid snapshot. */
function checkRows(database: Database): SavedState {
  for (const entry of verifiedEntries(database)) void entry;
  const state = loadState(database);
  for (const changes of state.changes) void decodeChanges(changes);
  return state;
}

function isUnreadable(error: unknown): error is Error {
  return isErrorOf(error, SqliteError) && /^SQLITE_(CORRUPT|CONSTRAINT|NOTADB|ERROR)/.test(error.code);
}
