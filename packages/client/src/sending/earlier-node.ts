import type { WriteCommand } from "@aspenjs/kv";
import { releaseOfCommandLevel, writeLevelOf, writeLevelOfFeatures } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import type { NodeConnection } from "../connections/node-connections.ts";

/**
 * Explains an `invalid_request` from a node that is too old for the write. Such a node reports a newer kind of write as
 * malformed, so this returns an error that says to upgrade it. Any other error is returned unchanged.
 */
export async function explainRefusal(
  error: AspenError,
  command: WriteCommand | undefined,
  node: NodeConnection,
): Promise<AspenError> {
  const level = error.code === "invalid_request" && command !== undefined ? writeLevelOf(command) : 0;
  if (level === 0) return error;
  try {
    if (writeLevelOfFeatures(await node.features()) >= level) return error;
  } catch (unanswered) {
    if (unanswered instanceof AspenError) return error;
    throw unanswered;
  }
  const { nodeId } = node;
  const message = `this write needs release ${releaseOfCommandLevel(level)} or later on every member. Upgrade node ${nodeId}, and any other that "aspen cluster nodes" shows with an earlier release`;
  return new AspenError("unsupported", message, { cause: error, details: { outcome: "not_applied", nodeId } });
}
