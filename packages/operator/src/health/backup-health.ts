/**
 * The health of automatic backups. All their problems are notices, because a supervisor must not restart a node that
 * serves when only the destination fails.
 */
import type { BackupStatus } from "@aspenjs/api";
import { BACKUP_TASKS } from "@aspenjs/protocol/internal";
import type { MemberStatus } from "../members/member-status.ts";
import { formatDuration } from "../text/quantity.ts";

export type BackupFinding = { readonly severity: "notice" } & (
  | { readonly kind: "backupOverdue"; readonly ageMs: number | undefined; readonly everyMs: number }
  | { readonly kind: "backupFailing"; readonly task: string; readonly reason: string }
);

/** A backup is overdue after two periods and this time, which allows for its upload and for a change of the leader. */
const SLACK_MS = 300_000;

const CHECK_DESTINATION =
  "check the destination, its free space and the credentials; the node serves, and tries again by itself";
const CHECK_LEADER =
  'the leader makes the backups: give every node the same settings for them; "aspen health --cluster" shows its failures';
const REMEDIES: ReadonlyMap<string, string> = new Map([
  [BACKUP_TASKS.overdue, CHECK_LEADER],
  [BACKUP_TASKS.content, "backups of all other data go on; this notice ends with the first one that lacks nothing"],
  [
    BACKUP_TASKS.marker,
    "let this node write to the destination; without markers, empty nodes elsewhere may restore the running cluster",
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
  if (status === undefined || !isOverdue(status)) return [];
  // A replaced cluster makes no backups on purpose.
  if (status.failingTasks.some(({ task }) => task === BACKUP_TASKS.replaced)) return [];
  return [{ severity: "notice", kind: "backupOverdue", ageMs: status.ageMs, everyMs: status.everyMs }];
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

export function backupFindingText(finding: BackupFinding): Record<"problem" | "remedy", string> {
  if (finding.kind === "backupOverdue") return { problem: backupAgeText(finding), remedy: CHECK_LEADER };
  const { task, reason } = finding;
  return {
    problem: `reports that ${reason === "" ? `${task} fails` : reason}`,
    remedy: REMEDIES.get(task) ?? CHECK_DESTINATION,
  };
}
