import { readdir } from "node:fs/promises";
import { join, relative, resolve } from "node:path";
import type { NodeId } from "@aspenjs/ports";
import { isNodeId } from "@aspenjs/ports/internal";
import { AspenError } from "@aspenjs/runtime";
import { isMissingFile, systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { examineDataDirectory, type ExaminationProgress } from "@aspenjs/data-directory/fs";
import { UsageError } from "@aspenjs/operator/internal";
import { parseNodeFile, readSmallFile } from "@aspenjs/operator/internal/fs";
import { ClusterDirectory, NODE_DATA_NAMES } from "../up/local-cluster/cluster-directory.ts";
import { failedExamination, withMissingData, type NodeExamination } from "./node-examination.ts";

export interface ExamineNodesOptions {
  readonly workingDirectory: string;
  /** The data directory of one node, or of `aspen up`. */
  readonly data: string;
  readonly signal: AbortSignal;
  readonly onProgress: (directory: string, progress: ExaminationProgress) => void;
  /**
   * Called if `cluster.json`, the list of the nodes of `aspen up`, is damaged or unreadable. All directories that are
   * named like a node are then examined.
   */
  readonly onDamagedPlan: (code: "corrupt" | "forbidden", reason: string) => void;
  readonly examine?: typeof examineDataDirectory;
}

export interface ExaminedNode {
  /** The node's data directory as messages show it: relative to the working directory if it is below it. */
  readonly directory: string;
  readonly nodeId: NodeId | undefined;
  readonly examination: NodeExamination;
  /** The ID of the process that last ran a node in this directory, from its `node.json`. */
  readonly pid: number | undefined;
  /** Whether `aspen up` starts this node. */
  readonly isRunByUp: boolean;
}

interface NodeDirectory {
  readonly path: string;
  /**
   * The node's ID according to `cluster.json` of `aspen up`. The ID in the node's own identity file takes precedence.
   */
  readonly nodeId: NodeId | undefined;
}

/**
 * Examines the nodes one after the other, because they share a disk. If one cannot be examined, the others still are.
 * @throws UsageError if the directory has no data of a node, or the signal's reason if it was aborted
 */
export async function examineNodes(options: ExamineNodesOptions): Promise<readonly ExaminedNode[]> {
  const { workingDirectory, data, signal, onProgress, examine = examineDataDirectory } = options;
  const found = await findNodes(resolve(workingDirectory, data), options);
  const nodes: ExaminedNode[] = [];
  for (const { path, nodeId } of found) {
    const directory = displayPath(workingDirectory, path);
    const examination = await examine({
      directory: path,
      signal,
      onProgress: (progress) => onProgress(directory, progress),
    }).catch((error: unknown) => {
      signal.throwIfAborted();
      return failedExamination(path, error);
    });
    const pid = await readPid(path);
    const isRunByUp = nodeId !== undefined;
    nodes.push({ directory, nodeId: examination.nodeId ?? nodeId, examination, pid, isRunByUp });
  }
  return withMissingData(nodes);
}

async function findNodes(root: string, options: ExamineNodesOptions): Promise<readonly NodeDirectory[]> {
  const { data, onDamagedPlan } = options;
  const single = [{ path: root, nodeId: undefined }];
  try {
    const names = await readdir(root);
    const cluster = new ClusterDirectory(root);
    const nodeIds = await plannedNodes(cluster, names, onDamagedPlan);
    if (nodeIds !== undefined) return nodeIds.map((nodeId) => ({ path: cluster.nodeDirectory(nodeId), nodeId }));
    if (names.some((name) => NODE_DATA_NAMES.includes(name))) return single;
  } catch (error) {
    if (isMissingFile(error)) throw new UsageError(`directory ${data} not found`);
    if (systemErrorCode(error) === "ENOTDIR") throw new UsageError(`${data} is not a directory`);
    // An unreadable directory is treated as one node, because its examination then reports the permissions with a
    // remedy.
    if (systemErrorCode(error) === "EACCES") return single;
    throw error;
  }
  throw new UsageError(`${data} is not a data directory of a node or of "aspen up"`);
}

async function plannedNodes(
  cluster: ClusterDirectory,
  names: readonly string[],
  onDamagedPlan: ExamineNodesOptions["onDamagedPlan"],
): Promise<readonly NodeId[] | undefined> {
  try {
    return (await cluster.readPlan())?.map(({ nodeId }) => nodeId);
  } catch (error) {
    const isForbidden = systemErrorCode(error) === "EACCES";
    if (!(error instanceof Error) || !(isForbidden || AspenError.isCode(error, "corrupt"))) throw error;
    onDamagedPlan(isForbidden ? "forbidden" : "corrupt", error.message);
    return names.filter((name) => /^\d+$/.test(name) && isNodeId(Number(name))).map(Number);
  }
}

async function readPid(directory: string): Promise<number | undefined> {
  try {
    return parseNodeFile(await readSmallFile(join(directory, "node.json")))?.pid;
  } catch {
    // The process ID is optional information for a message.
    return undefined;
  }
}

function displayPath(workingDirectory: string, path: string): string {
  const fromHere = relative(workingDirectory, path);
  return fromHere === "" || fromHere.startsWith("..") ? path : fromHere;
}
