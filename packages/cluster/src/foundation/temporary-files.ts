import { open, readdir, readFile, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import type { TemporaryFiles } from "./document-files.ts";

const READ_BYTES = 1_048_576;

/** @param files the calls to use. A node with a data directory passes ones that wait for a virus scanner. */
export function temporaryFilesOnDisk(files = { open, readFile, rm }): TemporaryFiles {
  return {
    sizeOf: async (path) => (await stat(path)).size,
    async *read(path) {
      // Most files are small, and a stream allocates its whole buffer for each read.
      if ((await stat(path)).size <= READ_BYTES) yield await files.readFile(path);
      else yield* (await files.open(path)).createReadStream({ highWaterMark: READ_BYTES });
    },
    async remove(directory) {
      // A recursive `rm` would begin with all files at once, and the syncs of the log would wait behind them.
      for (const name of await readdir(directory)) await files.rm(join(directory, name));
      await files.rm(directory, { recursive: true });
    },
  };
}
