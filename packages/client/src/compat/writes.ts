/** What the client does when a node is too old for a write, or for one of its fields. */
import type { WriteCommand } from "@aspenjs/kv";
import { releaseOfCommandLevel, writeLevelOf, writeLevelOfFeatures } from "@aspenjs/kv/internal";
import type { NodeId } from "@aspenjs/ports";
import { isUnknownRequest } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";

/**
 * Turns an `invalid_request` into an error that says which node to upgrade, if the node's features show that it is too old
 * for the command. For example, a node of 0.2.0 reports a `set` with `keepLifetime` as malformed. If the node supports the
 * command, or its features cannot be read, the error is returned unchanged.
 */
export async function explainInvalidWrite(
  error: AspenError,
  command: WriteCommand | undefined,
  node: { readonly nodeId: NodeId; readonly features: () => Promise<readonly string[]> },
): Promise<AspenError> {
  const level = command === undefined ? 0 : writeLevelOf(command);
  if (level === 0) return error;
  try {
    if (writeLevelOfFeatures(await node.features()) >= level) return error;
  } catch (failure) {
    if (failure instanceof AspenError) return error;
    throw failure;
  }
  const { nodeId } = node;
  const message = `this write needs release ${releaseOfCommandLevel(level)} or later on every member. Upgrade node ${nodeId}, and any other that "aspen cluster nodes" shows with an earlier release`;
  return new AspenError("unsupported", message, { cause: error, details: { outcome: "not_applied", nodeId } });
}

/**
 * Whether the failure of a write that names its predecessors may mean that the cluster cannot order writes. A node up to
 * 0.3.0 cannot decode the list of predecessors. A later leader responds with `unsupported` while its cluster is below
 * write level 3.
 */
export function mayLackWriteOrder(error: unknown): boolean {
  return isUnknownRequest(error) || AspenError.isCode(error, "unsupported");
}

/**
 * Checks that a node can decode a read that is sent as a transaction. Releases 0.3.0 to 0.6.0 announce write level 1, and
 * reject a whole batch if one of its commands needs more, so the read would make other writes fail.
 * @param nodeLevel `undefined` until the node has listed its features. Such a node gets no batches
 * @throws AspenError `unsupported`
 */
export function assertNodeDecodes(read: WriteCommand, nodeLevel: number | undefined): void {
  if (writeLevelOf(read) <= (nodeLevel ?? Infinity)) return;
  throw new AspenError("unsupported", "the node runs an earlier release, and cannot make this read in a transaction");
}
