/**
 * The registry of nodes: addresses, release and status of current and former members. The leader writes it as one value
 * of the replicated state. Operators read it, and nodes find each other's addresses in it. It does not decide
 * membership.
 */
import { limits, type NodeSoftware, type RegisteredNode } from "@aspenjs/kv";
import { REGISTERED_STATUSES, SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import type { Term } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import { DecodeError, decodeRow, encodeRow, type Row, type RowReader } from "@aspenjs/codec";
import { readAddresses, readPeerId } from "../fields/node-identity.ts";
import { enumCell, isStrictlyAscending, readEnum, textCell } from "../fields/scalars.ts";
import { protocolLimits } from "../limits.ts";

export interface NodeRegistry {
  /** The term of the leader that wrote the registry. In a later term the statuses are out of date. */
  readonly term: Term;
  /** In ascending order of their ids. */
  readonly nodes: readonly RegisteredNode[];
}

export const NODE_REGISTRY_KEY = `${SYSTEM_KEY_PREFIX}nodes`;

const VERSION = 1;

export function encodeNodeRegistry({ term, nodes }: NodeRegistry): Uint8Array {
  return encodeRow([VERSION, term, registeredNodesCell(nodes)]);
}

/** @throws DecodeError on anything that `encodeNodeRegistry` does not write */
export function decodeNodeRegistry(bytes: Uint8Array): NodeRegistry {
  const row = decodeRow(bytes, protocolLimits.nodeRegistryBytesMax);
  row.integer("version", VERSION, VERSION);
  const registry = { term: row.integer("term"), nodes: readRegisteredNodes(row) };
  row.end();
  return registry;
}

export function registeredNodesCell(nodes: readonly RegisteredNode[]): Row {
  assert(nodes.length <= protocolLimits.registeredNodesMax, "registered nodes fit their bound");
  assert(isInOrder(nodes), "registered nodes are in the order of their ids, each once");
  return nodes.map(registeredNodeRow);
}

/** @throws DecodeError */
export function readRegisteredNodes(row: RowReader): readonly RegisteredNode[] {
  const nodes = row.list("nodes", protocolLimits.registeredNodesMax, (items) => readRegisteredNode(items.row("node")));
  if (!isInOrder(nodes)) throw new DecodeError("registered nodes are out of order");
  return nodes;
}

export function softwareRow({ release, dataVersion }: NodeSoftware): Row {
  return [textCell("a release", release, protocolLimits.releaseBytesMax), dataVersion];
}

/** Reads the row to its end. @throws DecodeError */
export function readSoftware(row: RowReader): NodeSoftware {
  const software = {
    release: row.text("release", protocolLimits.releaseBytesMax),
    dataVersion: row.integer("dataVersion", 1),
  };
  row.end();
  return software;
}

function registeredNodeRow({ nodeId, peerId, addresses, status, software, lastSeenWallMs }: RegisteredNode): Row {
  assert(addresses.length <= limits.nodeAddressesMax, "the addresses of a node fit their bound");
  return [
    nodeId,
    peerId,
    addresses,
    enumCell(REGISTERED_STATUSES, status),
    software === undefined ? null : softwareRow(software),
    lastSeenWallMs ?? null,
  ];
}

function readRegisteredNode(row: RowReader): RegisteredNode {
  const node = {
    nodeId: row.integer("nodeId", 1),
    peerId: readPeerId(row),
    addresses: readAddresses(row),
    status: readEnum(row, "status", REGISTERED_STATUSES),
    software: row.optional((cells) => readSoftware(cells.row("software"))),
    lastSeenWallMs: row.optional((cells) => cells.integer("lastSeenWallMs")),
  };
  row.end();
  return node;
}

function isInOrder(nodes: readonly RegisteredNode[]): boolean {
  return isStrictlyAscending(nodes.map(({ nodeId }) => nodeId));
}
