import { latestOf, listLives, heartbeatFileName, type Series } from "@aspenjs/data-directory/internal";
import type { BackupParts } from "../../../foundation/backup-parts.ts";
import type { Needs } from "../../../foundation/feature.ts";
import { asAspenError } from "../../../tasks/background-faults.ts";

/**
 * Removes the life files that their writers could not remove, such as those whose lock in the bucket has ended since.
 * If the bucket rejects a removal, the later files of that process are skipped, because they are locked too.
 * @param foreign the series of other secrets, which stay as they are
 * @throws AspenError if the destination cannot be listed
 */
export async function pruneLifeFiles(
  { backups: { destination }, logger }: Needs<"logger"> & { readonly backups: BackupParts },
  foreign: readonly Series[],
  signal: AbortSignal,
): Promise<void> {
  const lives = await listLives(destination, {}, signal);
  const running = lives.map(latestOf).filter(({ state }) => state !== "stopped");
  for (const life of lives) {
    const { seriesId, nodeId, state } = latestOf(life);
    if (foreign.some(({ id }) => id === seriesId)) continue;
    const names = life.map(({ name }) => name);
    // The `.marker` file is removed first, because it would count again without the life files. A later process may
    // have taken it over.
    const isTakenOver = running.some((other) => other.seriesId === seriesId && other.nodeId === nodeId);
    const legacyFile = isTakenOver ? [] : [heartbeatFileName(seriesId, nodeId)];
    const removed = state === "stopped" ? [...legacyFile, ...names] : names.slice(0, -1);
    try {
      for (const name of removed) await destination.remove(name, signal);
    } catch (error) {
      signal.throwIfAborted();
      logger.log("debug", "old signs of life cannot be removed yet", { reason: asAspenError(error).message });
    }
  }
}
