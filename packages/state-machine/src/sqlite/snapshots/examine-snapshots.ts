import { Buffer } from "node:buffer";
import { join } from "node:path";
import type { LogId } from "@aspenjs/ports";
import { fileLength } from "@aspenjs/runtime/internal/fs";
import { stagedPath } from "../database/state-files.ts";
import { digestFile } from "../maintenance/snapshot-tasks.ts";
import { INCOMING_FILE, takeSnapshotInventory } from "./snapshot-inventory.ts";
import { checkDirectory } from "../sqlite-options.ts";
import { SNAPSHOTS_FOLDER, STATE_FILE } from "../state-directory.ts";

/** What an examination found in the snapshots of a stopped state machine. None of these findings prevents a start. */
export interface SnapshotExamination {
  /** The last log entry in the latest snapshot. A state that was just installed is at this entry. */
  readonly latestEnd: LogId | undefined;
  /** Files of a snapshot that was being taken, received or installed. The next start removes them or continues. */
  readonly interruptedPaths: readonly string[];
  /** Files of finished snapshots that are damaged. The machine removes them when it detects the damage. */
  readonly damagedPaths: readonly string[];
}

/** Examines the snapshots of a stopped state machine, and changes nothing. @throws Error of the system */
export async function examineSnapshots(directory: string): Promise<SnapshotExamination> {
  checkDirectory(directory, "directory");
  const folder = join(directory, SNAPSHOTS_FOLDER);
  const staged = stagedPath(join(directory, STATE_FILE));
  const interruptedPaths = (await fileLength(staged)) === undefined ? [] : [staged];
  if ((await fileLength(folder)) === undefined) return { latestEnd: undefined, interruptedPaths, damagedPaths: [] };
  const { latest, incoming, damagedPaths, leftoverPaths } = await takeSnapshotInventory(folder);
  if (incoming !== undefined) interruptedPaths.push(join(folder, INCOMING_FILE));
  const damaged = [...damagedPaths];
  interruptedPaths.push(...leftoverPaths.filter((path) => !damaged.some((data) => isOf(path, data))));
  const isSound = latest === undefined || Buffer.compare(await digestFile(latest.path), latest.meta.digest) === 0;
  if (!isSound) damaged.push(latest.path);
  return { latestEnd: latest?.meta.lastIncluded, interruptedPaths, damagedPaths: damaged };
}

/** Whether the path is the data file of a snapshot or its meta file. */
function isOf(path: string, dataPath: string): boolean {
  return path.startsWith(dataPath.replace(/sqlite$/, ""));
}
