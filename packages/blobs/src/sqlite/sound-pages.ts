import { systemErrorCode } from "@aspenjs/runtime/internal/fs";
import BetterSqlite3 from "better-sqlite3";

/**
 * Runs SQLite's integrity check, which finds damage that otherwise only a write would run into. Pass a copy of a
 * catalog that can be opened.
 */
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
