import { WRITE_LEVEL_MAX, WRITE_LEVELS } from "@aspenjs/kv/internal";
import { SeededRandom } from "@aspenjs/runtime/deterministic";

/** The lowest write level that a run uses, which is where a state machine without `scanSystem` stays. */
export const WRITE_LEVEL_MIN = WRITE_LEVELS.writeOrder;

/**
 * Draws the highest write level (version of the log's commands) that the nodes support. One run in five gets a level
 * without batches. That is the level of a cluster during an upgrade, or with a user's own state machine.
 */
export function drawWriteLevel(seed: number): number {
  const random = new SeededRandom(seed).child("write level");
  return random.below(5) === 0 ? random.between(WRITE_LEVEL_MIN, WRITE_LEVELS.batches - 1) : WRITE_LEVEL_MAX;
}
