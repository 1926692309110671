/**
 * Life files are the heartbeat by which a process shows that it runs. The process regularly writes a new life file, and
 * removes its oldest one. The name contains all information, so no life file is rewritten or read, and they also work
 * in a bucket that locks its files. The names do not begin with `FILE_PREFIX`, because in such a bucket they pile up,
 * and would slow down every listing.
 */
import type { BackupDestination } from "@aspenjs/ports";
import { markerName } from "../migrations/marker-files.ts";
import { writeSmallFile, type HeartbeatState } from "./destination-files.ts";

/** One run of one node. */
export interface LifeOwner {
  readonly seriesId: string;
  readonly nodeId: number;
  /** Random hex digits. */
  readonly process: string;
}

export interface LifeFile extends LifeOwner {
  readonly name: string;
  /** Orders the files of one process. */
  readonly count: number;
  readonly state: HeartbeatState | "stopped";
}

/** The life files of one process. The last file contains the process's current state. */
export type Life = readonly [...LifeFile[], LifeFile];

const LIFE_PREFIX = "aspen.life-";
const LIFE_NAME = /^aspen\.life-([\da-f]{16})-(\d+)-([\da-f]+)-(\d{10})\.(serving|leaderless|restoring|stopped)$/;
const COUNT_DIGITS = 10;

/** Returns the prefix that matches all life files, or only the files of a series, a node or a process. */
export function lifePrefix({ seriesId, nodeId, process }: Partial<LifeOwner> = {}): string {
  return LIFE_PREFIX + [seriesId, nodeId, process].map((part) => (part === undefined ? "" : `${part}-`)).join("");
}

export function lifeName(owner: LifeOwner, count: number, state: LifeFile["state"]): string {
  return `${lifePrefix(owner)}${String(count).padStart(COUNT_DIGITS, "0")}.${state}`;
}

export function latestOf(life: Life): LifeFile {
  return life[life.length - 1] as LifeFile;
}

/** Lists the life files, grouped by process. @throws AspenError as the destination */
export async function listLives(
  destination: BackupDestination,
  owner: Partial<LifeOwner>,
  signal: AbortSignal,
): Promise<readonly Life[]> {
  const files = (await destination.list(lifePrefix(owner), signal)).flatMap(({ name }): LifeFile | [] => {
    const [, seriesId, nodeId, process = "", count, state] = LIFE_NAME.exec(name) ?? [];
    if (seriesId === undefined) return [];
    return { name, seriesId, nodeId: Number(nodeId), process, count: Number(count), state: state as LifeFile["state"] };
  });
  // A process that another one has declared as stopped may go on with the same count. Its own file then comes last.
  const rank = ({ count, state }: LifeFile): number => count + (state === "stopped" ? 0 : 0.5);
  files.sort((left, right) => rank(left) - rank(right));
  return [...Map.groupBy(files, (file) => lifePrefix(file)).values()] as unknown as Life[];
}

/** Removes the files of a process that has ended. @throws AspenError as the destination */
export async function removeLife(destination: BackupDestination, life: Life, signal: AbortSignal): Promise<void> {
  // A marker of the node is removed first, because it would count as a heartbeat without the life files.
  await destination.remove(markerName(latestOf(life)), signal);
  for (const { name } of life) await destination.remove(name, signal);
}

/**
 * Removes the files of a process that has ended. If that fails, it adds a life file with the state `stopped`, so that
 * no restore waits for the process.
 * @throws AspenError as the destination, if that file cannot be written either
 */
export async function endLife(destination: BackupDestination, life: Life, signal: AbortSignal): Promise<void> {
  try {
    await removeLife(destination, life, signal);
  } catch (error) {
    const latest = latestOf(life);
    if (signal.aborted) throw error;
    if (latest.state === "stopped") return;
    await writeSmallFile(destination, lifeName(latest, latest.count + 1, "stopped"), undefined, signal);
  }
}
