/**
 * Makes a connection of better-sqlite3 sync as Node.js does. On macOS, `fsync` leaves the data in the cache of the drive,
 * which may store it in any order, so a power cut during a checkpoint could damage the database. Other systems ignore
 * these settings. Each connection that can write needs them, because the last one runs a checkpoint when it closes.
 */
export function withFullSync<Database extends { pragma(source: string): unknown }>(database: Database): Database {
  database.pragma("fullfsync = ON");
  database.pragma("checkpoint_fullfsync = ON");
  return database;
}
