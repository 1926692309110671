import {
  formatBytes,
  linksText,
  namedCauseText,
  placeOf,
  printable,
  type MemberStatus,
  type Probe,
} from "@aspenjs/operator/internal";
import type { NodeId, NodeMetrics } from "@aspenjs/ports";
import { withoutToken } from "@aspenjs/runtime/internal";
import { EXIT_CODES } from "../../exit-code.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import { limits } from "../../limits.ts";
import type { JsonValue, Report, Style, TableView } from "../../output/report.ts";
import { itemTable, right } from "../../output/table.ts";
import { probeMembers } from "../../probe/cluster-probe.ts";
import { hostNamesOf, labelOf, readHostNames } from "../../probe/host-names.ts";
import { probeMember } from "../../probe/node-probe.ts";
import { addressText, stateReport } from "./state-report.ts";

/** A narrower terminal gets the status in two tables. */
const WIDE_COLUMNS_MIN = 140;

export function clusterMembersCommand(): AspenCommand {
  return new AspenCommand("members")
    .summary("list the members")
    .description("Lists the members with their peer IDs and addresses, as one node knows them.")
    .examples("aspen cluster members", ["aspen cluster members -o jsonl", "one member per line"])
    .run(async (invocation) => {
      const [state, names] = await invocation.withClient((client) =>
        Promise.all([client.cluster.currentState(), readHostNames(client)]),
      );
      await invocation.print(stateReport(state, names));
    });
}

export function clusterStatusCommand(): AspenCommand {
  return new AspenCommand("status")
    .summary("show the status of every member")
    .description(
      "Connects to every member at its own address and shows its host, status and size of data. Exits with 4 when no\nleader answers.",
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
    table: (view) => [statusTable(members, view), ...problemText(members), `cluster ${clusterId}`].join("\n\n"),
    raw: () => members.map(({ member, probe }) => `${member.nodeId} ${roleOf(probe)}\n`).join(""),
  };
}

function statusTable(members: readonly MemberStatus[], view: TableView): string {
  const metric = (read: (metrics: NodeMetrics) => number) =>
    right(({ probe }: MemberStatus) => (probe.kind === "answered" ? read(probe.metrics) : "-"));
  const ID = ({ member }: MemberStatus) => member.nodeId;
  const identity = {
    ID,
    ...(hostNamesOf(members).size > 0 && { HOST: ({ hostName = "-" }: MemberStatus) => printable(hostName) }),
    KIND: ({ member }: MemberStatus) => member.kind,
    ROLE: (status: MemberStatus) => roleCell(status, view.style),
  };
  const progress = {
    TERM: metric(({ term }) => term),
    APPLIED: metric(({ appliedIndex }) => appliedIndex),
    COMMITTED: metric(({ committedIndex }) => committedIndex),
    LAST: metric(({ lastLogId }) => lastLogId.index),
    LAG: right(({ lag }: MemberStatus) => lag ?? "-"),
    LINKS: ({ probe }: MemberStatus) => linksText(probe.kind === "answered" ? probe.observation : undefined),
  };
  const DATA = right(({ probe }: MemberStatus) => {
    const dataBytes = summaryOf(probe)?.dataBytes;
    return dataBytes === undefined ? "-" : formatBytes(dataBytes);
  });
  const ADDRESSES = ({ member }: MemberStatus) => addressText(member.addresses);
  // Scripts count the columns up to ADDRESSES. A terminal cuts its last column, which should be that one.
  if (view.widthMax === undefined) return itemTable(members, view, { ...identity, ...progress, ADDRESSES, DATA });
  if (view.widthMax >= WIDE_COLUMNS_MIN) return itemTable(members, view, { ...identity, ...progress, DATA, ADDRESSES });
  const ADDRESS = ({ member }: MemberStatus) => placeOf({ member }) ?? "";
  const first = itemTable(members, view, { ...identity, DATA, ADDRESS });
  return `${first}\n\n${itemTable(members, view, { ID, ...progress })}`;
}

function summaryOf(probe: Probe) {
  return probe.kind === "answered" ? probe.details?.node : undefined;
}

function roleCell({ probe, unreachableCause: cause }: MemberStatus, style: Style): string {
  if (cause?.kind === "ticketRefused") return style.warning("unknown");
  const role = roleOf(probe);
  return probe.kind === "unreachable" ? style.bad(role) : role === "leader" ? style.good(role) : role;
}

/** One line for each member that has given no status or that waits, in one block; nothing if there is none. */
function problemText(members: readonly MemberStatus[]): readonly string[] {
  const names = hostNamesOf(members);
  const records = members.map(({ member }) => member);
  const nameOf = (nodeId: NodeId): string => labelOf(nodeId, names, records);
  const lines = members.flatMap(({ member, probe, unreachableCause: cause }) => {
    const node = `node ${nameOf(member.nodeId)}`;
    const waitingFor = summaryOf(probe)?.waitingFor;
    if (probe.kind === "answered") return waitingFor ? `${node} waits: ${printable(waitingFor)}` : [];
    if (probe.isRemoved) return `${node} runs, and says that it was removed`;
    const reason = cause?.kind === "ticketRefused" ? ` (${printable(probe.reason)})` : "";
    return cause === undefined ? [] : `${node} ${namedCauseText(cause, nameOf)}${reason}`;
  });
  return lines.length === 0 ? [] : [lines.join("\n")];
}

function roleOf(probe: Probe): string {
  return probe.kind === "answered" ? probe.metrics.role : "unreachable";
}

function statusJson({ member, probe, lag, unreachableCause: cause, hostName }: MemberStatus): JsonValue {
  const { nodeId, kind, peerId, addresses } = member;
  const identity = {
    nodeId: String(nodeId),
    hostName: hostName ?? null,
    kind,
    peerId,
    addresses: addresses.map(withoutToken),
  };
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
    dataBytes: summaryOf(probe)?.dataBytes ?? null,
    keyCount: summaryOf(probe)?.keyCount ?? null,
  };
}
