/** Makes, verifies and stages the files of snapshots. */
import { Buffer } from "node:buffer";
import { createReadStream } from "node:fs";
import { constants, copyFile, open, stat } from "node:fs/promises";
import { dirname } from "node:path";
import { isSameLogId, type SnapshotMeta } from "@aspenjs/api";
import { availableBytes, syncFile } from "@aspenjs/runtime/internal/fs";
import { DecodeError } from "@aspenjs/codec";
import { SqliteError, type Database } from "better-sqlite3";
import { decodeChanges } from "../../history/change-row.ts";
import { stateMachineLimits } from "../../limits.ts";
import type { SavedState } from "../../replica-state.ts";
import { Blake3 } from "../../snapshots/blake3.ts";
import { isSameSnapshot } from "../../snapshots/snapshot-meta.ts";
import { EntryTable } from "../database/entry-table.ts";
import { createPrivateFile, openBeside, openBuilder, openFinished } from "../database/open-database.ts";
import { removeDatabase, stagedPath, withDatabase } from "../database/state-files.ts";
import { downgradeFormat, upgradeFormat } from "../database/state-format.ts";
import { assertIntact, checkSchema, formatOf, spaceOf, type StateFormat } from "../database/state-schema.ts";
import { loadState } from "../database/state-tables.ts";
import { CorruptStateError } from "../sqlite-fault.ts";

export function copyState(databasePath: string, targetPath: string, historyBytes: number): Promise<SnapshotMeta> {
  return writeAnew(targetPath, async () => {
    await assertRoom(withDatabase(openBeside(databasePath), spaceOf).usedBytes, historyBytes, targetPath);
    await createPrivateFile(targetPath);
    // One statement is one read transaction, so entries, sessions and position belong to the same commit (MQ4).
    withDatabase(openBeside(databasePath), (database) => database.prepare("VACUUM INTO ?").run(targetPath));
    const { lastApplied, membership } = withDatabase(openBuilder(targetPath), (copy) => {
      assertIntact(copy, "integrity_check");
      // Before the downgrade, which drops checksums.
      const state = checkRows(copy);
      downgradeFormat(copy);
      return state;
    });
    await syncFile(targetPath);
    const { size } = await stat(targetPath);
    return { lastIncluded: lastApplied, membership, byteLength: size, digest: await digestFile(targetPath) };
  });
}

/** Copies a verified snapshot next to the state that it will replace. File systems that can share the blocks do. */
export function stageState(snapshotPath: string, databasePath: string, format: StateFormat): Promise<undefined> {
  const staged = stagedPath(databasePath);
  return writeAnew(staged, async () => {
    await copyFile(snapshotPath, staged, constants.COPYFILE_FICLONE);
    if (format > 3) withDatabase(openBuilder(staged), upgradeFormat);
    await syncFile(staged);
    return undefined;
  });
}

/** Removes the file after a failure, because it may fill the disk. */
async function writeAnew<Result>(path: string, write: () => Promise<Result>): Promise<Result> {
  await removeDatabase(path);
  try {
    return await write();
  } catch (error) {
    await removeDatabase(path);
    throw error;
  }
}

/** A copy that fills the disk would stop the node, because its log finds no room then. */
async function assertRoom(usedBytes: number, historyBytes: number, targetPath: string): Promise<void> {
  const { snapshotReserveBytes } = stateMachineLimits;
  // The copy may hold the history twice while it gets the format of snapshots. Half of the reserve stays free even then.
  const neededBytes = usedBytes + Math.max(snapshotReserveBytes, historyBytes + snapshotReserveBytes / 2);
  const leftBytes = await availableBytes(dirname(targetPath));
  if (leftBytes >= neededBytes) return;
  const message = `a snapshot needs ${neededBytes} bytes of free disk space, and there are ${leftBytes}`;
  throw new SqliteError(message, "SQLITE_FULL");
}

export async function verifySnapshot(
  path: string,
  meta: SnapshotMeta,
): Promise<{ readonly problem: string | undefined }> {
  const { size } = await stat(path);
  if (size !== meta.byteLength) return { problem: `${size} of ${meta.byteLength} bytes were received` };
  if (Buffer.compare(await digestFile(path), meta.digest) !== 0) return { problem: "its digest does not match" };
  try {
    return { problem: await contentProblem(path, meta) };
  } catch (error) {
    // The bytes match the digest, so the sender made them this way: this is not a fault of the local disk.
    const isContent = error instanceof CorruptStateError || error instanceof DecodeError || isUnreadable(error);
    if (isContent) return { problem: `it cannot be decoded: ${error.message}` };
    throw error;
  }
}

async function contentProblem(path: string, meta: SnapshotMeta): Promise<string | undefined> {
  if (!(await isWithoutWriteAhead(path))) return "its file is in write-ahead mode";
  return withDatabase(openFinished(path), (database) => {
    checkSchema(database);
    if (formatOf(database) !== 3) return "it does not have the format of snapshots";
    assertIntact(database, "quick_check");
    const { lastApplied, membership } = checkRows(database);
    if (!isSameLogId(lastApplied, meta.lastIncluded)) return "it ends at another log entry than its meta says";
    const held = { ...meta, membership };
    return isSameSnapshot(held, meta) ? undefined : "it holds another membership than its meta says";
  });
}

const DATABASE_HEADER_BYTES = 100;
const READ_VERSION_OFFSET = 18;
const WRITE_VERSION_OFFSET = 19;
const ROLLBACK_JOURNAL_VERSION = 1;

/** SQLite cannot read a file in WAL mode without writing files next to it. */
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
  for await (const chunk of createReadStream(path, { highWaterMark: 1_048_576 })) hash.update(chunk as Buffer);
  return hash.digest();
}

/** Checks every row: a flipped bit must not reach another replica in a valid snapshot. */
function checkRows(database: Database): SavedState {
  for (const entry of new EntryTable(database).all()) void entry;
  const state = loadState(database);
  for (const changes of state.changes) void decodeChanges(changes);
  return state;
}

function isUnreadable(error: unknown): error is Error {
  return error instanceof SqliteError && /^SQLITE_(CORRUPT|NOTADB|ERROR)/.test(error.code);
}
