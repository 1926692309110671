/**
 * Notes in the data directory that the cluster has reached the write level of batches, or a higher one. A release that
 * lacks the level then rejects the directory. Without the note it would start, stop at the first entry that it cannot
 * decode, and report damage where there is none.
 */
import { WRITE_LEVEL_MAX, WRITE_LEVELS } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import type { WriteLevelKeeper } from "../../core/replication/write-level-keeper.ts";
import type { Feature, Needs } from "../../foundation/feature.ts";

export function recordingLevel(
  { identityStore, logger }: Needs<"identityStore" | "logger">,
  writeLevel: Pick<WriteLevelKeeper, "has">,
): Pick<Feature, "start" | "onApplied" | "stop"> {
  let recording = Promise.resolve();
  let nextLevel: number = WRITE_LEVELS.batches;
  const recordIfDue = (): void => {
    if (identityStore.recordBatches === undefined) return;
    for (; nextLevel <= WRITE_LEVEL_MAX && hasLevel(writeLevel, nextLevel); nextLevel += 1) {
      const level = nextLevel;
      recording = recording
        .then(() =>
          level === WRITE_LEVELS.batches ? identityStore.recordBatches?.() : identityStore.recordTtlSteps?.(),
        )
        .catch((error: unknown) => {
          logger.log("warn", "the new version of the data directory cannot be recorded; the next start tries again", {
            error,
          });
        });
    }
  };
  // Waits for a running write, and prevents a later one, because nothing may be written once the node has given up its
  // directory.
  const stop = (): Promise<void> => {
    nextLevel = Infinity;
    return recording;
  };
  return { start: recordIfDue, onApplied: recordIfDue, stop };
}

function hasLevel(writeLevel: Pick<WriteLevelKeeper, "has">, level: number): boolean {
  try {
    return writeLevel.has(level);
  } catch (error) {
    // An unreadable state is reported elsewhere. The level is checked again after the next applied entry.
    if (error instanceof AspenError) return false;
    throw error;
  }
}
