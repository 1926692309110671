import { linksText, unreachableCauseText, type MemberStatus, type Probe } from "@aspenjs/operator/internal";
import type { NodeMetrics } from "@aspenjs/ports";
import { withoutToken } from "@aspenjs/runtime/internal";
import { EXIT_CODES } from "../../exit-code.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import { limits } from "../../limits.ts";
import type { JsonValue, Report, Style, TableView } from "../../output/report.ts";
import { itemTable, right } from "../../output/table.ts";
import { probeMembers } from "../../probe/cluster-probe.ts";
import { probeMember } from "../../probe/node-probe.ts";
import { addressText, stateReport } from "./state-report.ts";

export function clusterMembersCommand(): AspenCommand {
  return new AspenCommand("members")
    .summary("list the members")
    .description("Lists the members with their peer IDs and addresses, as one node knows them.")
    .examples("aspen cluster members", ["aspen cluster members -o jsonl", "one member per line"])
    .run(async (invocation) => {
      const state = await invocation.withClient(({ cluster }) => cluster.currentState());
      await invocation.print(stateReport(state));
    });
}

export function clusterStatusCommand(): AspenCommand {
  return new AspenCommand("status")
    .summary("show the status of every member")
    .description(
      "Connects to every member at its own address and shows its status. Exits with 4 when no leader answers.",
    )
    .examples("aspen cluster status", ["aspen cluster status -o jsonl", "one member per line"])
    .run(async (invocation) => {
      const state = await invocation.withClient(({ cluster }) => cluster.currentState());
      const ticket = await invocation.findTicket();
      const options = { ticket, deadlineMs: Math.min(invocation.options.deadlineMs, limits.statusProbeMs) };
      const members = await probeMembers(state, (member) => probeMember(invocation.host, member, options));
      await invocation.print(statusReport(state.clusterId, members));
      const hasLeader = members.some(({ probe }) => roleOf(probe) === "leader");
      return hasLeader ? EXIT_CODES.ok : EXIT_CODES.unavailable;
    });
}

function statusReport(clusterId: string, members: readonly MemberStatus[]): Report {
  const lines = members.map(statusJson);
  return {
    json: { clusterId, nodes: lines },
    jsonLines: lines,
    table: (view) => [statusTable(members, view), ...unreachableText(members), `cluster ${clusterId}`].join("\n\n"),
    raw: () => members.map(({ member, probe }) => `${member.nodeId} ${roleOf(probe)}\n`).join(""),
  };
}

function statusTable(members: readonly MemberStatus[], view: TableView): string {
  const metric = (read: (metrics: NodeMetrics) => number) =>
    right(({ probe }: MemberStatus) => (probe.kind === "answered" ? read(probe.metrics) : "-"));
  return itemTable(members, view, {
    ID: ({ member }) => member.nodeId,
    KIND: ({ member }) => member.kind,
    ROLE: ({ probe }) => roleCell(probe, view.style),
    TERM: metric(({ term }) => term),
    APPLIED: metric(({ appliedIndex }) => appliedIndex),
    COMMITTED: metric(({ committedIndex }) => committedIndex),
    LAST: metric(({ lastLogId }) => lastLogId.index),
    LAG: right(({ lag }) => lag ?? "-"),
    LINKS: ({ probe }) => linksText(probe.kind === "answered" ? probe.observation : undefined),
    ADDRESSES: ({ member }) => addressText(member.addresses),
  });
}

function roleCell(probe: Probe, style: Style): string {
  const role = roleOf(probe);
  return probe.kind === "unreachable" ? style.bad(role) : role === "leader" ? style.good(role) : role;
}

/** One line for each unreachable member, in one block; nothing if all members answer. */
function unreachableText(members: readonly MemberStatus[]): readonly string[] {
  const lines = members.flatMap(({ member, unreachableCause: cause }) =>
    cause === undefined ? [] : [`node ${member.nodeId} ${unreachableCauseText(cause)}`],
  );
  return lines.length === 0 ? [] : [lines.join("\n")];
}

function roleOf(probe: Probe): string {
  return probe.kind === "answered" ? probe.metrics.role : "unreachable";
}

function statusJson({ member, probe, lag, unreachableCause: cause }: MemberStatus): JsonValue {
  const { nodeId, kind, peerId, addresses } = member;
  const identity = { nodeId: String(nodeId), kind, peerId, addresses: addresses.map(withoutToken) };
  if (probe.kind === "unreachable") {
    return { ...identity, state: "unreachable", code: probe.code, absence: cause?.kind ?? null };
  }
  const { role, term, appliedIndex, committedIndex, lastLogId } = probe.metrics;
  const links = (probe.observation?.peers ?? []).flatMap((peer) =>
    peer.link ? [{ nodeId: String(peer.nodeId), link: peer.link }] : [],
  );
  return {
    ...identity,
    state: "answered",
    role,
    term,
    appliedIndex,
    committedIndex,
    lastIndex: lastLogId.index,
    lag,
    links,
  };
}
