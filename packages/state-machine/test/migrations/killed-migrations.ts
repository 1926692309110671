import { cpSync, existsSync, readFileSync, statSync, truncateSync } from "node:fs";
import { join } from "node:path";
import type { KeyValueStateMachine } from "@aspenjs/kv";
import BetterSqlite3 from "better-sqlite3";
import { vi } from "vitest";
import { openMachine } from "../sqlite/sqlite-subject.ts";

/** The log supplies no entry, so whatever a migration loses stays lost. */
const EMPTY_LOG = { read: () => ({ kind: "purged", purged: { term: 1, index: 0 } }) as const };

export const fileIn = (folder: string): string => join(folder, "state.sqlite");
export const formatIn = (folder: string): number => readFileSync(fileIn(folder)).readInt32BE(60);

export function open(folder: string): Promise<KeyValueStateMachine> {
  return openMachine({ directory: folder, maintenance: "inline", log: EMPTY_LOG });
}

/**
 * Migrates the state, and returns the directories that a kill could have left: one from before each statement that
 * follows a change of the files, and one in which the last write to the WAL is torn.
 */
export async function killedMigrations(directory: string, root: string): Promise<string[]> {
  const instants: string[] = [];
  let last = { files: "", walBytes: 0 };
  const note = () => {
    const [wal, index] = [`${fileIn(directory)}-wal`, `${fileIn(directory)}-shm`];
    const walBytes = existsSync(wal) ? statSync(wal).size : 0;
    // The head of the WAL's index changes with each commit and each checkpoint.
    const head = existsSync(index) ? readFileSync(index).toString("hex", 0, 100) : "";
    const now = { files: `${walBytes} ${head}`, walBytes };
    if (now.files === last.files) return;
    for (const isTorn of now.walBytes > last.walBytes ? [false, true] : [false]) {
      const copy = join(root, `killed-${instants.length}`);
      cpSync(directory, copy, { recursive: true });
      if (isTorn) truncateSync(`${fileIn(copy)}-wal`, Math.floor((last.walBytes + now.walBytes) / 2));
      instants.push(copy);
    }
    last = now;
  };
  for (const name of ["exec", "pragma", "prepare"] as const) {
    const original = BetterSqlite3.prototype[name] as (...given: unknown[]) => never;
    vi.spyOn(BetterSqlite3.prototype, name).mockImplementation(function (this: unknown, ...given: unknown[]) {
      note();
      return original.apply(this, given);
    });
  }
  const machine = await open(directory);
  vi.restoreAllMocks();
  await machine.close();
  return instants;
}
