/**
 * Decides which clusters a restore or a recovery has replaced. The new series is their _successor_: the field
 * `replaces` of its record lists the id of each replaced series. A cluster that starts empty lists only names of
 * backups in that field.
 *
 * Invariant
 * KBS2  A cluster is replaced only by a restore or a recovery of its own data. An empty start, a copied volume and a
 *       cluster with another secret replace none.
 */
import { isRestoreWithoutIds } from "../migrations/first-series-format.ts";
import { backupOfName, isSeriesId, type SeriesRecord } from "./destination-files.ts";
import { isForeign, secretNamesOf, type OwnSecrets, type SeriesSecrets } from "./series-secrets.ts";

/** A record lists at most this many series whose files are gone. Without a limit it would grow with each restore. */
const REMOVED_SERIES_MAX = 200;

/** Returns the ids of the series whose clusters this one has replaced, with the latest first. */
export function predecessorIdsOf({
  record,
}: {
  readonly record: Pick<SeriesRecord, "replaces"> | undefined;
}): readonly string[] {
  return record?.replaces.filter(isSeriesId) ?? [];
}

/** Whether `series` has replaced the cluster of `old`, according to the record of `series`. */
export function succeeds(series: SeriesSecrets, old: SeriesSecrets): boolean {
  if (series.id === old.id || series.record?.replaces.includes(old.id) !== true) return false;
  // An instance without a secret may restore a series that has a configured secret but no secret file that says so
  // (see `migrations/first-series-format.ts`). Such a restore does not replace the cluster.
  const names = secretNamesOf(old);
  return !isConfigured(old) || isConfigured(series) || secretNamesOf(series).some((name) => names.includes(name));
}

/**
 * Returns the series ids that a restored or recovered cluster lists in `replaces`. They name all series with its secret
 * and the same ancestry, and all series that those have replaced in turn.
 * @param sourceIds the series whose data the cluster has
 */
export function idsToSucceed(
  all: readonly SeriesSecrets[],
  secrets: OwnSecrets,
  sourceIds: readonly string[],
): readonly string[] {
  const unvisited = new Set(all.filter((series) => !isForeign(series, secrets)));
  const linked = new Set(sourceIds);
  const kin: SeriesSecrets[] = [];
  // The loop also visits the ids that it adds to the set.
  for (const id of linked) {
    for (const series of unvisited) {
      if (series.id !== id && originIdOf(series) !== id && series.record?.replaces.includes(id) !== true) continue;
      unvisited.delete(series);
      kin.push(series);
      for (const next of [series.id, ...predecessorIdsOf(series)]) linked.add(next);
      const originId = originIdOf(series);
      for (const other of unvisited) if (other.id === originId) linked.add(other.id);
    }
  }
  const inherited = [...new Set(kin.flatMap(predecessorIdsOf))];
  const isStored = (id: string): boolean => all.some((series) => series.id === id);
  const removed = inherited.filter((id) => !isStored(id)).slice(0, REMOVED_SERIES_MAX);
  return [...new Set([...kin.map(({ id }) => id), ...inherited.filter(isStored), ...removed])];
}

/**
 * Returns the series that have replaced a running cluster (KBS2).
 * @param own its series, with the record and the secret files that it has or is about to write
 */
export function successorsOf(
  all: readonly SeriesSecrets[],
  own: SeriesSecrets,
  secrets: OwnSecrets,
): readonly SeriesSecrets[] {
  const ownIds = predecessorIdsOf(own);
  const isRecorded = all.some(({ id, record }) => id === own.id && record !== undefined);
  // A restored cluster may have ended before it wrote its record. The next restore of that data could not list it.
  const isLaterRestore = (series: SeriesSecrets): boolean =>
    !isRecorded && !isForeign(series, secrets) && predecessorIdsOf(series).some((id) => ownIds.includes(id));
  return all.filter(
    (series) =>
      series.id !== own.id &&
      !ownIds.includes(series.id) &&
      (succeeds(series, own) ||
        (isRestoreWithoutIds(series, own.id) && !isForeign(series, secrets)) ||
        isLaterRestore(series)),
  );
}

function originIdOf({ record }: SeriesSecrets): string | undefined {
  return backupOfName(record?.origin)?.seriesId;
}

function isConfigured({ secrets }: SeriesSecrets): boolean {
  return secrets.some(({ status }) => status === "configured");
}
