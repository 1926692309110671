import { WRITE_LEVELS, writeLevelIn } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import type { ConsensusGateway } from "../../../core/replication/consensus-gateway.ts";

/**
 * Whether the document files may have changed without their index. That is possible if the stored state is below the
 * write level `documentRows`, where a node that keeps no index, or a recovery, may have written them last.
 */
export function mayHaveForeignChanges({ machine }: ConsensusGateway): boolean {
  try {
    return writeLevelIn(machine) < WRITE_LEVELS.documentRows;
  } catch (error) {
    // A damaged state must not throw here, because the node has to start in order to be repaired.
    if (error instanceof AspenError) return true;
    throw error;
  }
}
