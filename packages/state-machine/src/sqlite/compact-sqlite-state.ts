import { join } from "node:path";
import { LOG_ID_ZERO, type LogId, type StorageFault } from "@aspenjs/ports";
import { SILENT_LOGGER } from "@aspenjs/runtime";
import { fileLength } from "@aspenjs/runtime/internal/fs";
import { stateMachineLimits } from "../limits.ts";
import { DamageRecord } from "./damage-record.ts";
import { openWriter } from "./database/open-database.ts";
import { withDatabase } from "./database/state-files.ts";
import { checkSchema } from "./database/state-schema.ts";
import { loadState } from "./database/state-tables.ts";
import { FileLock } from "./file-lock.ts";
import { compactStateFile } from "./maintenance/state-compaction.ts";
import { SnapshotDirectory } from "./snapshots/snapshot-directory.ts";
import { checkDirectory } from "./sqlite-options.ts";
import { storageFaultOf } from "./state-fault.ts";
import { DAMAGE_FILE, LOCK_FILE, SNAPSHOTS_FOLDER, STATE_FILE } from "./state-directory.ts";

/** The size of the state before and after a compaction, or the fault that prevented it. */
export type CompactSqliteStateOutcome =
  | {
      readonly kind: "compacted";
      /** The size of the state and its latest snapshot. */
      readonly bytesBefore: number;
      readonly bytesAfter: number;
      /** The last log entry whose effect the compacted state has, durably. */
      readonly lastApplied: LogId;
    }
  | { readonly kind: "fault"; readonly fault: StorageFault };

/**
 * Reclaims the free space of a state that no machine has open, and removes a snapshot that is older than the state. A kill at
 * any instant loses nothing. Blocks the thread while the file is copied.
 */
export async function compactSqliteState(directory: string): Promise<CompactSqliteStateOutcome> {
  checkDirectory(directory, "directory");
  const databasePath = join(directory, STATE_FILE);
  let lock: FileLock | undefined;
  try {
    const byteLength = await fileLength(databasePath);
    if (byteLength === undefined) {
      return { kind: "compacted", bytesBefore: 0, bytesAfter: 0, lastApplied: { ...LOG_ID_ZERO } };
    }
    lock = await FileLock.forWriting(join(directory, LOCK_FILE), stateMachineLimits.lockPatienceMs);
    if (lock === undefined) {
      return { kind: "fault", fault: { code: "in_use", message: `the state in ${directory} is open` } };
    }
    // A damaged state is not compacted, because its repair may need what a compaction removes.
    const damage = await DamageRecord.open(join(directory, DAMAGE_FILE), SILENT_LOGGER);
    if (damage.fault !== undefined) return { kind: "fault", fault: damage.fault };
    const snapshots = await SnapshotDirectory.open(join(directory, SNAPSHOTS_FOLDER), SILENT_LOGGER);
    const snapshotBytes = (): number => snapshots.latest?.meta.byteLength ?? 0;
    const bytesBefore = byteLength + snapshotBytes();
    await compactStateFile(databasePath);
    const { lastApplied } = withDatabase(openWriter(databasePath), (database) => {
      checkSchema(database);
      return loadState(database);
    });
    await snapshots.dropOlderThan(lastApplied.index);
    await snapshots.dropPassedIncoming(lastApplied.index);
    const bytesAfter = ((await fileLength(databasePath)) ?? 0) + snapshotBytes();
    return { kind: "compacted", bytesBefore, bytesAfter, lastApplied };
  } catch (error) {
    return { kind: "fault", fault: storageFaultOf(error) };
  } finally {
    lock?.release();
  }
}
