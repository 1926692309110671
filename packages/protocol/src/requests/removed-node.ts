import { AspenError } from "@aspenjs/runtime";

const NOT_A_MEMBER = { isMember: false } as const;

/** The error with which a node rejects clients after it was removed from the cluster. */
export function removedNodeError(): AspenError {
  return new AspenError("unavailable", "this node was removed from the cluster", {
    details: { outcome: "not_applied", ...NOT_A_MEMBER },
  });
}

/** The error with which a leader rejects the report of a node that is not a member of its cluster. */
export function notMemberError(): AspenError {
  return new AspenError("forbidden", "only members are in the node registry", { details: NOT_A_MEMBER });
}

/** Whether the error says that a node is not a member of its cluster. Not every node sends this detail. */
export function deniesMembership(error: AspenError): boolean {
  return error.details["isMember"] === false;
}
