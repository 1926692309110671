import { readdirSync } from "node:fs";
import { eventually } from "../src/bounded-wait.ts";

const BACKUP_MS_MAX = 90_000;

/** Waits until a backup in the directory has all writes so far. That takes two, because one may already have begun. */
export async function untilBackedUp(directory: string): Promise<void> {
  const backups = () => readdirSync(directory).filter((name) => name.endsWith(".backup"));
  const before = new Set(backups());
  await eventually(BACKUP_MS_MAX, "two new backups", () => backups().filter((name) => !before.has(name)).length >= 2);
}
