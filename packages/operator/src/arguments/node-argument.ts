import type { NodeId, NodeRecord } from "@aspenjs/ports";
import { assertNodeRecord, isNodeId } from "@aspenjs/ports/internal";
import { UsageError } from "../usage-error.ts";
import { asArgument } from "./endpoint-address.ts";

/** @throws UsageError */
export function parseNodeId(text: string): NodeId {
  const nodeId = Number(text);
  if (/^\d+$/.test(text) && isNodeId(nodeId)) return nodeId;
  throw new UsageError(`"${text}" is not a node ID; use an integer from 1 to 2^53 - 1`);
}

/**
 * Parses a list of node ids such as `1,2,3`.
 * @throws UsageError
 */
export function parseNodeIds(text: string): NodeId[] {
  return text.split(",").map((part) => parseNodeId(part.trim()));
}

/**
 * Parses a member in the form `ID=PEERID@ADDRESS[,ADDRESS…]`.
 * @throws UsageError
 */
export function parseMember(text: string): NodeRecord {
  const [, id = "", peerId = "", addresses = ""] = /^([^=]+)=([^@]+)@(.+)$/.exec(text) ?? [];
  if (id === "") throw new UsageError(`"${text}" is not a member; use ID=PEERID@ADDRESS`);
  return validNodeRecord({ nodeId: parseNodeId(id), peerId, addresses: addresses.split(",") });
}

/** @throws UsageError */
export function validNodeRecord(record: NodeRecord): NodeRecord {
  asArgument(assertNodeRecord, record);
  return record;
}
