import type { KeyValueStateMachine, NodeSoftware } from "@aspenjs/kv";
import { WRITE_LEVELS, writeLevelFeatures } from "@aspenjs/kv/internal";

/**
 * The feature of encrypted session numbers, which only tickets for the same keys can use; see
 * `features/keys/session-numbers.ts`.
 */
export const SESSION_NUMBERS = "sessionNumbers";

/** The feature of documents, which members replicate among themselves; see `content/documents/sync`. */
export const DOCUMENTS = "documents";

/** The node answers `fetchContent`; see `membership/changes/member-content.ts`. */
export const FETCHES_CONTENT = "fetchesContent";

/** The node's data directory has format 1, so that release 0.1.0 can still use it; see `write-level-keeper.ts`. */
export const FIRST_DATA_FORMAT = "firstDataFormat";

/**
 * A feature that a node lists to a client if it has so many clients that each should connect to the other members in
 * advance.
 */
export const MANY_CLIENTS = "manyClients";

/**
 * What this release understands, and earlier ones may not. `LARGE_VALUES` and `DOCUMENTS` are added by nodes that store
 * them.
 */
export const FEATURES: readonly string[] = [SESSION_NUMBERS];

/**
 * Returns the features from which the leader learns the highest write level (format of log commands) that this node
 * supports.
 */
export function writeFeaturesOf(machine: KeyValueStateMachine, software: NodeSoftware | undefined): readonly string[] {
  return [...writeLevelFeatures(highestLevelOf(machine)), ...(software?.dataVersion === 1 ? [FIRST_DATA_FORMAT] : [])];
}

/** The highest write level that a node with this state machine supports. */
export function highestLevelOf(machine: KeyValueStateMachine): number {
  if (machine.hasExpiryIndex !== true) return WRITE_LEVELS.coordination;
  if (machine.scanSystem === undefined) return WRITE_LEVELS.writeOrder;
  return machine.appliesBatches === true ? WRITE_LEVELS.ttlStep : WRITE_LEVELS.documentRows;
}
