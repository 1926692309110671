import {
  asOwnerOfDataDirectory,
  compactDataDirectory,
  type CompactedPart,
  type CompactionProgress,
} from "@aspenjs/data-directory/fs";
import { interruptionSignal } from "./interruption.ts";
import type { OfflineCommand } from "./offline-command.ts";

const MEGABYTE = 1_000_000;

/**
 * Returns the free space in a stopped node's files to the file system.
 * @throws AspenError if the directory cannot be used
 */
export async function compact({ options, logger, write }: OfflineCommand): Promise<void> {
  const { dataDirectory, config, logStore } = options;
  const { state, log } = await asOwnerOfDataDirectory(dataDirectory, () =>
    compactDataDirectory({
      signal: interruptionSignal("no data was lost, and the node can be started"),
      directory: dataDirectory,
      config,
      logStore,
      logger,
      onProgress: (progress) => logger.log("info", "compacting", describe(progress)),
    }),
  );
  write(resultLine("state", state));
  write(resultLine("log", log));
}

function describe(progress: CompactionProgress): Readonly<Record<string, unknown>> {
  if (progress.step === "state") return { part: "state" };
  return { part: "log", entries: `${progress.entriesDone} of ${progress.entriesTotal}` };
}

function resultLine(name: string, { bytesBefore, bytesAfter, isForeign }: CompactedPart): string {
  if (isForeign === true) return `${name}: not compacted, because it is in a backend of your own`;
  return `${name}: ${inMegabytes(bytesBefore)} before, ${inMegabytes(bytesAfter)} now`;
}

function inMegabytes(byteLength: number): string {
  return `${(byteLength / MEGABYTE).toFixed(1)} MB`;
}
