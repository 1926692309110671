import { withFullSync } from "@aspenjs/runtime/internal/fs";
import BetterSqlite3 from "better-sqlite3";

/** Copies the write-ahead log into the database, as far as readers allow. It syncs both, so it blocks its thread. */
export function checkpointDatabase(path: string): void {
  const database = withFullSync(new BetterSqlite3(path, { fileMustExist: true }));
  try {
    database.pragma("synchronous = NORMAL");
    database.pragma("wal_checkpoint(PASSIVE)");
  } finally {
    database.close();
  }
}
