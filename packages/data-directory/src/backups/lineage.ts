/**
 * Decides which backup at a destination is the latest, and which ones a cluster may remove. No decision reads a clock.
 *
 * The backups of one cluster are a series, in which numbers give the order. Two links order the series themselves. A
 * restored cluster names its origin, which is the backup that it continues. A cluster that takes the place of others
 * also names the newest backup of each, and they count as replaced until they make a newer one. A series that has
 * backups and is not replaced is current. Usually exactly one is. What a restore has replaced stays replaced, as
 * `succession.ts` decides.
 *
 * Invariants
 * KBL1  If several current series could be meant, none of their backups is the latest.
 * KBL2  A cluster removes only backups of its own history, and neither its origin nor one in the history of a rival.
 *       It removes none of a series that belongs to another secret.
 * KBL3  A backup that a cluster completes after a restore has replaced it is not the latest.
 */
import { backupOfName, recordName, type BackupName, type HeartbeatState } from "./destination-files.ts";
import type { Life } from "./life-files.ts";
import {
  belongsTo,
  isForeign,
  secretNamesOf,
  sharesSecret,
  type OwnSecrets,
  type SeriesSecrets,
} from "./series-secrets.ts";
import { idsToSucceed, succeeds } from "./succession.ts";

export interface StoredBackup extends BackupName {
  readonly byteLength: number;
}

/**
 * The evidence that a node runs: the life files of its process. `text` changes at each renewal, so a node whose
 * `text` stays the same for a long time has stopped.
 */
export interface Heartbeat {
  readonly name: string;
  readonly nodeId: number;
  readonly text: string;
  readonly state: HeartbeatState;
  /** It is missing for a marker (see `migrations/marker-files.ts`). */
  readonly life?: Life;
}

/** A record or heartbeat file that is listed, but cannot be read. */
export interface UnreadableFile {
  readonly name: string;
  /** A sentence that names the file and the reason. */
  readonly problem: string;
}

export interface Series extends SeriesSecrets {
  /** The newest comes first. */
  readonly backups: readonly StoredBackup[];
  readonly heartbeats: readonly Heartbeat[];
  readonly unreadable: readonly UnreadableFile[];
}

/**
 * Returns the backups of a series and of its ancestors, with the newest first. For example, if series B was restored
 * from backup 3 of series A, the result is B's backups, and then backups 3, 2 and 1 of A.
 */
export function historyOf(all: readonly Series[], series: Series): readonly StoredBackup[] {
  const unvisited = new Map(all.flatMap((each) => (each.id === series.id ? [] : [[each.id, each] as const])));
  const history = [backupsBeforeRestore(all, series)];
  for (let child = series; ;) {
    const origin = backupOfName(child.record?.origin);
    const parent = origin && unvisited.get(origin.seriesId);
    if (origin === undefined || parent === undefined) return history.flat();
    unvisited.delete(parent.id);
    history.push(parent.backups.filter(({ number }) => number <= origin.number));
    child = parent;
  }
}

/**
 * Returns the backups of a series up to the backup that its successor has restored (KBL3). That also holds if the
 * successor has no backup of its own yet.
 */
function backupsBeforeRestore(all: readonly Series[], series: Series): readonly StoredBackup[] {
  const successors = all.filter((each) => succeeds(each, series));
  const latest = successors.filter((each) => !successors.some((other) => succeeds(other, each)));
  const origins = latest.flatMap(({ record }) => backupOfName(record?.origin) ?? []);
  const numbers = origins.flatMap(({ seriesId, number }) => (seriesId === series.id ? number : []));
  const earlier = series.backups.filter(({ number }) => number <= Math.max(...numbers));
  return earlier.length === 0 ? series.backups : earlier;
}

/**
 * Returns the series that have backups and are not replaced. A series without backups replaces none, because nothing
 * would be left to restore.
 * @param own counts even without backups
 */
export function currentSeries(all: readonly Series[], own?: Series): readonly Series[] {
  const withBackups = all.filter(({ backups }) => backups.length > 0);
  const replacedNumbers = new Map<string, number>();
  for (const name of new Set([...withBackups, own].flatMap((series) => series?.record?.replaces ?? []))) {
    const { seriesId = "", number = 0 } = backupOfName(name) ?? {};
    replacedNumbers.set(seriesId, Math.max(number, replacedNumbers.get(seriesId) ?? 0));
  }
  const isSucceeded = (old: Series): boolean => [...withBackups, own].some((each) => each && succeeds(each, old));
  const current = withBackups.filter(
    (series) => (series.backups[0]?.number ?? 0) > (replacedNumbers.get(series.id) ?? -1) && !isSucceeded(series),
  );
  // Records that were edited could replace each other in a circle. The destination must not look empty then.
  return current.length === 0 && own === undefined ? withBackups : current;
}

/**
 * Returns the current series that may belong to an instance. If one has the instance's own secret, those that belong to
 * every generated secret are left out. Only a single series has a latest backup (KBL1).
 */
export function restorableSeries(all: readonly Series[], secrets: OwnSecrets): readonly Series[] {
  const current = currentSeries(all).filter((series) => !isForeign(series, secrets));
  if (!current.some((series) => sharesSecret(series, secrets))) return current;
  return current.filter((series) => sharesSecret(series, secrets) || secretNamesOf(series).length === 0);
}

/** Returns the history of a series up to the first backup that belongs to another secret. */
export function restorableBackups(
  all: readonly Series[],
  series: Series,
  secrets: OwnSecrets,
): readonly StoredBackup[] {
  const ownIds = new Set(all.flatMap((each) => (belongsTo(each, secrets) ? each.id : [])));
  const history = historyOf(all, series);
  const end = history.findIndex(({ seriesId }) => !ownIds.has(seriesId));
  return end === -1 ? history : history.slice(0, end);
}

/** Returns the heartbeats of all nodes that may serve the data of this series, and not those of other services. */
export function heartbeatsAround(all: readonly Series[], series: Series | undefined): readonly Heartbeat[] {
  const names = series === undefined ? [] : secretNamesOf(series);
  const isRelated = (other: Series): boolean =>
    names.length === 0 ||
    other.record === undefined ||
    secretNamesOf(other).some((name) => names.includes(name)) ||
    historyOf(all, other).some(({ seriesId }) => seriesId === series?.id);
  // A replaced node without a leader cannot learn that it is replaced, and its data is older than its successor's data.
  const mayServe = (other: Series): readonly Heartbeat[] =>
    all.some((each) => succeeds(each, other))
      ? other.heartbeats.filter(({ state }) => state !== "leaderless")
      : other.heartbeats;
  return all.flatMap((other) => (other.heartbeats.length > 0 && isRelated(other) ? mayServe(other) : []));
}

/** Returns the heartbeat files that cannot be read. Their nodes may still run. */
export function unreadableHeartbeatFiles(all: readonly Series[]): readonly UnreadableFile[] {
  return all.flatMap(({ id, unreadable }) => unreadable.filter(({ name }) => name !== recordName(id)));
}

/**
 * Returns the field `replaces` for a cluster that takes the place of all series except those of other services.
 * @param origin the backup that it continues, or `undefined` if it starts empty
 * @param sourceId the series to which its data belonged before, which may have no backups
 */
export function replacedBy(
  all: readonly Series[],
  secrets: OwnSecrets,
  origin: string | undefined,
  sourceId?: string,
): readonly string[] {
  const parentId = backupOfName(origin)?.seriesId;
  const sourceIds = [sourceId, parentId].filter((id) => id !== undefined);
  const ids = idsToSucceed(all, secrets, sourceIds);
  const isOfService = (series: Series): boolean => {
    if (ids.includes(series.id)) return true;
    if (series.id === parentId) return !isForeign(series, secrets);
    return sharesSecret(series, secrets) || (secretNamesOf(series).length === 0 && series.unreadable.length === 0);
  };
  const others = currentSeries(all).filter((series) => !isOfService(series));
  return [...all.flatMap((series) => (others.includes(series) ? [] : (series.backups[0]?.name ?? []))), ...ids];
}

/** Returns the rivals of a series: the other series that are current, or whose nodes may still run. */
export function rivalsOf(all: readonly Series[], own: Series): readonly Series[] {
  const current = currentSeries(all, own);
  const mayRun = (series: Series): boolean =>
    series.heartbeats.length > 0 || unreadableHeartbeatFiles([series]).length > 0;
  return all.filter((series) => series.id !== own.id && (mayRun(series) || current.includes(series)));
}

/** Returns the backups that a cluster removes so that `keep` remain (KBL2), with the oldest first. */
export function surplusBackups(
  all: readonly Series[],
  own: Series,
  secrets: OwnSecrets,
  keep: number,
): readonly StoredBackup[] {
  const needed = new Set(rivalsOf(all, own).flatMap((rival) => historyOf(all, rival).map(({ name }) => name)));
  const old = restorableBackups(all, own, secrets).slice(keep);
  return old.filter(({ name }) => name !== own.record?.origin && !needed.has(name)).reverse();
}
