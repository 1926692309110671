/**
 * What the dashboard knows of the cluster, built from the answers of its nodes. Answers are kept when a node no longer
 * responds; their age tells that they are old.
 */
import type { NodeActivity, RegisteredNode } from "@aspenjs/kv";
import {
  clusterFindings,
  HEALTH_BOUNDS_DEFAULT,
  memberFindings,
  membersOf,
  memberStatuses,
  nodeLabel,
  placeOf,
  type Answered,
  type HealthFinding,
  type Member,
  type MemberStatus,
  type ProbedMember,
  type Unreachable,
} from "@aspenjs/operator/internal";
import type { ClusterState, NodeId, Term } from "@aspenjs/ports";
import { limits } from "../limits.ts";
import { FULL_SCOPE, type TicketScope } from "./ticket-scope.ts";

/** The last answer of a node. */
export interface NodeReading {
  readonly answer: Answered;
  /** The node's request counters and latencies, or `undefined` if its release does not report them. */
  readonly activity: NodeActivity | undefined;
  readonly atMs: number;
  /** The rates of writes and reads between the node's previous answer and this one. */
  readonly writesPerSecond: number | undefined;
  readonly readsPerSecond: number | undefined;
}

export interface NodeView {
  readonly member: Member;
  /** The name of the node's host, as it was last reported. It is kept while no node answers. */
  readonly hostName: string | undefined;
  readonly reading: NodeReading | undefined;
  /** Why the last poll of the node got no answer, or `undefined` if it got one. */
  readonly failure: Unreachable | undefined;
}

/** One second of the charts. Numbers that no node has reported are `undefined`. */
export interface Sample {
  readonly writesPerSecond: number | undefined;
  readonly readsPerSecond: number | undefined;
  readonly writeMs: Percentiles | undefined;
  readonly readMs: Percentiles | undefined;
  readonly logWriteMs: Percentiles | undefined;
  readonly applyMs: Percentiles | undefined;
  readonly proposalsInFlight: number | undefined;
  readonly readsWaiting: number | undefined;
  readonly memoryBytes: Readonly<Record<NodeId, number>>;
}

export interface Percentiles {
  readonly p50: number;
  readonly p99: number;
}

export type Connection =
  | { readonly kind: "connecting"; readonly problem: string | undefined }
  | { readonly kind: "connected" }
  /** The nodes refuse the ticket: it has expired or was revoked, or its secret was retired. */
  | { readonly kind: "refused"; readonly problem: string }
  /** The nodes answer, and do not belong to a cluster yet. With `waitingFor`, they try to form one by themselves. */
  | { readonly kind: "noCluster"; readonly waitingFor?: string | undefined };

export interface ClusterView {
  readonly connection: Connection;
  readonly clusterId: string | undefined;
  /** Where the ticket was found, such as a file or a variable, to name in messages. */
  readonly ticketSource: string;
  readonly ticket: TicketScope;
  readonly nodes: readonly NodeView[];
  /** The registered nodes: members and former members. The list is empty if the cluster's release keeps no registry. */
  readonly registry: readonly RegisteredNode[];
  /** The samples for the charts, one per second, oldest first. */
  readonly samples: readonly Sample[];
}

export const CLUSTER_UNKNOWN: ClusterView = {
  connection: { kind: "connecting", problem: undefined },
  clusterId: undefined,
  ticketSource: "",
  ticket: FULL_SCOPE,
  nodes: [],
  registry: [],
  samples: [],
};

export function withState(view: ClusterView, state: ClusterState): ClusterView {
  const nodes = membersOf(state).map((member) => {
    const known = view.nodes.find((node) => node.member.nodeId === member.nodeId);
    return { hostName: known?.hostName, reading: known?.reading, failure: known?.failure, member };
  });
  return { ...view, connection: { kind: "connected" }, clusterId: state.clusterId, nodes };
}

/** Notes that the ticket is refused. The members are forgotten, because their last answers would only grow old. */
export function withRefusal(view: ClusterView, problem: string): ClusterView {
  return { ...view, connection: { kind: "refused", problem }, nodes: [] };
}

export interface NodeAnswer {
  readonly answer: Answered;
  readonly activity: NodeActivity | undefined;
}

export function withAnswer(view: ClusterView, nodeId: NodeId, given: NodeAnswer, nowMs: number): ClusterView {
  const answered = updateNode(view, nodeId, (node) => {
    const { reading } = node;
    const elapsedMs = nowMs - (reading?.atMs ?? nowMs);
    const rate = (now: number | undefined, before: number | undefined): number | undefined => {
      if (now === undefined || before === undefined || elapsedMs <= 0) return undefined;
      // A node's counters restart at zero with its process, so a negative difference counts as zero.
      return (Math.max(0, now - before) * 1_000) / elapsedMs;
    };
    return {
      ...node,
      failure: undefined,
      reading: {
        ...given,
        atMs: nowMs,
        writesPerSecond: rate(given.activity?.writes.count, reading?.activity?.writes.count),
        readsPerSecond: rate(given.activity?.reads.count, reading?.activity?.reads.count),
      },
    };
  });
  const statuses = statusesOf(answered, nowMs);
  const nodes = answered.nodes.map((node) => {
    const status = statuses.find(({ member }) => member.nodeId === node.member.nodeId);
    return { ...node, hostName: status?.hostName ?? node.hostName };
  });
  return { ...answered, nodes };
}

/** Names a node by its id and its host, as in `1234 (db-1)`. A node that is no member has only its id. */
export function labelOf({ nodes }: ClusterView, nodeId: NodeId): string {
  const node = nodes.find(({ member }) => member.nodeId === nodeId);
  return nodeLabel(nodeId, node && placeOf(node));
}

export function withFailure(view: ClusterView, nodeId: NodeId, failure: Unreachable): ClusterView {
  return updateNode(view, nodeId, (node) => ({ ...node, failure }));
}

function updateNode(view: ClusterView, nodeId: NodeId, update: (node: NodeView) => NodeView): ClusterView {
  return { ...view, nodes: view.nodes.map((node) => (node.member.nodeId === nodeId ? update(node) : node)) };
}

/** Returns the last answer of each node that has answered recently. */
export function freshReadings({ nodes }: ClusterView, nowMs: number): readonly NodeReading[] {
  return nodes.flatMap(({ reading }) => (reading !== undefined && isFresh(reading, nowMs) ? [reading] : []));
}

export function isFresh({ atMs }: NodeReading, nowMs: number): boolean {
  return nowMs - atMs <= limits.freshMs;
}

/** Whether members have been asked, and none has answered recently. */
export function isCutOff(view: ClusterView, nowMs: number): boolean {
  const isAsked = view.nodes.every(({ reading, failure }) => reading !== undefined || failure !== undefined);
  return view.nodes.length > 0 && isAsked && freshReadings(view, nowMs).length === 0;
}

export interface Leadership {
  readonly leader: NodeId;
  readonly term: Term;
}

/**
 * Returns the node that claims to be the leader, and its term. If several do, the highest term wins, because a deposed
 * leader may not know it yet.
 */
export function leadershipOf(view: ClusterView, nowMs: number): Leadership | undefined {
  const leaders = freshReadings(view, nowMs)
    .map(({ answer }) => answer.metrics)
    .filter(({ role }) => role === "leader")
    .toSorted((left, right) => right.term - left.term);
  const [latest] = leaders;
  return latest === undefined ? undefined : { leader: latest.nodeId, term: latest.term };
}

export function leaderReading(view: ClusterView, nowMs: number): NodeReading | undefined {
  const leader = leadershipOf(view, nowMs)?.leader;
  return view.nodes.find(({ member }) => member.nodeId === leader)?.reading;
}

/** Adds the current second to the charts. */
export function withSample(view: ClusterView, nowMs: number): ClusterView {
  const readings = freshReadings(view, nowMs);
  const leader = leadershipOf(view, nowMs)?.leader;
  const leading = readings.find(({ answer }) => answer.metrics.nodeId === leader);
  const metrics = leading?.answer.metrics;
  const memory = readings.flatMap(({ answer, activity }) =>
    activity?.memoryBytes === undefined ? [] : [[answer.metrics.nodeId, activity.memoryBytes] as const],
  );
  const sample: Sample = {
    writesPerSecond: sumOf(readings.map(({ writesPerSecond }) => writesPerSecond)),
    readsPerSecond: sumOf(readings.map(({ readsPerSecond }) => readsPerSecond)),
    writeMs: percentilesOf(leading?.activity?.writes),
    readMs: percentilesOf(leading?.activity?.reads),
    logWriteMs: percentilesOf(metrics?.logWriteLatency),
    applyMs: percentilesOf(metrics?.applyLatency),
    proposalsInFlight: metrics?.proposalsInFlight,
    readsWaiting: metrics?.readsWaiting,
    memoryBytes: Object.fromEntries(memory),
  };
  return { ...view, samples: [...view.samples, sample].slice(-limits.historySamples) };
}

function sumOf(values: readonly (number | undefined)[]): number | undefined {
  const known = values.filter((value) => value !== undefined);
  return known.length === 0 ? undefined : known.reduce((sum, value) => sum + value, 0);
}

function percentilesOf(latency: { readonly p50Ms: number; readonly p99Ms: number } | undefined) {
  return latency === undefined ? undefined : { p50: latency.p50Ms, p99: latency.p99Ms };
}

export interface NodeFinding {
  /** The node that the finding is about, or `undefined` if it is about the whole cluster. */
  readonly nodeId: NodeId | undefined;
  readonly finding: HealthFinding;
}

/**
 * Returns the status of each member, from its recent answer or from the failure of its last poll. A member that has
 * neither is left out.
 */
export function statusesOf({ nodes }: ClusterView, nowMs: number): readonly MemberStatus[] {
  const probed = nodes.flatMap(({ member, reading, failure }): readonly ProbedMember[] => {
    if (reading !== undefined && isFresh(reading, nowMs)) return [{ member, probe: reading.answer }];
    return failure === undefined ? [] : [{ member, probe: failure }];
  });
  return memberStatuses(probed);
}

/** Returns the members whose poll is still under way: they have neither answered recently nor failed. */
export function unaskedNodes({ nodes }: ClusterView, nowMs: number): readonly NodeView[] {
  return nodes.filter(
    ({ reading, failure }) => failure === undefined && !(reading !== undefined && isFresh(reading, nowMs)),
  );
}

/** What `aspen health --cluster` would say, faults first. */
export function findingsOf(view: ClusterView, nowMs: number): readonly NodeFinding[] {
  const statuses = statusesOf(view, nowMs);
  // The quorum of a part of the members says nothing about the cluster.
  const whole = statuses.length === view.nodes.length ? clusterFindings(statuses, HEALTH_BOUNDS_DEFAULT) : [];
  const findings = [
    ...whole.map((finding) => ({ nodeId: undefined, finding })),
    ...statuses.flatMap((status) =>
      memberFindings(status, HEALTH_BOUNDS_DEFAULT).map((finding) => ({ nodeId: status.member.nodeId, finding })),
    ),
  ];
  const isFault = ({ finding }: NodeFinding): boolean => finding.severity === "fault";
  return [...findings.filter(isFault), ...findings.filter((found) => !isFault(found))];
}
