import { WRITE_LEVEL_MAX, WRITE_LEVELS } from "@aspenjs/api/internal";
import { SeededRandom } from "@aspenjs/runtime/deterministic";

/** A state machine without `scanSystem` stays at this write level. */
export const WRITE_LEVEL_MIN = WRITE_LEVELS.writeOrder;

/** Most runs have batches. The others stand for clusters with an earlier release, or with a state machine of the user's. */
export function drawWriteLevel(seed: number): number {
  const random = new SeededRandom(seed).child("write level");
  return random.below(5) === 0 ? random.between(WRITE_LEVEL_MIN, WRITE_LEVEL_MAX - 1) : WRITE_LEVEL_MAX;
}
