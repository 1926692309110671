/** `aspen cluster backup DESTINATION` */
import { stat } from "node:fs/promises";
import { resolve, sep } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { openBackupDestination } from "@aspenjs/data-directory/fs";
import { backupOfName, listSeries, storeManualBackup } from "@aspenjs/data-directory/internal";
import { destinationAddressOf } from "@aspenjs/data-directory/internal/fs";
import { printable } from "@aspenjs/operator/internal";
import type { BackupDestination } from "@aspenjs/ports";
import { looksLikeUrl, type BackupDescription } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import type { Invocation } from "../../invocation/invocation.ts";
import type { Report } from "../../output/report.ts";
import { StepStatus } from "../../output/status-line.ts";
import type { ClusterClient } from "../../terminal/host.ts";
import { backupReport } from "../backup/backup-report.ts";
import { describeStored } from "../backup/verify.ts";

export interface DestinationBackup {
  readonly invocation: Invocation;
  readonly client: ClusterClient;
  /** The bytes of a backup from the client. They are fetched only if the leader does not store the backup itself. */
  readonly source: AsyncIterable<Uint8Array>;
  readonly signal: AbortSignal;
}

const POLL_MS = 250;

/**
 * Returns the destination that the argument names, or `undefined` if it names a file. A directory that does not exist
 * yet needs a slash at its end.
 * @throws AspenError `invalid_request` for a malformed URL
 */
export async function destinationOf(argument: string, workingDirectory: string): Promise<string | undefined> {
  const path = resolve(workingDirectory, argument);
  // Writing the file reports why a path cannot be used.
  const found = await stat(path).catch(() => undefined);
  if (found !== undefined) return found.isDirectory() ? path : undefined;
  // A file may have a name such as "s3:old", but no directory in its path is called "s3:".
  const isUrl = looksLikeUrl(argument) && argument.includes("/");
  if (isUrl && destinationAddressOf(argument).kind === "s3") return argument.replace(/\/$/, "");
  return argument.endsWith("/") || argument.endsWith(sep) ? path : undefined;
}

export async function backUpToDestination(to: string, task: DestinationBackup): Promise<Report> {
  const { client, signal } = task;
  const cluster = await client.describeBackups({ signal });
  // This needs no access to the destination, so the operator needs neither the volume nor the credentials.
  if (cluster.location === to) return storedReport(to, await askLeader(cluster, task));
  const destination = await openBackupDestination(to);
  try {
    const all = await listSeries(destination, signal);
    if (!all.some(({ id }) => id === cluster.seriesId)) {
      if (all.length === 0 && cluster.location !== undefined && cluster.begun === undefined) {
        const problem = `the cluster has no backup in ${cluster.location} yet, so ${to} could be another path to that place`;
        throw new AspenError(
          "conflict",
          `${problem}; give the destination as the nodes name it, or the name of a file`,
        );
      }
      return await checkManual(destination, await storeManualBackup({ ...task, destination, all, cluster }), task);
    }
    const name = await askLeader(cluster, task);
    if ((await destination.list(name, signal)).length > 0) return storedReport(destination.location, name);
    const problem = `${destination.location} is only a copy of the cluster's destination, and has got no backup`;
    throw new AspenError(
      "conflict",
      `${problem}. The leader has stored ${cluster.location}/${name}; copy the files again`,
    );
  } finally {
    await destination.close();
  }
}

/** Has the leader make its next full backup now. @returns its name, once it is verified */
async function askLeader(
  { begun }: BackupDescription,
  { invocation, client, signal }: DestinationBackup,
): Promise<string> {
  const status = new StepStatus(invocation.host);
  try {
    const first = await client.requestBackup(begun, { signal });
    for (let latest = first; ; latest = await client.requestBackup(begun, { signal })) {
      const { verified, failure, failureCount } = latest;
      if (verified !== undefined) return verified;
      // A failure from before the command may have been repaired since, so only the next attempt counts.
      if (failure !== undefined && failureCount !== first.failureCount) throw new AspenError("unavailable", failure);
      status.show(failure === undefined ? "the leader makes the backup" : "waiting for the leader's next attempt");
      await delay(POLL_MS, undefined, { signal });
    }
  } finally {
    status.end();
  }
}

/** Reads the backup back. A damaged one must not stay as the latest. */
async function checkManual(destination: BackupDestination, name: string, task: DestinationBackup): Promise<Report> {
  const { invocation, signal } = task;
  const byteLength = (await destination.list(name, signal))[0]?.byteLength ?? 0;
  try {
    const described = await describeStored(invocation.host, destination, { name, byteLength }, { signal });
    const report = backupReport(described, `${destination.location}/${name}`);
    return { ...report, json: { name, ...report.json }, raw: () => `${name}\n` };
  } catch (error) {
    if (AspenError.isCode(error, "corrupt")) await destination.remove(name, signal);
    throw error;
  }
}

function storedReport(location: string, name: string): Report {
  const file = `${location}/${name}`;
  return {
    json: { name, file, created: backupOfName(name)?.date },
    table: () => `${printable(file)}: stored and verified by the leader`,
    raw: () => `${name}\n`,
  };
}
