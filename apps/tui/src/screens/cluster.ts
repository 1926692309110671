/** The nodes at a glance, what is wrong with them and how to fix it, and the last elections. */
import type { NodeActivity } from "@aspenjs/kv";
import {
  backupAgeText,
  changesText,
  clusterBackupStatus,
  formatDuration,
  healthText,
  linksText,
  namedHealthText,
  placeOf,
  type Member,
} from "@aspenjs/operator/internal";
import { isIrohAddress, relayNodeOf } from "@aspenjs/ports/internal";
import {
  addLearnerDialog,
  initDialog,
  promoteDialog,
  removeDialog,
  replaceDialog,
  snapshotDialog,
  transferDialog,
} from "../actions/membership.ts";
import { rotateSecretDialog } from "../actions/rotate-secret.ts";
import { issueTicketDialog, revokeTicketDialog } from "../actions/tickets.ts";
import {
  findingsOf,
  isFresh,
  labelOf,
  leaderReading,
  statusesOf,
  unaskedNodes,
  type ClusterView,
  type NodeFinding,
  type NodeView,
} from "../state/cluster-view.ts";
import { LIST_START, moveInList, selectRow, type ListPosition } from "../state/list-position.ts";
import { toned, wrapText, type Line, type Part, type Tone } from "../view/line.ts";
import { mainAddress, shortAge, shortBytes } from "../view/short-text.ts";
import { tableLines, type TableColumn } from "../view/table.ts";
import { action, DELETE_KEYS, rowActions, type Screen, type ScreenContext } from "./screen.ts";
import { textLines } from "./unread.ts";

export interface ClusterScreenState {
  readonly list: ListPosition;
}

/** The address is dropped and never cut, because the addresses of a cluster often differ only at their ends. */
const COLUMNS: readonly TableColumn[] = [
  { heading: "ID" },
  { heading: "HOST", widthMin: 24 },
  { heading: "ROLE" },
  { heading: "TERM", align: "right", dropOrder: 5 },
  { heading: "APPLIED", align: "right", dropOrder: 3 },
  { heading: "LAG", align: "right" },
  { heading: "BEAT", align: "right", dropOrder: 1 },
  { heading: "CLOCK", align: "right", dropOrder: 6 },
  { heading: "DISK", align: "right", dropOrder: 7 },
  { heading: "UP", align: "right", dropOrder: 8 },
  { heading: "RELEASE", dropOrder: 4 },
  { heading: "ADDRESS", dropOrder: 2 },
];
const ROLE_COLUMN = 2;

const ELECTIONS_SHOWN = 5;
const CLOCK_STEP_MS = 10;
const nodeAction = rowActions(selectedMember);

export const clusterScreen: Screen<ClusterScreenState> = {
  name: "cluster",
  aliases: ["nodes", "members"],
  title: "Cluster",
  writeAccess: "admin",
  initial: { list: LIST_START },
  bindings: [
    {
      keys: ["up", "down", "k", "j", "home", "end"],
      does: "select a node",
      run: (state, context, press) => {
        const extent = { count: context.cluster.nodes.length, rows: nodeRowsOf(context) };
        return { state: { list: moveInList(state.list, press, extent) ?? state.list } };
      },
    },
    {
      keys: ["enter"],
      does: "show the log of the node",
      hint: "log",
      run: (state, context) => {
        const member = selectedMember(state, context);
        return member === undefined
          ? { state }
          : { state, open: { screen: "events", target: `node:${member.nodeId}` } };
      },
    },
    nodeAction(["t"], "transfer leadership to the node", "lead", transferDialog),
    action(["a"], "add a learner", "add", addLearnerDialog),
    nodeAction(["p"], "promote the learner to a voter", "promote", promoteDialog),
    nodeAction(DELETE_KEYS, "remove the node from the cluster", "remove", removeDialog),
    nodeAction(["r"], "replace the node with another one", "replace", replaceDialog),
    nodeAction(["s"], "take a snapshot on the node", "snapshot", snapshotDialog),
    action(["T"], "issue a ticket", "ticket", issueTicketDialog),
    action(["V"], "revoke a ticket", undefined, revokeTicketDialog),
    action(["S"], "rotate the cluster secret", undefined, (_state, { cluster }) => rotateSecretDialog(cluster)),
    action(["i"], "create a cluster of new nodes", undefined, initDialog),
  ],
  lines: (state, context) => {
    const { cluster, columns, appearance } = context;
    if (cluster.nodes.length === 0) return unconnectedLines(cluster, columns);
    const room = nodeRowsOf(context);
    const { selected, top } = selectRow(state.list, state.list.selected, { count: cluster.nodes.length, rows: room });
    const rows = cluster.nodes.slice(top, top + room).map((node) => nodeCells(node, context));
    const table = tableLines(COLUMNS, rows, { columns, appearance, selected: selected - top });
    return [
      ...table,
      [],
      ...backupLines(context),
      ...healthLines(context),
      [],
      ...linkLines(cluster),
      ...electionLines(context),
    ];
  },
};

/** Returns how many rows the table of nodes may take, so that a large cluster leaves room for the health findings. */
function nodeRowsOf({ rows }: ScreenContext): number {
  return Math.max(3, Math.floor(rows * 0.6));
}

/** Returns the member in the selected row, or `undefined` while no member is known. */
function selectedMember({ list }: ClusterScreenState, { cluster: { nodes } }: ScreenContext): Member | undefined {
  return nodes[Math.min(list.selected, nodes.length - 1)]?.member;
}

function unconnectedLines({ connection, ticketSource }: ClusterView, columns: number): readonly Line[] {
  if (connection.kind === "noCluster") {
    const { waitingFor } = connection;
    if (waitingFor !== undefined) {
      const { problem, remedy } = healthText({ severity: "fault", kind: "noCluster", waitingFor });
      return [
        [],
        ...textLines(`The node ${problem}`, "warning", { columns }),
        ...textLines(remedy, "faint", { columns }),
      ];
    }
    return [[], ["The nodes run, and do not belong to a cluster yet. Press w and then i to create one."]];
  }
  const problem = connection.kind === "connecting" ? connection.problem : undefined;
  if (problem === undefined) return [[], ["Connecting to the cluster."]];
  return [
    [],
    ...wrapText(problem, columns).map((line): Line => [toned("bad", line)]),
    ...textLines(`The ticket is from ${ticketSource}. The dashboard tries again every second.`, undefined, { columns }),
  ];
}

function nodeCells(node: NodeView, context: ScreenContext): readonly Part[] {
  const { member, reading } = node;
  const { nowMs, cluster } = context;
  const { nodeId, addresses } = member;
  const release = cluster.registry.find((known) => known.nodeId === nodeId)?.software?.release ?? "-";
  const address = mainAddress(addresses) ?? "-";
  const names = [String(nodeId), placeOf(node) ?? "-"];
  if (reading === undefined) {
    return [...names, absencePart(node, context), "-", "-", "-", "-", "-", "-", "-", release, address];
  }
  const isOld = !isFresh(reading, nowMs);
  const { metrics, observation } = reading.answer;
  const committed = Math.max(...cluster.nodes.map((other) => other.reading?.answer.metrics.committedIndex ?? 0));
  const disk = observation?.diskAvailableBytes;
  const cells: readonly Part[] = [
    ...names,
    isOld ? absencePart(node, context) : rolePart(metrics.role),
    String(metrics.term),
    String(metrics.appliedIndex),
    String(Math.max(0, committed - metrics.appliedIndex)),
    heartbeatText(nodeId, context),
    clockText(nodeId, context),
    disk === undefined ? "-" : shortBytes(disk),
    reading.activity === undefined ? "-" : shortAge(reading.activity.uptimeMs),
    release,
    address,
  ];
  // The numbers of a node that no longer answers are dimmed. Its role cell stays bright, because it shows their age.
  return isOld
    ? cells.map((cell, at) => (at === ROLE_COLUMN || typeof cell !== "string" ? cell : toned("faint", cell)))
    : cells;
}

/**
 * Says what was seen of a node that has no recent answer, and for how long. Only a node whose machine refuses the
 * connection is known to be gone.
 */
function absencePart({ member, reading, failure }: NodeView, { cluster, nowMs }: ScreenContext): Part {
  const age = reading === undefined ? "" : ` ${shortAge(nowMs - reading.atMs)}`;
  if (failure === undefined) return toned("faint", `asking${age}`);
  if (failure.isRemoved) return toned("bad", "removed");
  const status = statusesOf(cluster, nowMs).find((other) => other.member.nodeId === member.nodeId);
  const cause = status?.unreachableCause?.kind;
  if (cause === "processGone") return toned("bad", `gone${age}`);
  if (cause === "ticketRefused") return toned("warning", "refuses ticket");
  if (cause === "full") return toned("warning", "full of clients");
  return toned("warning", `not reached${age}`);
}

function rolePart(role: string): Part {
  if (role === "leader") return toned("good", role);
  return role === "candidate" || role === "preCandidate" ? toned("warning", "candidate") : role;
}

/**
 * Returns the time since the leader last heard from the node, or for the leader itself, since a quorum last answered.
 */
function heartbeatText(nodeId: number, { cluster, nowMs }: ScreenContext): string {
  const metrics = leaderReading(cluster, nowMs)?.answer.metrics;
  const ageMs =
    metrics?.nodeId === nodeId
      ? metrics.quorumAckAgeMs
      : metrics?.peers.find((peer) => peer.nodeId === nodeId)?.lastContactMs;
  return ageMs === undefined ? "-" : shortAge(ageMs);
}

/** How far the node's wall clock is ahead of the leader's. */
function clockText(nodeId: number, { cluster, nowMs }: ScreenContext): Part {
  const answer = leaderReading(cluster, nowMs)?.answer;
  const clock = answer?.observation?.peers.find((peer) => peer.nodeId === nodeId)?.clock;
  if (clock === undefined) return "-";
  const tones: Readonly<Record<string, Tone | undefined>> = { drifting: "warning", alarming: "bad" };
  return { text: offsetText(clock.offsetMs), tone: tones[clock.standing] };
}

/** Formats a clock offset in steps of 10 ms, because smaller differences are noise of the measurement. */
function offsetText(offsetMs: number): string {
  const distanceMs = Math.abs(offsetMs);
  if (distanceMs < CLOCK_STEP_MS) return `<${CLOCK_STEP_MS}ms`;
  const sign = offsetMs < 0 ? "-" : "+";
  if (distanceMs >= 10_000) return `${sign}${shortAge(distanceMs)}`;
  return `${sign}${Math.round(distanceMs / CLOCK_STEP_MS) * CLOCK_STEP_MS}ms`;
}

/**
 * Returns the lines that say how each node reaches the others, or none unless a member has an iroh or relay address.
 */
function linkLines(cluster: ClusterView): readonly Line[] {
  const { nodes } = cluster;
  const addresses = nodes.flatMap(({ member }) => member.addresses);
  if (!addresses.some((address) => isIrohAddress(address) || relayNodeOf(address) !== undefined)) return [];
  const lines = nodes.map(({ member, reading, failure }) => [
    `  node ${labelOf(cluster, member.nodeId)}  ${linksText(failure === undefined ? reading?.answer.observation : undefined)}`,
  ]);
  return [[toned("strong", "Links")], ...lines, []];
}

function backupLines({ cluster, nowMs }: ScreenContext): readonly Line[] {
  const status = clusterBackupStatus(statusesOf(cluster, nowMs));
  if (status === undefined) return [];
  const changes = status.changes === undefined ? [] : [[toned("strong", "Changes "), changesText(status.changes)]];
  return [[toned("strong", "Backup  "), backupAgeText(status)], ...changes];
}

function healthLines(context: ScreenContext): readonly Line[] {
  const findings = findingsOf(context.cluster, context.nowMs);
  if (findings.length > 0) {
    return [[toned("strong", "Health")], ...findings.flatMap((found) => findingLines(found, context))];
  }
  const isKnown = unaskedNodes(context.cluster, context.nowMs).length === 0;
  const verdict = isKnown
    ? toned("good", "all members are healthy")
    : toned("faint", "not all members have answered yet");
  return [[toned("strong", "Health  "), verdict]];
}

function findingLines({ nodeId, finding }: NodeFinding, { cluster, columns }: ScreenContext): readonly Line[] {
  const { problem, remedy } = namedHealthText(finding, (other) => labelOf(cluster, other));
  const tone = finding.severity === "fault" ? "bad" : "warning";
  const subject = nodeId === undefined ? "" : `node ${labelOf(cluster, nodeId)} `;
  const [first = "", ...more] = wrapText(`${subject}${problem}`, columns - 10);
  return [
    ["  ", toned(tone, finding.severity.padEnd(8)), first],
    ...more.map((line): Line => [" ".repeat(10), line]),
    ...wrapText(remedy, columns - 10).map((line): Line => [" ".repeat(10), toned("faint", line)]),
  ];
}

/** Lists the last elections as the node with the longest uptime reports them, because it has seen the most. */
function electionLines({ cluster, nowMs }: ScreenContext): readonly Line[] {
  const [witness] = cluster.nodes
    .flatMap(({ reading }) => (reading?.activity === undefined ? [] : [{ reading, activity: reading.activity }]))
    .toSorted((left, right) => right.activity.uptimeMs - left.activity.uptimeMs);
  if (witness === undefined) return [];
  const elections = electionsIn(witness.activity, nowMs - witness.reading.atMs);
  return [
    [toned("strong", "Elections")],
    ...elections.slice(0, ELECTIONS_SHOWN).map(({ term, leader, ageMs, gapMs }): Line => {
      const gap = gapMs === undefined ? "" : `, after ${formatDuration(gapMs)} without a leader`;
      return [`  term ${term}  node ${labelOf(cluster, leader)}  `, toned("faint", `${shortAge(ageMs)} ago${gap}`)];
    }),
  ];
}

/**
 * Returns the elections that a node has seen, newest first, each with the time that the cluster had no leader before
 * it.
 */
function electionsIn({ leaderChanges }: NodeActivity, sinceMs: number) {
  const elections = leaderChanges.flatMap(({ term, leader, ageMs }, at) => {
    if (leader === undefined) return [];
    const before = leaderChanges[at - 1];
    const gapMs = before?.leader === undefined && before !== undefined ? before.ageMs - ageMs : undefined;
    return [{ term, leader, ageMs: ageMs + sinceMs, gapMs }];
  });
  return elections.toReversed();
}
