import { backoffMs } from "@aspenjs/runtime/internal";

/** The periods of automatic backups. */
export const timing = {
  /** How often a node writes its heartbeat to the destination. */
  renewalMs: 20_000,
  /** A renewal that takes longer has failed. */
  renewalLateMs: 15_000,
  /** How often the leader polls the destination. */
  pollMs: 15_000,
  /** The least time from one file of changes to the next, unless much has changed. */
  changesMs: 4_000,
  /** How often the leader reads new changes from the history. */
  readChangesMs: 100,
  /** After this time without a leader, a node stores its changes by itself. */
  leaderlessMs: 10_000,
  /** How soon a node repeats a renewal that has failed. */
  renewalRetryMs: 3_000,
  /**
   * A heartbeat file that has not changed for this time belongs to a node that has ended. It covers several failed
   * renewals.
   */
  silenceMs: 75_000,
  /** How often an empty node polls the destination. */
  emptyPollMs: 1_000,
  /** How often a node checks whether it has become ready, or has learned the id of its series. */
  localPollMs: 250,
  /**
   * How long a claim lasts at least before the restore is committed. A surviving member then has time to dial the node,
   * and the other empty nodes notice that they wait for a restore.
   */
  survivorMs: 3_000,
  /** The pause after a failed backup or restore doubles from the first of these to the second. */
  retryMsMin: 1_000,
  retryMsMax: 60_000,
  /** A node warns when it has seen no new backup for two periods and this time. */
  overdueMs: 300_000,
  /** How long a node that stops goes on with a backup, and how long it then has for cleaning up. */
  finishMs: 2_000,
  cleanUpMs: 1_500,
} as const;

export function retryMsAfter(failureCount: number): number {
  return backoffMs(timing.retryMsMin, failureCount - 1, timing.retryMsMax);
}
