/**
 * Examines the state of a stopped node. SQLite cannot read a file in WAL mode without writing files next to it,
 * so it reads a copy, and the original stays as it is.
 */
import { chmod, constants } from "node:fs/promises";
import { join } from "node:path";
import type { Revision } from "@aspenjs/kv";
import type { LogId, StoredMembership } from "@aspenjs/ports";
import { invalidArgument, isErrorOf } from "@aspenjs/runtime/internal";
import {
  availableBytes,
  copyFile,
  fileLength,
  ifChangeable,
  PRIVATE_FILE_MODE,
  realDirectory,
} from "@aspenjs/runtime/internal/fs";
import { SqliteError, type Database } from "better-sqlite3";
import { decodeChanges } from "../history/change-row.ts";
import { openWriter } from "./database/open-database.ts";
import { assertIntact, checkSchema, formatOf, STATE_FORMAT } from "./database/state-schema.ts";
import { verifyState } from "./maintenance/verify-state.ts";
import { CorruptStateError } from "./sqlite-fault.ts";
import { STATE_FILE } from "./state-directory.ts";
import { storageFaultOf } from "./state-fault.ts";
import { stateFileNames } from "./migrations/change-files.ts";
import { importChanges, planImport } from "./migrations/import-changes.ts";
import { moveExpiryIndex } from "./migrations/own-leases.ts";
import { checkExamineOptions } from "./sqlite-options.ts";

/** Which closed state to examine, and where a temporary copy may go. */
export interface ExamineSqliteStateOptions {
  /** The directory of a state machine. The caller makes sure that no machine has it open. */
  readonly directory: string;
  /** An empty directory with room for a copy of the state. The caller removes it afterwards. */
  readonly scratchDirectory: string;
  readonly onProgress?: (step: StateExaminationStep) => void;
}

/** The steps that `examineSqliteState` reports as its progress, in this order. */
export type StateExaminationStep = "copying" | "structure" | "rows";

/** A summary of an intact state. */
interface StateContent {
  readonly lastApplied: LogId;
  readonly membership: StoredMembership;
  readonly revision: Revision;
  /** The number of entries, not counting system keys. */
  readonly entryCount: number;
  readonly sessionCount: number;
  readonly leaseCount: number;
  /** The result of the state machine's `checksum()`. It is equal on all replicas that have applied the same entries. */
  readonly checksum: string;
}

/** Whether the state of a stopped node is intact and what it holds, or why that could not be found out. */
export type StateExamination =
  /** `byteLength` is the length of the state file. */
  | ({ readonly kind: "intact"; readonly byteLength: number } & StateContent)
  | { readonly kind: "missing" }
  /** The file was read, and its content is damaged. */
  | { readonly kind: "damaged"; readonly problem: string }
  /** The file system refused to read the file, or the disk failed. */
  | { readonly kind: "unreadable"; readonly problem: string }
  /** The copy does not fit into the scratch directory. */
  | { readonly kind: "noRoom"; readonly neededBytes: number; readonly availableBytes: number };

/**
 * Checks a copy of the state of a stopped node, and leaves the original unchanged. It blocks the thread for a long
 * time.
 */
export async function examineSqliteState(options: ExamineSqliteStateOptions): Promise<StateExamination> {
  checkExamineOptions(options, "options");
  const { directory, scratchDirectory, onProgress = () => {} } = options;
  if (realDirectory(scratchDirectory) === realDirectory(directory)) {
    throw invalidArgument("options.scratchDirectory", "another directory than that of the state", scratchDirectory);
  }
  const original = join(directory, STATE_FILE);
  const copy = join(scratchDirectory, STATE_FILE);
  let neededBytes = 0;
  try {
    const byteLength = await fileLength(original);
    if (byteLength === undefined) return { kind: "missing" };
    // SQLite would take an empty file for a new database.
    if (byteLength === 0) return { kind: "damaged", problem: "the file is empty" };
    const companions = stateFileNames(directory)
      .slice(1)
      .map((name) => join(directory, name));
    neededBytes = byteLength;
    for (const path of companions) neededBytes += (await fileLength(path)) ?? 0;
    const leftBytes = await availableBytes(scratchDirectory);
    if (leftBytes < neededBytes) return { kind: "noRoom", neededBytes, availableBytes: leftBytes };
    onProgress("copying");
    await copyFile(original, copy, constants.COPYFILE_FICLONE);
    for (const path of companions) await copyFile(path, copy + path.slice(original.length), constants.COPYFILE_FICLONE);
    // Make the copies writable. If SQLite still refuses to write one, the cause can only be a damaged header.
    for (const name of stateFileNames(scratchDirectory)) {
      await ifChangeable(chmod(join(scratchDirectory, name), PRIVATE_FILE_MODE));
    }
    return { kind: "intact", byteLength, ...(await examineFile(copy, onProgress)) };
  } catch (error) {
    // These codes mean damage here: the file lacks tables that its schema promises, or its header forbids writing.
    if (isErrorOf(error, SqliteError) && /^SQLITE_(ERROR|READONLY)$/.test(error.code)) {
      return { kind: "damaged", problem: error.message };
    }
    const { code, message } = storageFaultOf(error);
    // Only the copy is written, so another process has used up the space.
    if (code === "disk_full") return { kind: "noRoom", neededBytes, availableBytes: 0 };
    return { kind: code === "corrupt" ? "damaged" : "unreadable", problem: message };
  }
}

async function examineFile(path: string, onProgress: (step: StateExaminationStep) => void): Promise<StateContent> {
  const database = openWriter(path);
  try {
    return await examineDatabase(database, onProgress);
  } finally {
    database.close();
  }
}

async function examineDatabase(
  database: Database,
  onProgress: (step: StateExaminationStep) => void,
): Promise<StateContent> {
  onProgress("structure");
  checkSchema(database);
  database.exec("DELETE FROM applied WHERE 0");
  assertIntact(database, "integrity_check");
  onProgress("rows");
  if (formatOf(database) === 5) {
    const plan = planImport(database);
    if (plan.through === undefined) {
      throw new CorruptStateError(`the files ${STATE_FILE}.changes-* are damaged or lost`);
    }
    importChanges(database, plan);
  }
  // The node may have been stopped during its migration.
  if (formatOf(database) === STATE_FORMAT) moveExpiryIndex(database);
  const { state, entryCount, leaseCount, checksum } = await verifyState(database);
  for (const changes of state.changes) void decodeChanges(changes);
  const { lastApplied, membership, revision, sessions } = state;
  const counts = { entryCount, sessionCount: sessions.length, leaseCount };
  return { lastApplied, membership, revision, ...counts, checksum };
}
