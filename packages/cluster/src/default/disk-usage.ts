import { readdir, stat, statfs } from "node:fs/promises";
import { join } from "node:path";
import { isMissingFile } from "@aspenjs/api/fs";
import { dataPaths } from "@aspenjs/data-directory";
import type { DiskUsage } from "../space/space-budget.ts";

/** Parts of the directory may be on disks of their own: the fullest counts. */
export async function measureDataDirectory(directory: string): Promise<DiskUsage> {
  const { log, state, blobs, documents } = dataPaths(directory);
  const [snapshots, documentFiles] = await Promise.all([fileSizes(join(state, "snapshots")), fileSizes(documents)]);
  const wal = await stat(join(state, "state.sqlite-wal")).catch(ignoreMissing);
  const parts = await Promise.all([log, state, blobs, documents].map((part) => statfs(part).catch(ignoreMissing)));
  let fullest = await statfs(directory);
  for (const part of parts) if (part && part.bavail * part.bsize < fullest.bavail * fullest.bsize) fullest = part;
  if (fullest.blocks === 0) throw new Error(`the file system of ${directory} does not report its size`);
  return {
    totalBytes: fullest.blocks * fullest.bsize,
    availableBytes: fullest.bavail * fullest.bsize,
    walBytes: wal?.size ?? 0,
    snapshotBytes: totalOf(snapshots, () => true),
    incomingBytes: totalOf(snapshots, (name) => name.startsWith("incoming")),
    documentBytes: totalOf(documentFiles, (name) => name.endsWith(".sqlite") || name.endsWith(".sqlite-wal")),
  };
}

type FileSizes = readonly { readonly name: string; readonly size: number }[];

async function fileSizes(directory: string): Promise<FileSizes> {
  const names = (await readdir(directory).catch(ignoreMissing)) ?? [];
  const sizeOf = async (name: string) => (await stat(join(directory, name)).catch(ignoreMissing))?.size ?? 0;
  return Promise.all(names.map(async (name) => ({ name, size: await sizeOf(name) })));
}

function totalOf(files: FileSizes, isCounted: (name: string) => boolean): number {
  return files.reduce((sum, { name, size }) => sum + (isCounted(name) ? size : 0), 0);
}

function ignoreMissing(error: unknown): undefined {
  if (isMissingFile(error)) return undefined;
  throw error;
}
