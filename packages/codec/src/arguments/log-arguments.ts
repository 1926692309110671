/**
 * Checks and copies of log entries, for the public functions that store them. A check accepts exactly what the rows of
 * `../log` can hold and read back.
 */
import type { LogEntry, LogId, Membership, StoredMembership } from "@aspenjs/ports";
import { nodeLimits } from "@aspenjs/ports/internal";
import { anArray, anInteger, anObject, aText, someBytes, tagged, type ArgumentCheck } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";
import { copyData } from "./stored-data.ts";

/**
 * Returns the argument checks for log entries and their parts. They are built in a function and not at the top of the
 * module, so that a bundler can leave them out of a program that never calls it.
 */
export function logChecks(): Record<"logId" | "storedMembership" | "payload" | "entries", ArgumentCheck> {
  const nodeId = anInteger({ min: 1 });
  const nodeIds = anArray(nodeId, { itemsMax: limits.membershipNodesMax });
  const node = anObject({
    nodeId,
    peerId: aText({ bytesMax: limits.peerIdBytesMax }),
    addresses: anArray(aText({ bytesMax: nodeLimits.addressBytesMax }), { itemsMax: nodeLimits.nodeAddressesMax }),
  });
  const nodes = anArray(node, { itemsMax: limits.membershipNodesMax });
  const membership = anObject({ voters: nodeIds, outgoingVoters: nodeIds, learners: nodeIds, nodes });
  const logId = anObject({ term: anInteger(), index: anInteger() });
  const payload = tagged("kind", {
    blank: anObject(),
    command: anObject({ command: someBytes({ bytesMax: limits.commandBytesMax }) }),
    membership: anObject({ membership }),
  });
  const entries = anArray(anObject({ term: anInteger(), index: anInteger({ min: 1 }), payload }));
  return { logId, storedMembership: anObject({ logId, membership }), payload, entries };
}

/** Copies a checked entry, without any other fields that the caller's object has. */
export function copyLogEntry({ term, index, payload }: LogEntry): LogEntry {
  if (payload.kind === "blank") return { term, index, payload: { kind: "blank" } };
  if (payload.kind === "command") {
    return { term, index, payload: { kind: "command", command: copyData(payload.command) } };
  }
  return { term, index, payload: { kind: "membership", membership: copyMembership(payload.membership) } };
}

export function copyLogId({ term, index }: LogId): LogId {
  return { term, index };
}

export function copyStoredMembership({ logId, membership }: StoredMembership): StoredMembership {
  return { logId: copyLogId(logId), membership: copyMembership(membership) };
}

function copyMembership({ voters, outgoingVoters, learners, nodes }: Membership): Membership {
  return {
    voters: [...voters],
    outgoingVoters: [...outgoingVoters],
    learners: [...learners],
    nodes: nodes.map(({ nodeId, peerId, addresses }) => ({ nodeId, peerId, addresses: [...addresses] })),
  };
}
