/**
 * How a series that release 0.7.0 has written at a destination differs from a current series:
 *
 * - Its record lists no series ids in `replaces`. That release keeps the ids that it finds there, and ignores them.
 * - It does not say that its secret is configured, so an instance without a secret may restore it.
 * - Its nodes have left `.marker` files instead of life files (see `marker-files.ts`).
 * - Its backups have no change cursor of their own, so no files of changes continue them. They keep the cursor of the
 *   series from which the cluster was restored, if there is one.
 */
import { backupOfName, isSeriesId } from "../backups/destination-files.ts";
import type { SeriesSecrets } from "../backups/series-secrets.ts";

/**
 * Whether release 0.7.0 has restored or recovered this series from the series `originId`. That release names a backup
 * of its origin in `replaces` only after a restore or a recovery.
 */
export function isRestoreWithoutIds({ record }: SeriesSecrets, originId: string): boolean {
  const isOfOrigin = (name: string | undefined): boolean => backupOfName(name)?.seriesId === originId;
  return (
    record !== undefined &&
    isOfOrigin(record.origin) &&
    record.replaces.some(isOfOrigin) &&
    !record.replaces.some(isSeriesId)
  );
}
