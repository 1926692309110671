/** The parts of error messages and warnings that name an earlier release, or ask the operator to upgrade. */
import { WRITE_LEVELS } from "@aspenjs/kv/internal";
import type { NodeId } from "@aspenjs/ports";

/** The possible reasons why a node supports only this write level. */
const LOW_LEVEL_REASONS: Readonly<Record<number, string>> = {
  [WRITE_LEVELS.coordination]: "has a state machine without an expiry index",
  [WRITE_LEVELS.writeOrder]: "has a state machine without scanSystem",
  [WRITE_LEVELS.documentRows]: "runs release 0.4.0 or has a state machine without appliesBatches",
  [WRITE_LEVELS.batches]: "runs release 0.5.0 or 0.6.0",
};

/** What an instance with `voter: false` waits for while a leader could give it a vote by mistake. */
export const LEARNER_NEEDS_UPGRADE =
  '"voter: false" needs release 0.7.0 or later on every member, because an earlier leader could give this instance a vote. ' +
  "Upgrade all members before you set it";

/** Says when a replaced cluster stops accepting writes. Release 0.7.0 does not notice that it was replaced. */
export const REPLACED_BECOMES_READ_ONLY = "It becomes read-only when it has a leader, unless it runs release 0.7.0";

/** Says why a node that supports only this write level cannot join a cluster with a higher one. */
export function levelTooLowText(nodeId: NodeId, supportedLevel: number): string {
  const reason = LOW_LEVEL_REASONS[supportedLevel] ?? "runs an earlier release";
  return `node ${nodeId} ${reason}, which cannot apply the writes of this cluster. Upgrade it first`;
}

/** Says that a member lacks the feature `LARGE_VALUES`, as those of release 0.1.0 do. */
export function noLargeValuesText(nodeId: NodeId): string {
  return `values above 1 MiB need all members, and node ${nodeId} has an earlier release. Upgrade it first`;
}
