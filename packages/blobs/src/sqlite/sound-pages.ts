import { systemErrorCode } from "@aspenjs/runtime/internal/fs";
import BetterSqlite3 from "better-sqlite3";

/** Finds damage that only a write would meet. Give it a copy of a catalog that can be opened. */
export function hasSoundPages(path: string): boolean {
  const database = new BetterSqlite3(path, { fileMustExist: true });
  try {
    return database.pragma("integrity_check(1)", { simple: true }) === "ok";
  } catch (error) {
    if (systemErrorCode(error).startsWith("SQLITE_CORRUPT")) return false;
    throw error;
  } finally {
    database.close();
  }
}
