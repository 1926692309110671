import { changesPrefix, listFilesBefore, type Series, type StoredBackup } from "@aspenjs/data-directory/internal";
import type { BackupDestination } from "@aspenjs/ports";

interface Pruned {
  readonly own: Series;
  /** The series of this service, as they were listed before the removal. */
  readonly others: readonly Series[];
  /** The full backups that were removed. */
  readonly removed: readonly StoredBackup[];
}

const REMOVALS_AT_ONCE = 8;

/**
 * Removes the files of changes that come before the oldest full backup of their series (KAC3). It goes through the
 * cluster's own series, those that have just lost a backup, and ended ones that have none left.
 * @throws AspenError as the destination
 */
export async function pruneChanges(
  destination: BackupDestination,
  { own, others, removed }: Pruned,
  signal: AbortSignal,
): Promise<void> {
  for (const { id: seriesId, backups, heartbeats } of [own, ...others.filter(({ id }) => id !== own.id)]) {
    const kept = backups.filter(({ name }) => !removed.some((backup) => backup.name === name));
    const isOwn = seriesId === own.id;
    // The changes of a running cluster may be waiting for its first backup.
    const isNeeded = kept.length === 0 ? isOwn || heartbeats.length > 0 : !isOwn && kept.length === backups.length;
    if (isNeeded) continue;
    const names = await listFilesBefore(destination, { seriesId, number: kept.at(-1)?.number ?? Infinity }, signal);
    for (let at = 0; at < names.length; at += REMOVALS_AT_ONCE) {
      await Promise.all(names.slice(at, at + REMOVALS_AT_ONCE).map((name) => destination.remove(name, signal)));
    }
    // New files have a higher number, so this hits none that is being written.
    for (const { number } of removed.filter((backup) => backup.seriesId === seriesId)) {
      await destination.removeUnfinished(changesPrefix(seriesId, number), signal);
    }
  }
}
