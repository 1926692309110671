/** Finds the backups that an operator means by `DESTINATION` or `DESTINATION/NAME`. It only reads. */
import { stat } from "node:fs/promises";
import { basename, dirname, resolve } from "node:path";
import type { BackupDestination } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { ifPresent } from "@aspenjs/runtime/internal/fs";
import { createSystemClock } from "@aspenjs/runtime/system";
import { changesOfName } from "../../backups/changes/change-names.ts";
import { backupOfName } from "../../backups/destination-files.ts";
import { currentSeries, historyOf, restorableSeries, type Series, type StoredBackup } from "../../backups/lineage.ts";
import { listSeries } from "../../backups/read-destination.ts";
import { sharesSecret } from "../../backups/series-secrets.ts";
import { destinationAddressOf } from "../destinations/destination-address.ts";
import { DirectoryDestination } from "../destinations/directory-destination.ts";
import { openBackupDestination } from "../destinations/open-destination.ts";

export interface BackupPlace {
  readonly to: string;
  /** The full backup or the last file of changes that the operator has chosen. Without it, the latest state is meant. */
  readonly name: string | undefined;
}

export interface BackupCatalog {
  readonly destination: BackupDestination;
  readonly all: readonly Series[];
}

/** A command runs no node that needs the threads, and two days of changes are tens of thousands of files. */
const STATS_AT_ONCE = 64;

/**
 * Returns the destination that an argument names, or `undefined` if it names an ordinary file or nothing.
 * @throws AspenError `invalid_request` for a malformed URL
 */
export async function backupPlaceOf(argument: string, workingDirectory = "."): Promise<BackupPlace | undefined> {
  const path = resolve(workingDirectory, argument);
  const last = basename(argument);
  const name = (backupOfName(last) ?? changesOfName(last)) === undefined ? undefined : last;
  // The caller reports why a path cannot be used when it opens that path.
  const found = await stat(path).catch(() => undefined);
  if (found === undefined && destinationAddressOf(argument).kind !== "directory") {
    return { to: name === undefined ? argument : dirname(argument), name };
  }
  if (found?.isDirectory() === true) return { to: path, name: undefined };
  return name === undefined ? undefined : { to: dirname(path), name };
}

/** Whether the name of a place includes the changes after a backup. That of a full backup means only that backup. */
export function meansChanges(name: string | undefined): boolean {
  return backupOfName(name) === undefined;
}

/**
 * Lists a destination, and keeps it open during the work.
 * @throws AspenError `not_found` for a missing directory, which a node would count as empty
 */
export async function withBackupCatalog<Result>(
  to: string,
  signal: AbortSignal,
  work: (catalog: BackupCatalog) => Promise<Result>,
): Promise<Result> {
  const isDirectory = destinationAddressOf(to).kind === "directory";
  if (isDirectory && (await ifPresent(stat(to)))?.isDirectory() !== true) {
    throw new AspenError("not_found", `there is no directory ${to}; check the path, and that its volume is mounted`);
  }
  const destination = isDirectory
    ? new DirectoryDestination(resolve(to), createSystemClock(), STATS_AT_ONCE)
    : await openBackupDestination(to);
  try {
    return await work({ destination, all: await listSeries(destination, signal) });
  } finally {
    await destination.close();
  }
}

/**
 * Returns the backup of this name. For a file of changes, it returns the backups of its series that come before it, and
 * without a name all those of the latest history. The newest comes first.
 * @param secretName chooses among several clusters, if one of them has this secret
 * @throws AspenError `not_found`; `conflict` if the backups of several clusters could be the latest (KBL1)
 */
export function chooseBackups(
  { destination: { location }, all }: BackupCatalog,
  name: string | undefined,
  secretName?: string,
): readonly [StoredBackup, ...StoredBackup[]] {
  const changes = changesOfName(name ?? "");
  if (changes !== undefined) {
    const { backups = [] } = all.find(({ id }) => id === changes.seriesId) ?? {};
    const [newest, ...older] = backups.filter(({ number }) => number <= changes.backupNumber);
    if (newest !== undefined) return [newest, ...older];
    const problem = `${location} has no full backup that ${name} follows`;
    throw new AspenError("not_found", `${problem}; "aspen backup ls" lists what can be restored`);
  }
  if (name !== undefined) {
    const named = all.flatMap(({ backups }) => backups).find((backup) => backup.name === name);
    if (named !== undefined) return [named];
    throw new AspenError("not_found", `${location} has no backup ${name}; "aspen backup ls" lists its backups`);
  }
  const secrets = { accepted: secretName === undefined ? [] : [secretName], retired: [], isConfigured: true };
  const restorable = restorableSeries(all, secrets);
  const current = restorable.some((series) => sharesSecret(series, secrets)) ? restorable : currentSeries(all);
  if (current.length > 1) {
    const problem = `${location} has backups of ${current.length} clusters, and any of them could be the latest`;
    const advice = `choose one with "aspen backup ls ${location}", and give the ${location}/NAME that it prints for that cluster`;
    const unreadable = current.flatMap((series) => series.unreadable.map((file) => file.problem));
    throw new AspenError("conflict", [problem, ...unreadable.slice(0, 1), advice].join("; "));
  }
  const [latest, ...earlier] = current.flatMap((series) => historyOf(all, series));
  if (latest !== undefined) return [latest, ...earlier];
  throw new AspenError("not_found", `${location} has no automatic backups; check the destination, or name a file`);
}
