/**
 * Notes in the data directory that the cluster has reached the write level of batches. Release 0.4.0 then refuses the
 * directory. Without the note it would start, stop at the first batch, and report damage where there is none.
 */
import { AspenError } from "@aspenjs/api";
import { WRITE_LEVELS } from "@aspenjs/api/internal";
import type { WriteLevelKeeper } from "../../core/replication/write-level-keeper.ts";
import type { Feature, Needs } from "../../foundation/feature.ts";

export function recordingBatches(
  { identityStore, logger }: Needs<"identityStore" | "logger">,
  writeLevel: Pick<WriteLevelKeeper, "has">,
): Pick<Feature, "start" | "onApplied" | "stop"> {
  let recording: Promise<void> | undefined;
  const recordIfDue = (): void => {
    if (recording !== undefined || identityStore.recordBatches === undefined || !hasBatches(writeLevel)) return;
    recording = identityStore.recordBatches().catch((error: unknown) => {
      logger.log("warn", "the new version of the data directory cannot be recorded; the next start tries again", {
        error,
      });
    });
  };
  // Waits for a running write, and prevents a later one, because nothing may be written once the node has given up its
  // directory.
  const stop = (): Promise<void> => (recording ??= Promise.resolve());
  return { start: recordIfDue, onApplied: recordIfDue, stop };
}

function hasBatches(writeLevel: Pick<WriteLevelKeeper, "has">): boolean {
  try {
    return writeLevel.has(WRITE_LEVELS.batches);
  } catch (error) {
    // An unreadable state is reported elsewhere. The level is checked again after the next applied entry.
    if (error instanceof AspenError) return false;
    throw error;
  }
}
