import { latestOf, listLives, removeLife, type Series } from "@aspenjs/data-directory/internal";
import type { BackupParts } from "../../../foundation/backup-parts.ts";
import type { Needs } from "../../../foundation/feature.ts";
import { asAspenError } from "../../../tasks/background-faults.ts";
import { LIFE_FILES_KEPT } from "./heartbeat-writer.ts";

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
  for (const life of lives) {
    const { seriesId, state } = latestOf(life);
    if (foreign.some(({ id }) => id === seriesId)) continue;
    try {
      if (state === "stopped") await removeLife(destination, life, signal);
      else for (const { name } of life.slice(0, -LIFE_FILES_KEPT)) await destination.remove(name, signal);
    } catch (error) {
      signal.throwIfAborted();
      logger.log("debug", "old signs of life cannot be removed yet", { reason: asAspenError(error).message });
    }
  }
}
