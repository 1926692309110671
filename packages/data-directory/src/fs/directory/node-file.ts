import { stat } from "node:fs/promises";
import { join } from "node:path";
import { AspenError } from "@aspenjs/runtime";
import { ifPresent, isProcessAlive, readTextFile, replaceFile } from "@aspenjs/runtime/internal/fs";
import type { NodeIdentity } from "../../node-identity.ts";

const NODE_FILE_NAME = "node.json";
const NODE_FILE_BYTES_MAX = 64 * 1_024;

/**
 * Writes `node.json`, which says which node runs in the directory. `aspen cluster init` and programs that start nodes
 * read it.
 */
export async function writeNodeFile(
  directory: string,
  { identity, addresses }: { readonly identity: NodeIdentity; readonly addresses: readonly string[] },
): Promise<void> {
  const { nodeId, peerId, clusterId } = identity;
  const record = { nodeId: String(nodeId), peerId, clusterId, addresses, pid: process.pid };
  const path = join(directory, NODE_FILE_NAME);
  // The file keeps its modification time. Each start rewrites it, and nodemon restarts a program whenever a JSON file
  // changes, which would loop for ever.
  const modifiedSeconds = Math.floor(((await ifPresent(stat(path))) ?? (await stat(directory))).mtimeMs / 1_000);
  await replaceFile(path, `${JSON.stringify(record, undefined, 2)}\n`, modifiedSeconds);
}

/**
 * Returns the process id of the node that last started in the directory, if it still runs. It is only a hint for error
 * messages.
 */
export async function lastNodeProcess(directory: string): Promise<number | undefined> {
  const path = join(directory, NODE_FILE_NAME);
  const text = await readTextFile(path, NODE_FILE_BYTES_MAX, (problem) => new AspenError("corrupt", problem)).catch(
    () => "",
  );
  const pid = Number(/"pid": ([1-9]\d{0,8})\b/.exec(text)?.[1]);
  return pid > 0 && isProcessAlive(pid) ? pid : undefined;
}
