import {
  asOwnerOfDataDirectory,
  compactDataDirectory,
  type CompactedPart,
  type CompactionProgress,
} from "@aspenjs/cluster/default";
import type { Logger } from "@aspenjs/api";
import { assertWritable } from "./data-access.ts";
import { interruptionSignal } from "./interruption.ts";
import type { NodeOptions } from "./node-options.ts";

const MEGABYTE = 1_000_000;

/**
 * Gives free disk space of a stopped node back.
 * @param write prints a line of the result
 * @throws AspenError if the directory cannot be used
 */
export async function compact(
  { dataDirectory, config }: Pick<NodeOptions, "dataDirectory" | "config">,
  isUpgrading: boolean,
  logger: Logger,
  write: (line: string) => void,
): Promise<void> {
  await assertWritable(dataDirectory);
  const { state, log } = await asOwnerOfDataDirectory(dataDirectory, () =>
    compactDataDirectory({
      signal: interruptionSignal("no data was lost, and the node can be started"),
      directory: dataDirectory,
      config,
      isUpgrading,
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

function resultLine(name: string, { bytesBefore, bytesAfter }: CompactedPart): string {
  return `${name}: ${inMegabytes(bytesBefore)} before, ${inMegabytes(bytesAfter)} now`;
}

function inMegabytes(byteLength: number): string {
  return `${(byteLength / MEGABYTE).toFixed(1)} MB`;
}
