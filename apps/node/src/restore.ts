import { join } from "node:path";
import {
  changesAmong,
  changesPrefix,
  findDamage,
  hasRetired,
  isDamageError,
  isTooNewError,
  heartbeatsAround,
  readBackupStart,
  Replay,
  type Replayed,
  type StoredBackup,
} from "@aspenjs/data-directory/internal";
import {
  asOwnerOrReader,
  backupPlaceOf,
  chooseBackups,
  destinationAddressOf,
  meansChanges,
  moveRestoredLog,
  readSecretFile,
  withBackupCatalog,
  type BackupCatalog,
} from "@aspenjs/data-directory/internal/fs";
import { printable } from "@aspenjs/operator/internal";
import type { ClusterSecret } from "@aspenjs/protocol";
import { amendLedger } from "@aspenjs/protocol/internal";
import { RestoredPauses } from "@aspenjs/queue/internal";
import { restoreBackup, type RestoredNode } from "@aspenjs/data-directory/fs";
import { AspenError } from "@aspenjs/runtime";
import { realDirectory } from "@aspenjs/runtime/internal/fs";
import type { OfflineCommand } from "./offline-command.ts";
import { IGNORED_CLUSTER_ID } from "./recover.ts";
import { interruptionSignal } from "./interruption.ts";
import { dateOf, firstBackupNote, originalWarning, pauseLines, resultLines } from "./restore-report.ts";
import { interruptible, openSource, progressOfChanges, withProgress } from "./restore-source.ts";

export interface RestoreRequest {
  readonly source: string;
  /** The moment to restore. By default it is the latest one. */
  readonly atMs: number | undefined;
  readonly isDrill: boolean;
  readonly pausesQueues: boolean;
}

type Restore = OfflineCommand &
  RestoreRequest & { readonly secret: ClusterSecret | undefined; readonly signal: AbortSignal };

/** What a restore takes from a destination besides the full backup. */
interface Changes {
  readonly replay: Replay;
  /** The paths that the restore must be able to read throughout. */
  readonly paths: readonly string[];
}

/** Restores a backup into the data directory. After Ctrl-C or an error, no files are left behind. @throws AspenError */
export async function restore(command: OfflineCommand, request: RestoreRequest): Promise<void> {
  const { secretFile } = command.options;
  const secret = command.options.secret ?? (secretFile === undefined ? undefined : await readSecretFile(secretFile));
  const begin = (): Restore => ({ ...command, ...request, secret, signal: interruptionSignal("nothing was restored") });
  const place = request.source === "-" ? undefined : await backupPlaceOf(request.source);
  if (place !== undefined) {
    const task = begin();
    return withBackupCatalog(place.to, task.signal, (catalog) => restoreStored(task, catalog, place.name));
  }
  if (request.atMs !== undefined) {
    const advice = "give the directory or s3://BUCKET/FOLDER of the automatic backups, or leave out --at";
    throw new AspenError("invalid_request", `--at needs a destination, because a file holds one moment; ${advice}`);
  }
  // Opening a named pipe waits for its writer, and Ctrl-C must still end the process then.
  const chunks = await openSource(request.source, command.logger);
  await restoreFrom(begin(), chunks, undefined);
}

/** Restores the newest intact backup that fits the name and the time, and the changes after it. */
async function restoreStored(task: Restore, catalog: BackupCatalog, name: string | undefined): Promise<void> {
  const { atMs, logger, write, signal } = task;
  const { destination, all } = catalog;
  const secretName = task.secret?.name();
  const backups = chooseBackups(catalog, name, secretName);
  if (atMs !== undefined && atMs > Math.max(Date.now(), backups[0].createdMs)) {
    const advice = "check its time zone, or leave out --at for the latest moment";
    throw new AspenError("invalid_request", `${dateOf(atMs)} is in the future; ${advice}`);
  }
  const damaged: string[] = [];
  for (const [at, backup] of backups.entries()) {
    if (atMs !== undefined && backup.createdMs > atMs) continue;
    const series = all.find(({ id }) => id === backup.seriesId);
    if (series !== undefined && secretName !== undefined && hasRetired(series, secretName)) {
      const problem = `the cluster that made ${backup.name} has retired this secret`;
      throw new AspenError("unauthorized", `${problem}; give its current secret, or a new one`);
    }
    const changes = atMs !== undefined || meansChanges(name) ? changesOf(task, catalog, backup, name) : undefined;
    // These are read first, so that a failure of the destination cannot fail a restore that is complete.
    const next = atMs === undefined ? undefined : await nextBackupOf(catalog, backup, backups[at - 1], signal);
    const leftOut = changes === undefined ? await destination.list(changesPrefix(backup.seriesId), signal) : [];
    let restored: RestoredNode;
    try {
      restored = await restoreOne(task, catalog, backup, changes);
    } catch (error) {
      if (isTooNewError(error)) continue;
      // Two copies of a cluster may each have made a backup with this number, and the chosen file of changes continues
      // only one of those backups.
      const isTwin = name !== undefined && backups[at + 1]?.number === backup.number;
      if (isTwin && AspenError.isCode(error, "not_found")) continue;
      if (!meansChanges(name) || !isDamageError(error)) throw error;
      // Read the file a second time, to distinguish a damaged file from a fault of the transfer or of this machine's
      // disk.
      const reason = await findDamage(destination, backup.name, signal);
      if (reason === undefined) throw error;
      logger.log("warn", "a backup is damaged", { name: backup.name, reason });
      damaged.push(backup.name);
      continue;
    }
    const shortfalls = changes === undefined ? [] : shortfallsOf(changes.replay.outcome, atMs, next);
    for (const shortfall of shortfalls) write(`warning: ${printable(shortfall)}`);
    if (changesAmong(leftOut).some(({ to }) => to.revision > restored.head.revision)) {
      write('note:     the changes after this backup were left out; "aspen backup ls" names the command that has them');
    }
    if (atMs !== undefined && !task.isDrill) write(firstBackupNote(destination.location));
    if (damaged.length > 0) {
      write(`warning: an older backup was restored, because these are damaged: ${damaged.join(", ")}`);
    }
    for (const { problem } of all.flatMap(({ unreadable }) => unreadable)) write(`warning: ${printable(problem)}`);
    if (heartbeatsAround(all, series).length > 0) write(originalWarning(task));
    return;
  }
  if (damaged.length > 0 || atMs === undefined) {
    throw new AspenError("corrupt", `the backup ${damaged[0]} is damaged, and no earlier one is intact`);
  }
  const { name: oldest, date } = backups.at(-1) ?? backups[0];
  const problem = `no backup is as old as ${dateOf(atMs)}: ${name === oldest ? "this one" : "the oldest"} was begun at ${date}`;
  throw new AspenError("not_found", `${problem}. Give a later time, or ${destination.location}/${oldest} without --at`);
}

function changesOf(
  { atMs, logger, signal }: Restore,
  { destination }: BackupCatalog,
  backup: StoredBackup,
  name: string | undefined,
): Changes {
  const { location } = destination;
  const lastName = meansChanges(name) ? name : undefined;
  const onProgress = progressOfChanges(logger);
  return {
    replay: new Replay({ destination, backup, atMs, lastName, onProgress, signal }),
    paths: destinationAddressOf(location).kind === "directory" ? [location, join(location, backup.name)] : [],
  };
}

/** The backup after the restored one, and the revision that changes must reach to lead up to it. */
type NextBackup = StoredBackup & { readonly revision: number };

/** @param inHistory the next backup of the history, which may belong to a cluster that was restored later */
async function nextBackupOf(
  { destination, all }: BackupCatalog,
  { seriesId, number }: StoredBackup,
  inHistory: StoredBackup | undefined,
  signal: AbortSignal,
): Promise<NextBackup | undefined> {
  const next = all.find(({ id }) => id === seriesId)?.backups.findLast((backup) => backup.number > number);
  if (next === undefined) return inHistory && { ...inHistory, revision: Infinity };
  const start = await readBackupStart(destination, next, signal).catch((error: unknown) => {
    // The restore does not need this backup. Without it, the changes are not known to be complete, and a warning says so.
    if (signal.aborted || !(error instanceof AspenError)) throw error;
  });
  return { ...next, revision: start?.root?.revision ?? Infinity };
}

/** Says why the restore has not reached the moment that was meant, if it has not, or may not have. */
function shortfallsOf(outcome: Replayed, atMs: number | undefined, next: NextBackup | undefined): readonly string[] {
  const { momentMs, problem, isAtTime, isEarly, revision } = outcome;
  const ended = `the restore has ended at ${dateOf(momentMs)}${atMs === undefined ? "" : `, not at ${dateOf(atMs)}`}`;
  if (isEarly) return [`${ended}: ${problem}`];
  const ofDocuments = problem === undefined ? [] : [problem];
  if (isAtTime || next === undefined || revision >= next.revision) return ofDocuments;
  const gap = `no changes are stored from then up to the next backup, ${next.name}, so writes in that gap are missing`;
  return [`${ended}: ${gap}`, ...ofDocuments];
}

async function restoreOne(
  task: Restore,
  { destination }: BackupCatalog,
  backup: StoredBackup,
  changes: Changes | undefined,
): Promise<RestoredNode> {
  const chunks = withProgress(destination.read(backup.name, task.signal), backup.byteLength, task.logger);
  // The file is opened now, because root later acts as the owner of the data directory, who may have no access to it.
  const first = await chunks.next();
  async function* whole(): AsyncGenerator<Uint8Array, void> {
    if (first.done !== true) yield first.value;
    yield* chunks;
  }
  try {
    return await restoreFrom({ ...task, source: `${destination.location}/${backup.name}` }, whole(), changes);
  } finally {
    await chunks.return();
  }
}

async function restoreFrom(
  task: Restore,
  chunks: AsyncIterable<Uint8Array>,
  changes: Changes | undefined,
): Promise<RestoredNode> {
  const { options, secret, source, logger, write } = task;
  const { dataDirectory, clusterId, nodeId, logStore } = options;
  const pauses = task.pausesQueues ? new RestoredPauses() : undefined;
  const restored = await asOwnerOrReader(dataDirectory, changes?.paths ?? [], () =>
    restoreBackup({
      directory: dataDirectory,
      source: interruptible(chunks, task.signal),
      replay: changes?.replay,
      additions: pauses,
      amend: (entries) => (task.isDrill ? amendLedger(entries, (ledger) => ({ ...ledger, role: "drill" })) : entries),
      logger,
      secret,
      nodeId,
      logStore,
      onBegun: ({ clusterId: oldId, createdMs, keyCount, blobCount }) =>
        logger.log("info", "restoring a backup", {
          cluster: oldId,
          created: dateOf(createdMs),
          keys: keyCount,
          largeValues: blobCount,
        }),
    }),
  );
  const ownLog = options.backends?.logStore;
  if (ownLog !== undefined) {
    await moveRestoredLog(realDirectory(dataDirectory), ownLog, logger).catch((cause: unknown) => {
      const problem = `the restored node has no log, because ${cause instanceof Error ? cause.message : String(cause)}`;
      const remedy = "Nothing is lost, because the backup is unchanged: restore it again into an empty directory";
      throw new AspenError("unavailable", `${problem}. ${remedy}`, { cause });
    });
  }
  for (const line of resultLines(restored, changes?.replay.outcome, { source, dataDirectory })) write(line);
  for (const line of pauses === undefined ? [] : pauseLines(pauses)) write(line);
  if (task.isDrill) write("drill:    this cluster makes automatic backups only if it gets an empty destination");
  if (clusterId !== undefined) write(IGNORED_CLUSTER_ID);
  return restored;
}
