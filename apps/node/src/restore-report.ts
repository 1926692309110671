/** What `aspen-node restore` prints. */
import type { RestoredNode } from "@aspenjs/data-directory/fs";
import type { Replayed } from "@aspenjs/data-directory/internal";
import { printable } from "@aspenjs/operator/internal";
import type { RestoredPauses } from "@aspenjs/queue/internal";

const QUEUES_SHOWN_MAX = 20;

export function dateOf(epochMs: number): string {
  return new Date(epochMs).toISOString();
}

/** @param replayed is `undefined` if only the full backup was meant */
export function resultLines(
  { head, counts, nodeId, clusterId, revision, digest }: RestoredNode,
  replayed: Replayed | undefined,
  { source, dataDirectory }: Readonly<Record<"source" | "dataDirectory", string>>,
): string[] {
  const { momentMs = head.createdMs, fileCount = 0 } = replayed ?? {};
  const files = `${fileCount} ${fileCount === 1 ? "file" : "files"} after that backup`;
  return [
    `restored: ${counts.keyCount} keys, ${counts.leaseCount} leases, ${counts.blobCount} large values, ${counts.documentCount} documents`,
    `as of:    ${dateOf(momentMs)}; later writes are lost, and jobs may run again`,
    `from:     ${printable(source)}`,
    `sha256:   ${digest}`,
    ...(fileCount === 0 ? [] : [`changes:  ${files}, up to revision ${replayed?.revision}`]),
    `revision: ${head.revision} in the backup, ${revision} from now on`,
    `cluster:  ${clusterId}, new; the backup is of ${head.clusterId}`,
    `node:     ${nodeId}`,
    `start it with "aspen-node --data-dir ${dataDirectory}" and your other settings, or start your program; ` +
      `others join with the secret, or with a ticket of "aspen cluster ticket --join"`,
  ];
}

export function pauseLines({ queues }: RestoredPauses): string[] {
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

export function originalWarning({ pausesQueues }: { readonly pausesQueues: boolean }): string {
  const advice = pausesQueues
    ? "if you resume the queues here"
    : "once this node has workers; stop the original first, or restore again with --pause-queues";
  return `warning: the original cluster has signs of life at the destination, so it may still run. Its jobs would run twice ${advice}`;
}

export function firstBackupNote(location: string): string {
  return (
    "note:     until the new cluster has made a backup, automatic restores take the latest state of the old one; " +
    `"aspen cluster backup ${printable(location)}" waits for that backup`
  );
}
