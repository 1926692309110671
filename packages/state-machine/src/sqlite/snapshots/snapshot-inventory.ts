/** Which files are in the folder of snapshots, and which of them are still needed. Changes nothing. */
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import type { SnapshotMeta } from "@aspenjs/ports";
import { fileLength } from "@aspenjs/runtime/internal/fs";
import { readSnapshotMeta } from "./snapshot-meta-file.ts";

export interface StoredSnapshot {
  readonly meta: SnapshotMeta;
  readonly path: string;
  /** Whether this process has written the file, or compared it with its digest. */
  readonly isVerified: boolean;
}

export interface SnapshotInventory {
  readonly latest: StoredSnapshot | undefined;
  /** The highest number in the name of a snapshot, even a damaged one. The next snapshot must get a higher number. */
  readonly highestNumber: number;
  /** The snapshot that was partly received, if any. Its transfer can continue. */
  readonly incoming: SnapshotMeta | undefined;
  /** Files of finished snapshots that are damaged. */
  readonly damagedPaths: readonly string[];
  /** Files that are not needed: left by a crash, or replaced by a newer snapshot. */
  readonly leftoverPaths: readonly string[];
}

const SNAPSHOT_META = /^snapshot-(?<number>\d{1,15})\.meta$/;

export const INCOMING_FILE = "incoming.sqlite";
export const INCOMING_META_FILE = "incoming.meta";

export async function takeSnapshotInventory(folder: string): Promise<SnapshotInventory> {
  const names = await readdir(folder);
  const numbers = names
    .map((name) => Number(SNAPSHOT_META.exec(name)?.groups?.["number"] ?? 0))
    .filter((number) => number > 0)
    .sort((left, right) => right - left);
  const damagedPaths: string[] = [];
  let latest: StoredSnapshot | undefined;
  for (const number of numbers) {
    const path = snapshotPath(folder, number);
    latest = await readSnapshot(path);
    if (latest !== undefined) break;
    damagedPaths.push(path);
  }
  const incoming = await readSnapshotMeta(join(folder, INCOMING_META_FILE));
  const used = new Set<string>();
  if (latest !== undefined) used.add(latest.path).add(snapshotMetaPath(latest.path));
  if (incoming !== undefined) used.add(join(folder, INCOMING_FILE)).add(join(folder, INCOMING_META_FILE));
  const leftoverPaths = names.map((name) => join(folder, name)).filter((path) => !used.has(path));
  return { latest, highestNumber: numbers[0] ?? 0, incoming, damagedPaths, leftoverPaths };
}

export function snapshotPath(folder: string, number: number): string {
  return join(folder, `snapshot-${number}.sqlite`);
}

export function snapshotMetaPath(path: string): string {
  return path.replace(/\.sqlite$/, ".meta");
}

async function readSnapshot(path: string): Promise<StoredSnapshot | undefined> {
  const meta = await readSnapshotMeta(snapshotMetaPath(path));
  if (meta === undefined || (await fileLength(path)) !== meta.byteLength) return undefined;
  return { meta, path, isVerified: false };
}
