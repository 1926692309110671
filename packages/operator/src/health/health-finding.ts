/**
 * The problems of a running node or cluster, derived from the answers of its nodes alone. A `fault` makes it unhealthy. A
 * `notice` does not: a supervisor that restarts unhealthy nodes must not restart a leader because another node is down.
 */
import type { NodeObservation } from "@aspenjs/kv";
import type { NodeId, NodeMetrics } from "@aspenjs/ports";
import { OTHER_CLUSTER_TASK } from "@aspenjs/protocol/internal";
import { withoutToken } from "@aspenjs/runtime/internal";
import type { MemberStatus } from "../members/member-status.ts";
import { absenceOf, type Answered, type StuckDocument, type Unreachable } from "../members/probe.ts";
import type { UnreachableCause } from "../members/unreachable-cause.ts";
import { backupAgeFindings, backupTaskFindings, clusterBackupStatus, type BackupFinding } from "./backup-health.ts";
import { quorumFindings, type QuorumFinding } from "./quorum-health.ts";
import type { TicketFinding } from "./ticket-health.ts";

export type HealthFinding = { readonly severity: "fault" | "notice" } & (
  | { readonly kind: "unreachable"; readonly reason: string; readonly cause: UnreachableCause | undefined }
  /** The node runs and has refused the ticket, so its health is not known. */
  | { readonly kind: "ticketRefused"; readonly reason: string }
  /** The node is no longer a member, and serves no clients. */
  | { readonly kind: "removed" }
  /** The node has never been a member of a cluster. With `waitingFor`, it tries to become one by itself. */
  | { readonly kind: "noCluster"; readonly waitingFor?: string }
  | { readonly kind: "noLeader"; readonly waitingFor?: string }
  /** The node has a leader, but is not ready yet, for example because it fetches large values. */
  | { readonly kind: "waiting"; readonly waitingFor: string }
  /** The node is the leader, but has not heard from a quorum. */
  | { readonly kind: "quorumSilent"; readonly ageMs: number }
  /** The node has found its replica of the state damaged. */
  | { readonly kind: "damaged"; readonly nodeId: NodeId; readonly damage: string }
  /** The state of the node differs from that of these members, and no majority shows which is right. */
  | { readonly kind: "stateDisputed"; readonly others: readonly NodeId[] }
  /** Since its start the node has replaced a damaged or differing state with a snapshot. */
  | { readonly kind: "stateRepaired"; readonly repairs: number; readonly failedComparisons: number }
  /** Some keys refer to large values that no member has. `keys` lists the first of those keys. */
  | { readonly kind: "valuesLost"; readonly count: number; readonly keys: readonly string[] }
  /** A background task of the node fails because of damage or a disk fault. */
  | { readonly kind: "taskFailing"; readonly task: string; readonly reason: string }
  /** The node has met nodes that have its secret, but belong to another cluster. */
  | { readonly kind: "otherCluster"; readonly reason: string }
  /** The node has reached a limit of its space, so the cluster refuses writes that add data. */
  | { readonly kind: "spaceFull"; readonly limit: "reserve" | "quota"; readonly limitBytes: number }
  | { readonly kind: "lagging"; readonly lagEntries: number }
  | { readonly kind: "diskLow"; readonly availableBytes: number }
  /** The node cannot reach another member. */
  | { readonly kind: "peerAway"; readonly nodeId: NodeId; readonly contact: "refused" | "silent" }
  /** The leader has not heard from a member. */
  | { readonly kind: "peerSilent"; readonly nodeId: NodeId; readonly ageMs: number }
  /** Another member cannot reach the node at any address that it announces. */
  | { readonly kind: "unreached"; readonly triedBy: NodeId; readonly addresses: readonly string[] }
  /** A positive offset means that the clock of `nodeId` is ahead. */
  | { readonly kind: "clockDrift"; readonly nodeId: NodeId; readonly besideNodeId: NodeId; readonly offsetMs: number }
  /** The leader makes no progress in copying keys to a document, or from one. */
  | ({ readonly kind: "documentStuck" } & StuckDocument)
  /** The node's replica of a document, or that of a connected peer, holds back changes or lacks content. */
  | { readonly kind: "documentHeldBack"; readonly name: string; readonly reasons: readonly string[] }
  /** No node has told who the members are, so none of them was checked. */
  | { readonly kind: "membersUnknown" }
  | QuorumFinding
  | TicketFinding
  | BackupFinding
);

export interface HealthBounds {
  /** The most committed entries that a healthy node may have left to apply. */
  readonly lagEntriesMax: number;
  /** The time after which a peer without contact counts as silent. */
  readonly silenceMsMax: number;
  /** Available disk space below this is a fault. */
  readonly diskBytesMin: number;
  /** Available disk space below this is a notice. */
  readonly diskBytesLow: number;
}

const MEBIBYTE = 1_048_576;

export const HEALTH_BOUNDS_DEFAULT: HealthBounds = {
  lagEntriesMax: 1_000,
  /** Twice the longest default election timeout: a leader without a quorum has stepped down by then. */
  silenceMsMax: 3_000,
  /** With less disk space than this, the node is about to stop. */
  diskBytesMin: 64 * MEBIBYTE,
  diskBytesLow: 1_024 * MEBIBYTE,
};

/** Returns the findings of a health check of a single node. Problems of other nodes are only notices. */
export function nodeFindings(probe: Answered, bounds: HealthBounds): readonly HealthFinding[] {
  const { metrics, observation } = probe;
  const away = (observation?.peers ?? []).flatMap(({ nodeId, contact }) =>
    contact === "refused" || contact === "silent"
      ? [{ severity: "notice", kind: "peerAway", nodeId, contact } as const]
      : [],
  );
  const silent = silentPeers(metrics, bounds).filter(({ nodeId }) => away.every((peer) => peer.nodeId !== nodeId));
  return [
    ...damageFindings(probe),
    ...leadershipFindings(probe, bounds),
    ...lagFindings(metrics.committedIndex - metrics.appliedIndex, bounds),
    ...diskFindings(observation, bounds),
    ...documentFindings(probe),
    ...backupTaskFindings(probe.details?.backups),
    ...backupAgeFindings(probe.details?.backups),
    ...away,
    ...reachFindings(observation),
    ...silent.map((peer) => ({ severity: "notice", kind: "peerSilent", ...peer }) as const),
    ...clockFindings(observation).map((finding) => ({ ...finding, severity: "notice" }) as const),
  ];
}

/** Findings about one member in a check of the whole cluster. */
export function memberFindings(
  { probe, unreachableCause: cause, lag = 0 }: MemberStatus,
  bounds: HealthBounds,
): readonly HealthFinding[] {
  if (probe.kind === "unreachable") return [unreachableFinding(probe, cause)];
  return [
    ...damageFindings(probe),
    ...leadershipFindings(probe, bounds),
    ...lagFindings(lag, bounds),
    ...diskFindings(probe.observation, bounds),
    ...documentFindings(probe),
    ...backupTaskFindings(probe.details?.backups),
  ];
}

export function unreachableFinding(failure: Unreachable, cause: UnreachableCause | undefined): HealthFinding {
  const { code, reason, isRemoved } = failure;
  if (absenceOf(failure) === "ticketRefused") return { severity: "fault", kind: "ticketRefused", reason };
  if (isRemoved) return { severity: "fault", kind: "removed" };
  if (code === "not_initialized") return { severity: "fault", kind: "noCluster" };
  return { severity: "fault", kind: "unreachable", reason, cause };
}

/** Findings about the cluster that no single member shows. */
export function clusterFindings(members: readonly MemberStatus[], bounds: HealthBounds): readonly HealthFinding[] {
  const probes = members.flatMap(({ probe }) => (probe.kind === "answered" ? [probe] : []));
  const answered = new Set(probes.map(({ metrics }) => metrics.nodeId));
  // Only silent members that did answer this check are reported here, because the others already have the finding
  // `unreachable`.
  const silent = probes
    .flatMap(({ metrics }) => silentPeers(metrics, bounds))
    .filter(({ nodeId }) => answered.has(nodeId))
    .map((peer) => ({ severity: "fault", kind: "peerSilent", ...peer }) as const);
  // Both nodes of a pair report the same drift. Keep one of the reports.
  const drifts = probes
    .flatMap(({ observation }) => clockFindings(observation))
    .filter(({ nodeId, besideNodeId }) => besideNodeId < nodeId || !answered.has(nodeId));
  const quorum = quorumFindings(members, (metrics) => hasWorkingLeader(metrics, bounds));
  return [...quorum, ...silent, ...drifts, ...backupAgeFindings(clusterBackupStatus(members))];
}

export function isHealthy(findings: readonly HealthFinding[]): boolean {
  return findings.every(({ severity }) => severity !== "fault");
}

/**
 * Like `isHealthy`, but `unknown` if every fault is something that this machine could not see, such as a member that
 * refuses the ticket.
 */
export function verdictOf(findings: readonly HealthFinding[]): "healthy" | "unhealthy" | "unknown" {
  if (isHealthy(findings)) return "healthy";
  if (findings.some(({ kind }) => kind === "membersUnknown")) return "unknown";
  const isBlind = findings.some(({ kind }) => kind === "quorumUnknown");
  const isUnseen = (finding: HealthFinding): boolean => {
    if (finding.kind !== "unreachable") return finding.kind === "ticketRefused" || finding.kind === "quorumUnknown";
    // A silent member counts as seen if a quorum answers, and none of those nodes hears it either.
    return finding.cause?.kind === "cutOff" || (isBlind && finding.cause?.kind !== "processGone");
  };
  return findings.every((finding) => finding.severity !== "fault" || isUnseen(finding)) ? "unknown" : "unhealthy";
}

function hasWorkingLeader({ leader, role, quorumAckAgeMs = 0 }: NodeMetrics, { silenceMsMax }: HealthBounds): boolean {
  return leader !== undefined && (role !== "leader" || quorumAckAgeMs <= silenceMsMax);
}

function leadershipFindings({ metrics, details }: Answered, bounds: HealthBounds): readonly HealthFinding[] {
  const { lastLogId, leader, quorumAckAgeMs: ageMs = 0 } = metrics;
  const waitingFor = details?.node?.waitingFor;
  if (leader === undefined) {
    const kind = lastLogId.index === 0 ? "noCluster" : "noLeader";
    return [{ severity: "fault", kind, ...(waitingFor !== undefined && { waitingFor }) }];
  }
  if (!hasWorkingLeader(metrics, bounds)) return [{ severity: "fault", kind: "quorumSilent", ageMs }];
  return waitingFor === undefined ? [] : [{ severity: "notice", kind: "waiting", waitingFor }];
}

function damageFindings({ metrics: { nodeId }, damage, details }: Answered): readonly HealthFinding[] {
  const findings: HealthFinding[] = [];
  if (damage !== undefined) findings.push({ severity: "fault", kind: "damaged", nodeId, damage });
  if (details === undefined) return findings;
  const { disputedWith: others, lostValues: count, lostKeys: keys, stateRepairs: repairs, failedComparisons } = details;
  if (others.length > 0) findings.push({ severity: "fault", kind: "stateDisputed", others });
  if (count > 0) findings.push({ severity: "fault", kind: "valuesLost", count, keys });
  for (const { task, reason } of details.failingTasks ?? []) {
    const finding =
      task === OTHER_CLUSTER_TASK ? ({ kind: "otherCluster" } as const) : ({ kind: "taskFailing", task } as const);
    findings.push({ severity: "fault", ...finding, reason });
  }
  if (details.space?.status === "full") {
    const { limit, reserveBytes, quota } = details.space;
    const limitBytes = limit === "quota" ? (quota?.quotaBytes ?? 0) : reserveBytes;
    findings.push({ severity: "fault", kind: "spaceFull", limit, limitBytes });
  }
  if (repairs > 0) findings.push({ severity: "notice", kind: "stateRepaired", repairs, failedComparisons });
  return findings;
}

function documentFindings({ stuckDocuments = [], heldBackDocuments = [] }: Answered): readonly HealthFinding[] {
  return [
    ...stuckDocuments.map((stuck) => ({ severity: "notice", kind: "documentStuck", ...stuck }) as const),
    ...heldBackDocuments.map((held) => ({ severity: "notice", kind: "documentHeldBack", ...held }) as const),
  ];
}

function lagFindings(lagEntries: number, { lagEntriesMax }: HealthBounds): readonly HealthFinding[] {
  return lagEntries > lagEntriesMax ? [{ severity: "fault", kind: "lagging", lagEntries }] : [];
}

function diskFindings(observation: NodeObservation | undefined, bounds: HealthBounds): readonly HealthFinding[] {
  const { diskAvailableBytes: availableBytes = Infinity } = observation ?? {};
  if (availableBytes >= bounds.diskBytesLow) return [];
  return [{ severity: availableBytes < bounds.diskBytesMin ? "fault" : "notice", kind: "diskLow", availableBytes }];
}

/**
 * Reports a node that another member could reach at none of its addresses. One working address is enough, because the
 * others may belong to networks that this member is not in.
 */
function reachFindings(observation: NodeObservation | undefined): readonly HealthFinding[] {
  const { nodeId: triedBy, addresses = [] } = observation?.reach ?? {};
  if (triedBy === undefined || addresses.some(({ contact }) => contact === "answering")) return [];
  return [
    {
      severity: "notice",
      kind: "unreached",
      triedBy,
      addresses: addresses.map(({ address }) => withoutToken(address)),
    },
  ];
}

function clockFindings(observation: NodeObservation | undefined) {
  if (observation === undefined) return [];
  return observation.peers.flatMap(({ nodeId, clock }) => {
    if (clock === undefined || clock.standing === "steady") return [];
    const severity = clock.standing === "alarming" ? "fault" : "notice";
    const { offsetMs } = clock;
    return [{ severity, kind: "clockDrift", nodeId, besideNodeId: observation.nodeId, offsetMs } as const];
  });
}

function silentPeers({ peers }: NodeMetrics, { silenceMsMax }: HealthBounds) {
  return peers.flatMap(({ nodeId, lastContactMs }) =>
    lastContactMs !== undefined && lastContactMs > silenceMsMax ? [{ nodeId, ageMs: lastContactMs }] : [],
  );
}
