import type { RegisteredNode, RegisteredStatus } from "@aspenjs/kv";
import { printable } from "@aspenjs/operator/internal";
import { withoutToken } from "@aspenjs/runtime/internal";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import type { JsonValue, Report, Style, TableView } from "../../output/report.ts";
import { itemTable, right } from "../../output/table.ts";
import { hostColumn, readHostNames, type HostNames } from "../../probe/host-names.ts";
import { addressText } from "./state-report.ts";

export function clusterNodesCommand(): AspenCommand {
  return new AspenCommand("nodes")
    .summary("list current and former members with their status and release")
    .description(
      "Lists the node registry of the cluster: all members, and the nodes that were removed. The status is one of\n" +
        "  starting  a member that no leader has contacted yet\n" +
        "  online    a member that answers the leader; LAST SEEN is up to a minute old\n" +
        "  stopped   a member that has announced its shutdown\n" +
        "  offline   a member that stopped answering without notice\n" +
        "  removed   a former member\n" +
        "  unknown   the status is not being updated, for example because there is no leader",
    )
    .examples("aspen cluster nodes", ["aspen cluster nodes -o jsonl", "one node per line, with peer IDs"])
    .run(async (invocation) => {
      const [nodes, names] = await invocation.withClient((client) =>
        Promise.all([client.listNodes(), readHostNames(client)]),
      );
      await invocation.print(nodesReport(nodes, names));
    });
}

function nodesReport(nodes: readonly RegisteredNode[], names: HostNames): Report {
  const lines = nodes.map((node) => nodeJson(node, names));
  return {
    json: { nodes: lines },
    jsonLines: lines,
    table: (view) => nodeTable(nodes, names, view),
    raw: () => nodes.map(({ nodeId, status }) => `${nodeId} ${status}\n`).join(""),
  };
}

function nodeTable(nodes: readonly RegisteredNode[], names: HostNames, view: TableView): string {
  return itemTable(nodes, view, {
    ID: ({ nodeId }) => nodeId,
    ...hostColumn(names),
    STATUS: ({ status }) => statusCell(status, view.style),
    RELEASE: ({ software }) => printable(software?.release ?? "-"),
    DATA: right(({ software }) => software?.dataVersion ?? "-"),
    "LAST SEEN": ({ lastSeenWallMs }) => (lastSeenWallMs === undefined ? "-" : wholeSeconds(timeText(lastSeenWallMs))),
    ADDRESSES: ({ addresses }) => addressText(addresses),
  });
}

function statusCell(status: RegisteredStatus, style: Style): string {
  if (status === "offline") return style.bad(status);
  return status === "online" ? style.good(status) : status;
}

function nodeJson(
  { nodeId, status, peerId, software, lastSeenWallMs, addresses }: RegisteredNode,
  names: HostNames,
): JsonValue {
  return {
    nodeId: String(nodeId),
    hostName: names.get(nodeId) ?? null,
    status,
    peerId,
    release: software?.release ?? null,
    dataVersion: software?.dataVersion ?? null,
    lastSeen: lastSeenWallMs === undefined ? null : timeText(lastSeenWallMs),
    addresses: addresses.map(withoutToken),
  };
}

/**
 * Formats a time in ISO form. A node whose clock is far off can report a time that `Date` cannot hold, which is printed
 * as a number.
 */
function timeText(wallMs: number): string {
  const date = new Date(wallMs);
  return Number.isNaN(date.getTime()) ? String(wallMs) : date.toISOString();
}

function wholeSeconds(isoTime: string): string {
  return isoTime.replace("T", " ").replace(/\.\d+Z$/, "Z");
}
