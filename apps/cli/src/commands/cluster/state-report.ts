import { membersOf, printable, type Member } from "@aspenjs/operator/internal";
import type { ClusterState, LogId } from "@aspenjs/ports";
import { withoutToken } from "@aspenjs/runtime/internal";
import type { JsonValue, Report, TableView } from "../../output/report.ts";
import { itemTable } from "../../output/table.ts";
import { hostColumn, type HostNames } from "../../probe/host-names.ts";

/**
 * Reports the members and the leader. Every command that changes the membership prints this report.
 * @param outcome a line below the table that confirms the change
 */
export function stateReport(state: ClusterState, names: HostNames = new Map(), outcome?: string): Report {
  const members = membersOf(state);
  const leader = state.leader === undefined ? null : String(state.leader);
  const memberLines = members.map(({ nodeId, kind, peerId, addresses }) => ({
    nodeId: String(nodeId),
    hostName: names.get(nodeId) ?? null,
    kind,
    isLeader: nodeId === state.leader,
    peerId,
    addresses: addresses.map(withoutToken),
  }));
  const { clusterId, term, membershipLogId } = state;
  return {
    json: { clusterId, term, leader, membershipLogId: logIdJson(membershipLogId), members: memberLines },
    jsonLines: memberLines,
    table: (view) =>
      [
        memberTable(state, members, names, view),
        ...(outcome === undefined ? [] : [outcome]),
        `cluster ${clusterId}, term ${term}`,
      ].join("\n\n"),
    raw: () => members.map(({ nodeId }) => `${nodeId}\n`).join(""),
  };
}

function memberTable(state: ClusterState, members: readonly Member[], names: HostNames, view: TableView): string {
  return itemTable(members, view, {
    ID: ({ nodeId }) => nodeId,
    ...hostColumn(names),
    KIND: ({ nodeId, kind }) => (nodeId === state.leader ? `${kind}, leader` : kind),
    PEER: ({ peerId }) => peerId,
    ADDRESSES: ({ addresses }) => addressText(addresses),
  });
}

export function logIdJson({ term, index }: LogId): JsonValue {
  return { term, index };
}

/** Formats the addresses of a node without their tokens, and without the peer ID, which is the same in each of them. */
export function addressText(addresses: readonly string[]): string {
  return printable(addresses.map((address) => withoutToken(address).replace(/\/p2p\/[^/]+$/, "")).join(" "));
}
