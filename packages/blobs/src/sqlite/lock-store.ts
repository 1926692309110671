import { AspenError } from "@aspenjs/runtime";
import { startSqlite } from "@aspenjs/runtime/internal/fs";
import { lockFile } from "@aspenjs/runtime/internal/locks";
import BetterSqlite3 from "better-sqlite3";

/** Locks the store against a second opener, in this process or another. Returns a function that releases the lock. */
export async function lockStore(path: string): Promise<() => void> {
  const release = await lockFile(path, () => startSqlite(() => new BetterSqlite3(path, { timeout: 0 })));
  if (release !== undefined) return release;
  throw new AspenError("conflict", "the blob store is open already, in this process or another", {
    details: { reason: "alreadyOpen" },
  });
}
