/**
 * LMDB uses the space of removed entries again, but its file never shrinks. A copy of the live entries in a new file gives
 * the space back.
 *
 * The copy gets the name of the log when it is complete, verified and durable. Until then the log is the old file, so a crash
 * at any instant leaves one of two files with the same entries.
 */
import { join } from "node:path";
import type { StorageFault, StorageOutcome } from "@aspenjs/ports";
import { SILENT_LOGGER } from "@aspenjs/runtime";
import { renameOver, syncDirectory, syncFile } from "@aspenjs/runtime/internal/fs";
import { limits } from "../limits.ts";
import type { ChainHasher } from "../rows/chain-hasher.ts";
import { decodeHeader, type LogHeader } from "../rows/log-header.ts";
import type { RowDisk, RowRead } from "../rows/row-disk.ts";
import type { StoredRow } from "../rows/stored-row.ts";
import { openRowDisk } from "../store/open-log-store.ts";
import { corruptFault } from "../store/storage-faults.ts";
import { removeStaged, requireRoom, stagedPath } from "./database-creation.ts";
import { DATABASE_FILE } from "./database-file.ts";
import { LmdbDisk } from "./lmdb-disk.ts";
import { LOCK_SUFFIX, openRowDatabase } from "./lmdb-environment.ts";
import { lmdbFault } from "./lmdb-fault.ts";

export interface RewritingOptions {
  readonly directory: string;
  readonly mapBytes: number;
  readonly hasher: ChainHasher;
  readonly onProgress?: (entriesDone: number, entriesTotal: number) => void;
}

/**
 * Replaces the file of `source`, which this process has claimed and to which nothing may be written any more. Afterwards, also
 * after a fault, the caller closes `source` and calls `settleName`, before it opens the log again.
 */
export async function rewriteDatabase(
  source: Pick<RowDisk, "readHeader" | "readRow">,
  options: RewritingOptions,
): Promise<StorageFault | undefined> {
  const { directory } = options;
  const staged = stagedPath(directory);
  try {
    await removeStaged(staged);
    await requireRoom(staged);
    const fault = await writeCopy(source, staged, options);
    if (fault !== undefined) return fault;
    await syncFile(staged);
    const file = join(directory, DATABASE_FILE);
    await renameOver(staged, file);
    // Replace the lock file too, because the old one describes transactions of the old file. A process that has opened
    // the old files meanwhile notices that their inodes have changed.
    await renameOver(staged + LOCK_SUFFIX, file + LOCK_SUFFIX);
    return undefined;
  } catch (error) {
    return lmdbFault("cannot rewrite the log", error);
  } finally {
    await removeStaged(staged);
  }
}

/**
 * Syncs the directory after a rewrite. Otherwise a power cut could bring the old file back after the new one was
 * written to.
 */
export async function settleName(directory: string): Promise<StorageFault | undefined> {
  try {
    await syncDirectory(directory);
    return undefined;
  } catch (error) {
    return lmdbFault(`cannot sync ${directory}`, error);
  }
}

async function writeCopy(
  source: Pick<RowDisk, "readHeader" | "readRow">,
  file: string,
  options: RewritingOptions,
): Promise<StorageFault | undefined> {
  const { hasher, mapBytes } = options;
  const read = source.readHeader();
  if (read.kind !== "row") return rowFault(read, "the header");
  const header = decodeHeader(hasher, read.bytes);
  const database = openRowDatabase(file, mapBytes);
  const disk = new LmdbDisk({ database, file, hasher, logger: SILENT_LOGGER, onClosed: () => {} });
  const copied = await copyRows(source, disk, header, options);
  // Opening the copy verifies each of its entries and their hash chain.
  const outcome = copied.kind === "fault" ? copied : await openRowDisk(hasher, disk, { storeId: header.storeId });
  await (outcome.kind === "fault" ? disk : outcome.store).close();
  return outcome.kind === "fault" ? outcome.fault : undefined;
}

async function copyRows(
  source: Pick<RowDisk, "readRow">,
  target: RowDisk,
  header: LogHeader,
  { onProgress = () => {} }: RewritingOptions,
): Promise<StorageOutcome> {
  const { purged, last } = header.state;
  let next = purged.index + 1;
  do {
    const rows: StoredRow[] = [];
    let rowBytes = 0;
    while (next <= last.index && rows.length < limits.copiedRowsMax && rowBytes < limits.copiedBytesMax) {
      const read = source.readRow(next);
      if (read.kind !== "row") return { kind: "fault", fault: rowFault(read, `entry ${next}`) };
      rows.push({ index: next, bytes: read.bytes });
      rowBytes += read.bytes.byteLength;
      next += 1;
    }
    const outcome = await target.commit([{ header, rows, dead: undefined, keptThrough: 0, rowBytes }]);
    if (outcome.kind === "fault") return outcome;
    onProgress(next - 1 - purged.index, last.index - purged.index);
  } while (next <= last.index);
  return { kind: "done" };
}

function rowFault(read: Exclude<RowRead, { readonly kind: "row" }>, what: string): StorageFault {
  return read.kind === "fault" ? read.fault : corruptFault(`${what}: the row is missing`);
}
