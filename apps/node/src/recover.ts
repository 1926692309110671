import { createInterface } from "node:readline/promises";
import {
  asOwnerOfDataDirectory,
  prepareRecovery,
  undoRecovery,
  type RecoveryPreview,
} from "@aspenjs/data-directory/fs";
import { printable } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import { interruptionSignal } from "./interruption.ts";
import type { OfflineCommand } from "./offline-command.ts";
import { oldClusterText } from "./old-cluster-text.ts";

const DOCUMENTS_SHOWN = 20;

const MINUTE_MS = 60_000;

export const IGNORED_CLUSTER_ID =
  "the setting cluster-id was ignored, because a new cluster needs a new id; remove it from the settings of all nodes";

/**
 * Says what may be lost, asks, and makes the node the first of a new cluster.
 * @returns whether the node was recovered, which it is not if the user declines
 * @throws AspenError
 */
export async function recover({ options, logger, write }: OfflineCommand, isConfirmed: boolean): Promise<boolean> {
  const { dataDirectory, clusterId, logStore } = options;
  const signal = interruptionSignal("nothing was changed");
  logger.log("info", "reading the log and the state");
  const recovered = await asOwnerOfDataDirectory(dataDirectory, async () => {
    const recovery = await prepareRecovery({ directory: dataDirectory, logStore, logger, signal });
    for (const line of previewLines(recovery.preview, Date.now())) write(line);
    let isWanted = false;
    try {
      isWanted = !signal.aborted && (isConfirmed || (await isAgreed(signal)));
    } finally {
      if (!isWanted) await recovery.discard();
    }
    return isWanted ? { ...(await recovery.commit()), preview: recovery.preview } : undefined;
  });
  if (recovered === undefined) {
    write("nothing was changed");
    return false;
  }
  write(`node ${recovered.nodeId} is the only voter of the new cluster ${recovered.clusterId}`);
  const { oldFiles, preview } = recovered;
  const kept = preview.damage?.length
    ? `the original files are in ${oldFiles}`
    : `the old log and state are in ${oldFiles}; "aspen-node undo-recovery" puts them back`;
  write(`${kept}; keep them until you have checked your data: without them, whatever was not recovered is lost`);
  write("start the node as before; tickets of the old cluster are refused");
  if (preview.membership.nodes.length > 1) {
    write("other nodes join with empty directories; move their old ones aside, or what only they have is lost");
  }
  if (clusterId !== undefined) write(IGNORED_CLUSTER_ID);
  return true;
}

/** Makes the node a member of its old cluster again. @throws AspenError */
export async function undo({ options: { dataDirectory }, logger, write }: OfflineCommand): Promise<void> {
  const undone = await asOwnerOfDataDirectory(dataDirectory, () => undoRecovery({ directory: dataDirectory, logger }));
  write(`node ${undone.nodeId} belongs to the cluster ${undone.clusterId} again; start it as before`);
  write(`the log and state of the recovered cluster, with all that was written to it, are in ${undone.undoneFiles}`);
}

function previewLines(preview: RecoveryPreview, nowMs: number): readonly string[] {
  const { nodeId, membership, missing, uncertainEntries, lastNewsMs, damage = [], lostKeys = [] } = preview;
  const isAlone = membership.nodes.length <= 1;
  const isDamaged = damage.length > 0 || preview.isStateDamaged === true;
  const where = isAlone ? "which is lost" : "which is on other nodes only";
  const lines = [
    `Node ${nodeId} becomes the only voter of a new cluster. ${oldClusterText(preview, isDamaged)}`,
    `  It has:      ${preview.keyCount} keys, ${preview.leaseCount} leases, ${preview.blobCount} large values and ` +
      `${preview.documentCount} documents, ` +
      `from the log up to entry ${preview.lastIndex}.`,
    ...damage.map((note) => `  Damaged:     ${printable(note)}.`),
    ...lostKeys.map((key) => `  Lost key:    ${printable(JSON.stringify(key))}`),
  ];
  if (!isAlone) {
    lines.push(
      `  Uncertain:   ${uncertainEntries === 1 ? "1 entry" : `${uncertainEntries} entries`} at the end of its log may ` +
        "never have been committed. It keeps them.",
      `  May be lost: ${lossText(lastNewsMs, nowMs)}`,
    );
    if (isDamaged) {
      lines.push("  Damaged:     the data of this node is damaged or wrong. Prefer another node, or a backup.");
    }
  }
  if (preview.missingDocuments.length > 0) {
    const names = preview.missingDocuments.slice(0, DOCUMENTS_SHOWN).map((name) => JSON.stringify(name));
    const moreCount = preview.missingDocuments.length - names.length;
    const named = names.join(", ") + (moreCount > 0 ? ` and ${moreCount} more` : "");
    lines.push(
      `  Missing:     the content of the documents ${named}, ${where}. Documents that were never written have none.`,
    );
  }
  if (missing.blobCount === 0) return [...lines, "  Missing:     no large values."];
  return [
    ...lines,
    `  Missing:     the content of ${missing.blobCount} large values, ${missing.byteLength} bytes, ${where}. ` +
      `Their ${missing.keyCount} keys remain: ${missing.keys.map((key) => JSON.stringify(key)).join(", ")}`,
  ];
}

function lossText(lastNewsMs: number | undefined, nowMs: number): string {
  if (lastNewsMs === undefined) return "writes that the other voters accepted without it; it does not know since when.";
  const minutes = Math.max(0, Math.round((nowMs - lastNewsMs) / MINUTE_MS));
  return (
    `writes that the other voters accepted without this node after ${new Date(lastNewsMs).toISOString()}, when it last ` +
    `heard from a leader (${minutes} minutes ago).`
  );
}

async function isAgreed(stop: AbortSignal): Promise<boolean> {
  if (!process.stdin.isTTY) {
    throw new AspenError("invalid_request", "there is no terminal to ask; add --yes if that is what you want");
  }
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  const interruption = new AbortController();
  terminal.on("SIGINT", () => interruption.abort());
  terminal.on("close", () => interruption.abort());
  const signal = AbortSignal.any([interruption.signal, stop]);
  try {
    return (await terminal.question('Type "yes" to go on: ', { signal })).trim().toLowerCase() === "yes";
  } catch (error) {
    // The user has pressed Ctrl-C or Ctrl-D, which counts as "no".
    if (signal.aborted) return false;
    throw error;
  } finally {
    terminal.close();
  }
}
