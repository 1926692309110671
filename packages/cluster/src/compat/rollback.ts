/** What lets an operator go back to an earlier release after an upgrade. */
import type { NodeSoftware } from "@aspenjs/kv";
import { WRITE_LEVELS } from "@aspenjs/kv/internal";

/** The feature of a node whose data directory has format 1, so that release 0.1.0 can still use it (KWL4). */
export const FIRST_DATA_FORMAT = "firstDataFormat";

/** A cluster stays at this write level until a command needs more, so that it can go back to release 0.6.0 (KWL5). */
export const ROLLBACK_LEVEL = WRITE_LEVELS.batches;

/** Returns the features by which a node tells the leader that it can still go back to release 0.1.0. */
export function rollbackFeaturesOf(software: NodeSoftware | undefined): readonly string[] {
  return software?.dataVersion === 1 ? [FIRST_DATA_FORMAT] : [];
}

/** Returns the format of the SQLite state. In a data directory of format 1, release 0.1.0 must be able to read it. */
export function stateFormatOf(dataVersion: number): 3 | 6 {
  return dataVersion === 1 ? 3 : 6;
}
