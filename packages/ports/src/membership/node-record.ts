import { AspenError } from "@aspenjs/runtime";
import { utf8ByteLength } from "@aspenjs/runtime/internal";
import { nodeLimits } from "../limits.ts";

/** An integer from 1 to 2^53 - 1 that identifies a node permanently. Printed in decimal digits. */
export type NodeId = number;

/** The transport's identifier of a peer. With libp2p, the text form of its PeerId. */
export type PeerId = string;

export function isNodeId(value: number): value is NodeId {
  return Number.isSafeInteger(value) && value >= 1;
}

export function compareNodeIds(left: NodeId, right: NodeId): number {
  return left - right;
}

/** The addresses and the identity of a node. Addresses are hints; the transport verifies the peer id. */
export interface NodeRecord {
  readonly nodeId: NodeId;
  readonly peerId: PeerId;
  readonly addresses: readonly string[];
}

/**
 * Checks the ids and addresses of a node.
 * @throws AspenError `invalid_request`
 */
export function assertNodeRecord({ nodeId, peerId, addresses }: NodeRecord): void {
  if (!isNodeId(nodeId)) throw new AspenError("invalid_request", "a node id is an integer from 1 to 2^53 - 1");
  if (peerId === "") throw new AspenError("invalid_request", `node ${nodeId} has no peer id`);
  if (!peerId.isWellFormed() || utf8ByteLength(peerId) > nodeLimits.peerIdBytesMax) {
    throw new AspenError(
      "invalid_request",
      `the peer id of node ${nodeId} has at most ${nodeLimits.peerIdBytesMax} bytes`,
    );
  }
  if (addresses.length > nodeLimits.nodeAddressesMax) {
    throw new AspenError("invalid_request", `node ${nodeId} has more than ${nodeLimits.nodeAddressesMax} addresses`, {
      details: { size: addresses.length, max: nodeLimits.nodeAddressesMax },
    });
  }
  for (const address of addresses) {
    if (address !== "" && address.isWellFormed() && utf8ByteLength(address) <= nodeLimits.addressBytesMax) continue;
    throw new AspenError("invalid_request", `an address has 1 to ${nodeLimits.addressBytesMax} bytes`);
  }
}
