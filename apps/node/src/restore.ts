import { AspenError, type Logger } from "@aspenjs/api";
import {
  findDamage,
  hasRetired,
  isDamageError,
  markersAround,
  type StoredBackup,
} from "@aspenjs/data-directory/internal";
import {
  backupPlaceOf,
  chooseBackups,
  withBackupCatalog,
  type BackupCatalog,
} from "@aspenjs/data-directory/internal/fs";
import { printable } from "@aspenjs/operator/internal";
import type { ClusterSecret } from "@aspenjs/protocol";
import { amendLedger } from "@aspenjs/protocol/internal";
import { RestoredPauses } from "@aspenjs/queue/internal";
import { open, systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { asOwnerOfDataDirectory, readSecretFile, restoreBackup, type RestoredNode } from "@aspenjs/data-directory/fs";
import type { OfflineCommand } from "./offline-command.ts";
import { IGNORED_CLUSTER_ID } from "./recover.ts";
import { interruptionSignal } from "./interruption.ts";

const PROGRESS_MS = 2_000;
const READ_BYTES = 1_048_576;
const QUEUES_SHOWN_MAX = 20;

interface RestoreRequest {
  readonly source: string;
  readonly isDrill: boolean;
  readonly pausesQueues: boolean;
}

type Restore = OfflineCommand &
  RestoreRequest & { readonly secret: ClusterSecret | undefined; readonly signal: AbortSignal };

/** Restores a backup into the data directory. After Ctrl-C or an error, no files are left behind. @throws AspenError */
export async function restore(command: OfflineCommand, request: RestoreRequest): Promise<void> {
  const { secretFile } = command.options;
  const secret = command.options.secret ?? (secretFile === undefined ? undefined : await readSecretFile(secretFile));
  const begin = (): Restore => ({ ...command, ...request, secret, signal: interruptionSignal("nothing was restored") });
  const place = request.source === "-" ? undefined : await backupPlaceOf(request.source);
  if (place === undefined) {
    // Opening a named pipe waits for its writer, and Ctrl-C must still end the process then.
    const chunks = await openSource(request.source, command.logger);
    return restoreFrom(begin(), chunks);
  }
  const task = begin();
  return withBackupCatalog(place.to, task.signal, (catalog) => restoreStored(task, catalog, place.name));
}

/** Restores the backup of this name, or else the latest one that is intact. */
async function restoreStored(task: Restore, catalog: BackupCatalog, name: string | undefined): Promise<void> {
  const { logger, write, signal } = task;
  const { destination, all } = catalog;
  const secretName = task.secret?.name();
  const backups = chooseBackups(catalog, name, secretName);
  const damaged: string[] = [];
  for (const backup of backups) {
    const series = all.find(({ id }) => id === backup.seriesId);
    if (series !== undefined && secretName !== undefined && hasRetired(series, secretName)) {
      const problem = `the cluster that made ${backup.name} has retired this secret`;
      throw new AspenError("unauthorized", `${problem}; give its current secret, or a new one`);
    }
    try {
      await restoreOne(task, catalog, backup);
    } catch (error) {
      if (name !== undefined || !isDamageError(error)) throw error;
      // The second reading tells a damaged file from a fault of the transfer, or of this machine's disk.
      const reason = await findDamage(destination, backup.name, signal);
      if (reason === undefined) throw error;
      logger.log("warn", "a backup is damaged", { name: backup.name, reason });
      damaged.push(backup.name);
      continue;
    }
    if (damaged.length > 0) {
      write(`warning: an older backup was restored, because these are damaged: ${damaged.join(", ")}`);
    }
    for (const { problem } of all.flatMap(({ unreadable }) => unreadable)) write(`warning: ${printable(problem)}`);
    if (markersAround(all, series).length > 0) write(originalWarning(task));
    return;
  }
  throw new AspenError("corrupt", `the backup ${backups[0].name} is damaged, and no earlier one is intact`);
}

async function restoreOne(task: Restore, { destination }: BackupCatalog, backup: StoredBackup): Promise<void> {
  const chunks = withProgress(destination.read(backup.name, task.signal), backup.byteLength, task.logger);
  // The file is opened now, because root later acts as the owner of the data directory, who may have no access to it.
  const first = await chunks.next();
  async function* whole(): AsyncGenerator<Uint8Array, void> {
    if (first.done !== true) yield first.value;
    yield* chunks;
  }
  try {
    await restoreFrom({ ...task, source: `${destination.location}/${backup.name}` }, whole());
  } finally {
    await chunks.return();
  }
}

function originalWarning({ pausesQueues }: RestoreRequest): string {
  const advice = pausesQueues
    ? "if you resume the queues here"
    : "once this node has workers; stop the original first, or restore again with --pause-queues";
  return `warning: the original cluster has markers at the destination, so it may still run. Its jobs would run twice ${advice}`;
}

async function restoreFrom(task: Restore, chunks: AsyncIterable<Uint8Array>): Promise<void> {
  const { options, secret, logger, write } = task;
  const { dataDirectory, clusterId, nodeId, logStore } = options;
  const pauses = task.pausesQueues ? new RestoredPauses() : undefined;
  const restored = await asOwnerOfDataDirectory(dataDirectory, () =>
    restoreBackup({
      directory: dataDirectory,
      source: interruptible(chunks, task.signal),
      additions: pauses,
      amend: (entries) => (task.isDrill ? amendLedger(entries, (ledger) => ({ ...ledger, role: "drill" })) : entries),
      logger,
      secret,
      nodeId,
      logStore,
      onBegun: ({ clusterId: oldId, createdMs, keyCount, blobCount }) =>
        logger.log("info", "restoring a backup", {
          cluster: oldId,
          created: new Date(createdMs).toISOString(),
          keys: keyCount,
          largeValues: blobCount,
        }),
    }),
  );
  for (const line of resultLines(restored, task)) write(line);
  for (const line of pauses === undefined ? [] : pauseLines(pauses)) write(line);
  if (task.isDrill) write("drill:    this cluster makes automatic backups only if it gets an empty destination");
  if (clusterId !== undefined) write(IGNORED_CLUSTER_ID);
}

function resultLines(
  { head, nodeId, clusterId, revision, digest }: RestoredNode,
  { source, options }: Restore,
): string[] {
  return [
    `restored: ${head.keyCount} keys, ${head.leaseCount} leases, ${head.blobCount} large values, ${head.documentCount} documents`,
    `as of:    ${new Date(head.createdMs).toISOString()}; later writes are lost, and jobs may run again`,
    `from:     ${printable(source)}`,
    `sha256:   ${digest}`,
    `revision: ${head.revision} in the backup, ${revision} from now on`,
    `cluster:  ${clusterId}, new; the backup is of ${head.clusterId}`,
    `node:     ${nodeId}`,
    `start it with "aspen-node --data-dir ${options.dataDirectory}" and your other settings, or start your program; ` +
      `others join with the secret, or with a ticket of "aspen cluster ticket --join"`,
  ];
}

function pauseLines({ queues }: RestoredPauses): string[] {
  const moreCount = queues.length - QUEUES_SHOWN_MAX;
  return [
    `paused queues: ${queues.length}; "aspen queue resume NAME" lets one run`,
    ...queues
      .slice(0, QUEUES_SHOWN_MAX)
      .map(
        ({ name, prefix }) =>
          `  ${printable(name)}${prefix === undefined ? "" : `, with --prefix "${printable(prefix)}"`}`,
      ),
    ...(moreCount > 0 ? [`  and ${moreCount} more`] : []),
  ];
}

/** Yields the chunks of the source, but throws as soon as the signal aborts, even while it waits for a pipe. */
async function* interruptible(
  source: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void> {
  const chunks = source[Symbol.asyncIterator]();
  for (;;) {
    signal.throwIfAborted();
    const next = Promise.withResolvers<IteratorResult<Uint8Array>>();
    const onAbort = (): void => next.reject(signal.reason);
    signal.addEventListener("abort", onAbort);
    chunks.next().then(next.resolve, next.reject);
    const result = await next.promise.finally(() => signal.removeEventListener("abort", onAbort));
    if (result.done === true) return;
    yield result.value;
  }
}

async function openSource(file: string, logger: Logger): Promise<AsyncIterable<Uint8Array>> {
  if (file === "-") return process.stdin;
  try {
    const handle = await open(file);
    const { size } = await handle.stat();
    return withProgress(handle.createReadStream({ highWaterMark: READ_BYTES }), size, logger);
  } catch (error) {
    const code = systemErrorCode(error);
    if (code === "ENOENT") throw new AspenError("not_found", `there is no backup ${file}`);
    if (code === "EACCES") throw new AspenError("forbidden", `this user may not read ${file}`);
    throw error;
  }
}

async function* withProgress(
  source: AsyncIterable<Uint8Array>,
  bytesTotal: number,
  logger: Logger,
): AsyncGenerator<Uint8Array, void> {
  const startMs = performance.now();
  let shownMs = startMs;
  let doneBytes = 0;
  for await (const chunk of source) {
    yield chunk;
    doneBytes += chunk.byteLength;
    const nowMs = performance.now();
    if (nowMs - shownMs < PROGRESS_MS) continue;
    shownMs = nowMs;
    const bytesPerSecond = (doneBytes * 1_000) / (nowMs - startMs);
    logger.log("info", "restoring", {
      percent: Math.floor((doneBytes * 100) / bytesTotal),
      megabytesPerSecond: Math.round(bytesPerSecond / 100_000) / 10,
      secondsLeft: Math.ceil((bytesTotal - doneBytes) / bytesPerSecond),
    });
  }
}
