/**
 * The health of automatic backups. All their problems are notices, because a supervisor must not restart a node that
 * serves when only the destination fails.
 */
import type { BackupStatus } from "@aspenjs/kv";
import { BACKUP_TASKS } from "@aspenjs/protocol/internal";
import type { MemberStatus } from "../members/member-status.ts";
import { formatDuration } from "../text/quantity.ts";

type Changes = NonNullable<BackupStatus["changes"]>;

export type BackupFinding = { readonly severity: "notice" } & (
  | { readonly kind: "backupOverdue"; readonly ageMs: number | undefined; readonly everyMs: number }
  | { readonly kind: "changesUnstored"; readonly changes: Changes }
  | { readonly kind: "backupFailing"; readonly task: string; readonly reason: string }
);

/** A backup is overdue after two periods and this time, which allows for its upload and for a change of the leader. */
const SLACK_MS = 300_000;

/** Changes are stored every few seconds. This time also allows for a change of the leader, and for large values. */
const UNSTORED_MS_MAX = 60_000;

const CHECK_DESTINATION =
  "check the destination, its free space and the credentials; the node serves, and tries again by itself";
const CHECK_LEADER =
  'the leader makes the backups: give every node the same settings for them; "aspen health --cluster" shows its failures';
const REMEDIES: ReadonlyMap<string, string> = new Map([
  [BACKUP_TASKS.overdue, CHECK_LEADER],
  [BACKUP_TASKS.content, "backups of all other data go on; this notice ends with the first one that lacks nothing"],
  [BACKUP_TASKS.changes, `keep the disks of the nodes until the changes are stored; ${CHECK_DESTINATION}`],
  [BACKUP_TASKS.documents, `keep the disks of the nodes until the documents are stored; ${CHECK_DESTINATION}`],
  [
    BACKUP_TASKS.marker,
    "let this node write to the destination; without its heartbeat, empty nodes elsewhere may restore the running cluster",
  ],
  [BACKUP_TASKS.cleanUp, "allow the nodes to delete files at the destination; backups go on until it is full"],
  [
    BACKUP_TASKS.replaced,
    'stop this cluster; or run "aspen cluster resume-writes" against it, which makes the other cluster read-only',
  ],
  [BACKUP_TASKS.rival, 'give each cluster a destination of its own; "aspen backup ls" lists the backups of both'],
]);

/** Prefers the leader's status, because the age that another node reports depends on its wall clock. */
export function clusterBackupStatus(members: readonly MemberStatus[]): BackupStatus | undefined {
  const probes = members.flatMap(({ probe }) =>
    probe.kind === "answered" && probe.details?.backups !== undefined ? [probe] : [],
  );
  const [furthest] = probes.toSorted((one, other) => other.metrics.appliedIndex - one.metrics.appliedIndex);
  return (probes.find(({ metrics }) => metrics.role === "leader") ?? furthest)?.details?.backups;
}

export function backupAgeFindings(status: BackupStatus | undefined): readonly BackupFinding[] {
  if (status === undefined) return [];
  // A replaced cluster makes no backups on purpose.
  if (status.failingTasks.some(({ task }) => task === BACKUP_TASKS.replaced)) return [];
  const { ageMs, everyMs, changes } = status;
  const overdue = isOverdue(status) ? [{ severity: "notice", kind: "backupOverdue", ageMs, everyMs } as const] : [];
  // Without any backup, a finding about the changes would only repeat the other.
  if (changes === undefined || ageMs === undefined) return overdue;
  const isStored = changes.hasBase && (changes.unstoredMs ?? 0) <= UNSTORED_MS_MAX;
  return isStored ? overdue : [...overdue, { severity: "notice", kind: "changesUnstored", changes }];
}

export function backupTaskFindings(status: BackupStatus | undefined): readonly BackupFinding[] {
  if (status === undefined) return [];
  // The node's own report of a late backup would only repeat the finding `backupOverdue`.
  const tasks = status.failingTasks.filter(({ task }) => task !== BACKUP_TASKS.overdue || !isOverdue(status));
  return tasks.map((failing) => ({ severity: "notice", kind: "backupFailing", ...failing }));
}

function isOverdue({ ageMs = Infinity, everyMs }: BackupStatus): boolean {
  return ageMs > 2 * everyMs + SLACK_MS;
}

export function backupAgeText({ ageMs, everyMs }: Pick<BackupStatus, "ageMs" | "everyMs">): string {
  const last =
    ageMs === undefined ? "there is no good backup yet" : `the last good backup is ${formatDuration(ageMs)} old`;
  return `${last}; one is due every ${formatDuration(everyMs)}`;
}

export function changesText({ unstoredMs, hasBase }: Changes): string {
  if (!hasBase) return "the latest changes have no full backup to follow, so a restore would lose them";
  if (unstoredMs === undefined) return "all changes are stored";
  return `the changes of the last ${formatDuration(unstoredMs)} are not stored yet`;
}

export function backupFindingText(finding: BackupFinding): Record<"problem" | "remedy", string> {
  if (finding.kind === "backupOverdue") return { problem: backupAgeText(finding), remedy: CHECK_LEADER };
  if (finding.kind === "changesUnstored") {
    const remedy = finding.changes.hasBase ? CHECK_LEADER : `the next full backup ends this; ${CHECK_LEADER}`;
    return { problem: changesText(finding.changes), remedy: `keep the disks of the nodes; ${remedy}` };
  }
  const { task, reason } = finding;
  return {
    problem: `reports that ${reason === "" ? `${task} fails` : reason}`,
    remedy: REMEDIES.get(task) ?? CHECK_DESTINATION,
  };
}
