import type { NodeObservation } from "@aspenjs/kv";

/** How a node is connected to the other members: `direct`, `relayed`, or `relayed to 2,3` if the rest is direct. */
export function linksText(observation: NodeObservation | undefined): string {
  const peers = observation?.peers.filter(({ link }) => link !== undefined) ?? [];
  const relayed = peers.filter(({ link }) => link === "relayed").map(({ nodeId }) => nodeId);
  if (relayed.length === 0) return peers.length === 0 ? "-" : "direct";
  return relayed.length === peers.length ? "relayed" : `relayed to ${relayed.join()}`;
}
