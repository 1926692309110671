import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { diskSpace, fileLength, ifPresent, isShortage } from "@aspenjs/runtime/internal/fs";
import { dataPaths } from "@aspenjs/data-directory";
import type { DiskUsage } from "../core/space/space-budget.ts";

/**
 * Measures the disk space of a data directory. If its subdirectories are on different disks, the one with the least
 * free space counts.
 */
export async function measureDataDirectory(directory: string): Promise<DiskUsage> {
  const { log, state, blobs, documents } = dataPaths(directory);
  // The calls are made together, so that their responses wake this thread once or twice, and not once each.
  const [snapshots, walBytes = 0, whole, ...parts] = await Promise.all([
    fileSizes(join(state, "snapshots")),
    fileLength(join(state, "state.sqlite-wal")),
    diskSpace(directory),
    ...[log, state, blobs, documents].map((part) => ifPresent(diskSpace(part))),
  ]);
  let fullest = whole;
  for (const part of parts) if (part && part.availableBytes < fullest.availableBytes) fullest = part;
  if (fullest.totalBytes === 0) throw new Error(`the file system of ${directory} does not report its size`);
  return {
    ...fullest,
    walBytes,
    snapshotBytes: totalOf(snapshots, () => true),
    incomingBytes: totalOf(snapshots, (name) => name.startsWith("incoming")),
    // Documents are not measured here, because the index of documents knows their sizes.
    documentBytes: 0,
  };
}

type FileSizes = readonly { readonly name: string; readonly size: number }[];

async function fileSizes(directory: string): Promise<FileSizes> {
  const names =
    (await ifPresent(readdir(directory)).catch((error: unknown) => {
      // Without a free file descriptor, skip the listing and let the rest of the measurement, which needs none, go on.
      // Otherwise the node could not keep its reserve of disk space.
      if (isShortage(error)) return undefined;
      throw error;
    })) ?? [];
  return Promise.all(names.map(async (name) => ({ name, size: (await fileLength(join(directory, name))) ?? 0 })));
}

function totalOf(files: FileSizes, isCounted: (name: string) => boolean): number {
  return files.reduce((sum, { name, size }) => sum + (isCounted(name) ? size : 0), 0);
}
