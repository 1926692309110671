/** Gives nodes the names of their hosts in the output. A node whose host is not known is shown with its address. */
import type { StateDetails } from "@aspenjs/kv";
import { nodeLabel, placeOf, printable, type MemberStatus } from "@aspenjs/operator/internal";
import type { NodeId, NodeRecord } from "@aspenjs/ports";
import type { ClusterClient } from "../terminal/host.ts";
import { ignoreRefusal } from "./node-probe.ts";

export type HostNames = ReadonlyMap<NodeId, string>;

/** Names are a convenience, so a command waits only this long for them. */
const DEADLINE_MS = 1_000;

/** Asks the connected node for the name of its host, and for those of the members that it has met. */
export async function readHostNames(client: ClusterClient): Promise<HostNames> {
  const check = await client.checkState({ deadlineMs: DEADLINE_MS, withDetails: true }).catch(ignoreRefusal);
  return check === undefined ? new Map() : hostNamesIn(check.nodeId, check.details);
}

/** Reads what `labelOf` needs. Call it before a change, because the cluster forgets a node that it has removed. */
export async function readLabels(client: ClusterClient) {
  const [names, state] = await Promise.all([
    readHostNames(client),
    client.cluster.currentState({ deadlineMs: DEADLINE_MS }).catch(ignoreRefusal),
  ]);
  return { names, records: state?.membership.nodes ?? [] };
}

export function hostNamesIn(nodeId: NodeId, details: StateDetails | undefined): HostNames {
  const { hostName, peerHosts = [] } = details?.node ?? {};
  const names = new Map(peerHosts.map((peer) => [peer.nodeId, peer.hostName]));
  return hostName === undefined ? names : names.set(nodeId, hostName);
}

export function hostNamesOf(members: readonly MemberStatus[]): HostNames {
  return new Map(
    members.flatMap(({ member, hostName }) => (hostName === undefined ? [] : [[member.nodeId, hostName]])),
  );
}

/** Returns the id of a node with its host, or else with its address among the records. */
export function labelOf(
  nodeId: NodeId,
  names: HostNames,
  records: readonly Pick<NodeRecord, "nodeId" | "addresses">[] = [],
): string {
  const member = records.find((record) => record.nodeId === nodeId) ?? { addresses: [] };
  return nodeLabel(nodeId, placeOf({ hostName: names.get(nodeId), member }));
}

/** Returns the column `HOST` of a table of nodes, or no column if no name is known. */
export function hostColumn(names: HostNames): { HOST?: (item: { readonly nodeId: NodeId | string }) => string } {
  return names.size === 0 ? {} : { HOST: ({ nodeId }) => printable(names.get(Number(nodeId)) ?? "-") };
}
