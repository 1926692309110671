import type { NodeId } from "@aspenjs/ports";
import { isNodeId } from "@aspenjs/ports/internal";
import { AspenError } from "@aspenjs/runtime";

/** The error of a node that is not the leader. `details.leader` names the leader, when the node knows it. */
export function notLeaderError(leader: NodeId | undefined): AspenError {
  if (leader === undefined) return new AspenError("not_leader", "no leader is known");
  return new AspenError("not_leader", `node ${leader} leads`, { details: { leader } });
}

/** The leader that a `not_leader` error names, if any. */
export function leaderHintOf(error: AspenError): NodeId | undefined {
  const leader = error.details["leader"];
  return error.code === "not_leader" && typeof leader === "number" && isNodeId(leader) ? leader : undefined;
}
