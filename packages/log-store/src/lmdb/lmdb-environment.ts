/**
 * How the LMDB file is opened. Durability depends on these options:
 *
 *   - `overlappingSync: false` is classic LMDB: data pages are written and synced *before* the meta page that refers
 *     to them is written, and that write goes through a file descriptor opened with O_DSYNC. A commit that returns is
 *     durable; one whose sync failed is not visible, after a restart either. The library's default makes a transaction
 *     visible first and syncs it later: after a failed sync its rows are there, although the promise was rejected.
 *     On macOS, O_DSYNC is not enough: see `flushMetaPage`.
 *   - one unnamed database: a named one costs one more page per commit for its root.
 *   - a map that is large from the start: growing it in small steps would remap again and again.
 */
import { promisify } from "node:util";
import { open, type RootDatabase } from "lmdb";

export type RowDatabase = RootDatabase<Uint8Array, number>;

/** LMDB names its lock file by appending this to the name of the database file. */
export const LOCK_SUFFIX = "-lock";

/** The key of the log's header. All other keys are log indexes, which begin at 1. */
export const HEADER_KEY = 0;

/**
 * The address space that is reserved for the file at first. It takes neither memory nor disk, and LMDB extends it as
 * needed.
 */
export const MAP_BYTES_DEFAULT = 16 * 1_024 ** 3;

const KEY_BYTES = 8;

/** Encodes a key as eight bytes, big-endian, so that LMDB's order of bytes is the order of log indexes. */
const INDEX_KEYS = {
  writeKey(index: number, target: Buffer, start: number): number {
    target.writeUInt32BE(Math.floor(index / 0x1_0000_0000), start);
    target.writeUInt32BE(index % 0x1_0000_0000, start + 4);
    return start + KEY_BYTES;
  },
  readKey(source: Buffer, start: number): number {
    return source.readUInt32BE(start) * 0x1_0000_0000 + source.readUInt32BE(start + 4);
  },
};

/** @throws Error with LMDB's or the system's code */
export function openRowDatabase(file: string, mapBytes: number): RowDatabase {
  const options = {
    path: file,
    encoding: "binary",
    keyEncoder: INDEX_KEYS,
    overlappingSync: false,
    mapSize: mapBytes,
    maxDbs: 1,
    noReadAhead: true,
    // The store groups batches itself; another delay here would only add latency.
    eventTurnBatching: false,
    permissionsMode: 0o600,
  } as const;
  return open<Uint8Array, number>(options);
}

/**
 * Makes the last commit durable. On macOS, O_DSYNC leaves the meta page in the cache of the drive, and a power cut would
 * undo the commit. LMDB's own sync empties that cache with `F_FULLFSYNC`. Other systems need nothing more.
 * @throws Error with the system's message
 */
export async function flushMetaPage(database: RowDatabase): Promise<void> {
  if (process.platform !== "darwin") return;
  // The declarations of the library lack this method.
  const syncing = database as RowDatabase & { sync(onDone: (error?: Error) => void): void };
  await promisify(syncing.sync.bind(syncing))();
}
