import { resolve } from "node:path";
import type { NodeRecord } from "@aspenjs/ports";
import { isErrorOf } from "@aspenjs/runtime/internal";
import { ifPresent } from "@aspenjs/runtime/internal/fs";
import { UsageError } from "../usage-error.ts";
import { validNodeRecord } from "../arguments/node-argument.ts";
import { readSmallFile } from "./small-file.ts";

/** The `node.json` that `aspen-node` writes into its data directory when it starts to listen. */
export interface NodeFile extends NodeRecord {
  readonly clusterId: string;
  readonly pid: number;
}

/** Returns `undefined` for text that is not a `node.json`. */
export function parseNodeFile(text: string): NodeFile | undefined {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    // Malformed JSON is not thrown as an error, because the node may still be writing the file.
    if (isErrorOf(error, SyntaxError)) return undefined;
    throw error;
  }
  if (typeof value !== "object" || value === null) return undefined;
  const fields = new Map<string, unknown>(Object.entries(value));
  const nodeId = fields.get("nodeId");
  const peerId = fields.get("peerId");
  const clusterId = fields.get("clusterId");
  const addresses = fields.get("addresses");
  const pid = fields.get("pid");
  if (typeof nodeId !== "string" || typeof peerId !== "string" || typeof clusterId !== "string") return undefined;
  if (!isStringArray(addresses) || typeof pid !== "number") return undefined;
  return { nodeId: Number(nodeId), peerId, clusterId, addresses, pid };
}

/** @throws UsageError when the file is missing or invalid */
export async function readNodeFile(path: string): Promise<NodeFile> {
  const text = await ifPresent(readSmallFile(path));
  if (text === undefined) {
    throw new UsageError(`node file ${path} not found; aspen-node writes it when it starts to listen`);
  }
  const file = parseNodeFile(text);
  if (file === undefined) throw new UsageError(`${path} is not a node.json written by aspen-node`);
  validNodeRecord(file);
  return file;
}

/**
 * Returns the node that the user gave either as an argument or as a node file.
 * @throws UsageError when it is neither or both
 */
export async function readNodeArgument(
  member: NodeRecord | undefined,
  nodeFile: string | undefined,
  workingDirectory: string,
): Promise<NodeRecord> {
  if (member !== undefined && nodeFile === undefined) return member;
  if (member === undefined && nodeFile !== undefined) {
    return recordOf(await readNodeFile(resolve(workingDirectory, nodeFile)));
  }
  throw new UsageError("specify the node as either ID=PEERID@ADDRESS or --node-file FILE");
}

/** Returns only the node's id, peer id and addresses, without the further fields of a `node.json`. */
export function recordOf({ nodeId, peerId, addresses }: NodeRecord): NodeRecord {
  return { nodeId, peerId, addresses };
}

function isStringArray(value: unknown): value is string[] {
  return Array.isArray(value) && value.every((item) => typeof item === "string");
}
