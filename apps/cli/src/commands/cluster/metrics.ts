import type { NodeObservation, OwnReach } from "@aspenjs/kv";
import { formatBytes } from "@aspenjs/operator/internal";
import type { LatencySummary, LogId, NodeMetrics } from "@aspenjs/ports";
import { withoutToken } from "@aspenjs/runtime/internal";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import type { JsonValue, Report, TableView } from "../../output/report.ts";
import { formatFields, itemTable, right } from "../../output/table.ts";
import { hostColumn, labelOf, readHostNames, type HostNames } from "../../probe/host-names.ts";
import { observationOf } from "../../probe/node-probe.ts";
import { logIdJson } from "./state-report.ts";

export function clusterMetricsCommand(): AspenCommand {
  return new AspenCommand("metrics")
    .summary("show the metrics of one node")
    .description(
      "Shows the metrics of one node: its Raft state and latencies, the other members and their clocks as it sees them, and,\n" +
        "if it is the leader, the replication to each follower.",
    )
    .examples("aspen cluster metrics --endpoint 127.0.0.1:7601", "aspen cluster metrics -o json")
    .run(async (invocation) => {
      const report = await invocation.withClient(async (client) => {
        const metrics = await client.cluster.getMetrics();
        return metricsReport(metrics, await observationOf(client, metrics.nodeId), await readHostNames(client));
      });
      await invocation.print(report);
    });
}

function metricsReport(metrics: NodeMetrics, observation: NodeObservation | undefined, names: HostNames): Report {
  const fields = metricsFields(metrics);
  return {
    json: { ...metricsJson(metrics), observation: observation === undefined ? null : observationJson(observation) },
    table: (view) =>
      [
        formatFields([["node", labelOf(metrics.nodeId, names)], ...fields.slice(1)], view.style),
        ...replicationTable(metrics, names, view),
        ...(observation === undefined ? [] : observationTexts(observation, names, view)),
      ].join("\n\n"),
    raw: () => fields.map(([name, value]) => `${name.replaceAll(" ", "_")} ${value}\n`).join(""),
  };
}

function metricsJson(metrics: NodeMetrics): Readonly<Record<string, JsonValue>> {
  const { applyLatency, logWriteLatency } = metrics;
  return {
    nodeId: String(metrics.nodeId),
    role: metrics.role,
    term: metrics.term,
    vote: metrics.vote === undefined ? null : String(metrics.vote),
    leader: metrics.leader === undefined ? null : String(metrics.leader),
    lastLogId: logIdJson(metrics.lastLogId),
    committedIndex: metrics.committedIndex,
    appliedIndex: metrics.appliedIndex,
    snapshotLogId: logIdJson(metrics.snapshotLogId),
    purgedLogId: logIdJson(metrics.purgedLogId),
    peers: metrics.peers.map(({ nodeId, matchIndex, replication, lastContactMs }) => ({
      nodeId: String(nodeId),
      matchIndex,
      replication,
      lastContactMs: lastContactMs ?? null,
    })),
    quorumAckAgeMs: metrics.quorumAckAgeMs ?? null,
    proposalsInFlight: metrics.proposalsInFlight,
    readsWaiting: metrics.readsWaiting,
    applyLatency: { ...applyLatency },
    logWriteLatency: { ...logWriteLatency },
  };
}

function observationJson({ diskAvailableBytes, peers, reach }: NodeObservation): JsonValue {
  return {
    diskAvailableBytes: diskAvailableBytes ?? null,
    peers: peers.map(({ nodeId, contact, contactAgeMs, clock }) => ({
      nodeId: String(nodeId),
      contact,
      contactAgeMs,
      clock: clock === undefined ? null : { ...clock },
    })),
    reach:
      reach === undefined
        ? null
        : {
            nodeId: String(reach.nodeId),
            ageMs: reach.ageMs,
            addresses: reach.addresses.map(({ address, contact }) => ({ address: withoutToken(address), contact })),
          },
  };
}

/**
 * Returns the metrics as pairs of name and text. The `raw` format prints the same names, with underscores for spaces.
 */
function metricsFields(metrics: NodeMetrics): readonly (readonly [string, string])[] {
  return [
    ["node", String(metrics.nodeId)],
    ["role", metrics.role],
    ["term", String(metrics.term)],
    ["leader", String(metrics.leader ?? "-")],
    ["vote", String(metrics.vote ?? "-")],
    ["last log", logIdText(metrics.lastLogId)],
    ["committed", String(metrics.committedIndex)],
    ["applied", String(metrics.appliedIndex)],
    ["snapshot", logIdText(metrics.snapshotLogId)],
    ["purged", logIdText(metrics.purgedLogId)],
    ["quorum ack age", metrics.quorumAckAgeMs === undefined ? "-" : millisecondsText(metrics.quorumAckAgeMs)],
    ["proposals in flight", String(metrics.proposalsInFlight)],
    ["reads waiting", String(metrics.readsWaiting)],
    ["log write", latencyText(metrics.logWriteLatency)],
    ["apply", latencyText(metrics.applyLatency)],
  ];
}

/** Returns the table of each follower's replication progress, or nothing if the node is not the leader. */
function replicationTable({ peers }: NodeMetrics, names: HostNames, view: TableView): readonly string[] {
  if (peers.length === 0) return [];
  const table = itemTable(peers, view, {
    PEER: ({ nodeId }) => nodeId,
    ...hostColumn(names),
    MATCHED: right(({ matchIndex }) => matchIndex),
    REPLICATION: ({ replication }) => replication,
    "LAST CONTACT": ({ lastContactMs }) => (lastContactMs === undefined ? "never" : millisecondsText(lastContactMs)),
  });
  return [table];
}

function observationTexts(
  { diskAvailableBytes, peers, reach }: NodeObservation,
  names: HostNames,
  view: TableView,
): readonly string[] {
  const peerTable = itemTable(peers, view, {
    MEMBER: ({ nodeId }) => nodeId,
    ...hostColumn(names),
    SEEN: ({ contact }) => contact,
    "ROUND TRIP": right(({ clock }) => (clock === undefined ? "-" : `${clock.roundTripMs.toFixed(1)} ms`)),
    "CLOCK AHEAD": right(({ clock }) => (clock === undefined ? "-" : `${clock.offsetMs.toFixed(1)} ms`)),
    CLOCK: ({ clock }) => clock?.standing ?? "-",
  });
  return [
    ...(peers.length === 0 ? [] : [peerTable]),
    ...(reach === undefined ? [] : [reachTable(reach, view)]),
    ...(diskAvailableBytes === undefined ? [] : [`${formatBytes(diskAvailableBytes)} of disk space available`]),
  ];
}

/** Returns a table that shows whether another member can reach this node at each address that it announces. */
function reachTable({ nodeId, addresses }: OwnReach, view: TableView): string {
  return itemTable(addresses, view, {
    "OWN ADDRESS": ({ address }) => withoutToken(address),
    [`CONTACT FROM NODE ${nodeId}`]: ({ contact }) => contact,
  });
}

function logIdText({ term, index }: LogId): string {
  return index === 0 ? "-" : `index ${index}, term ${term}`;
}

function latencyText({ count, p50Ms, p99Ms, maxMs }: LatencySummary): string {
  if (count === 0) return "-";
  const [p50, p99, max] = [p50Ms, p99Ms, maxMs].map(millisecondsText);
  return `p50 ${p50}, p99 ${p99}, max ${max} (${count} measured)`;
}

function millisecondsText(durationMs: number): string {
  return `${durationMs < 10 ? durationMs.toFixed(2) : Math.round(durationMs)} ms`;
}
