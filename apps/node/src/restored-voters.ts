import { setTimeout as delay } from "node:timers/promises";
import type { AspenNode } from "@aspenjs/cluster";
import { AspenError, type Logger } from "@aspenjs/runtime";

const POLL_MS = 1_000;

/**
 * Promotes learners after a restore, until the cluster has as many voters as `founding-nodes` asks for. The restoring
 * node is the only voter at first, and the other nodes join as learners. They are all promoted in one membership change,
 * so that the restoring node, if it restarts meanwhile, is still the only voter and continues.
 */
export async function restoreVoters(
  node: AspenNode,
  voterCount: number,
  logger: Logger,
  ending: AbortSignal,
): Promise<void> {
  let committedIndex = Infinity;
  while (voterCount > 1 && !ending.aborted) {
    try {
      const { voters } = (await node.controller.currentState()).membership;
      if (voters.length !== 1 || voters[0] !== node.identity.nodeId) return;
      const metrics = node.metrics();
      // Learners are compared with the index of the previous round, because under load they are always slightly behind.
      const ready = metrics.peers.filter(
        ({ matchIndex, lastContactMs = Infinity }) => matchIndex >= committedIndex && lastContactMs < POLL_MS,
      );
      committedIndex = metrics.committedIndex;
      const next = [...voters, ...ready.map(({ nodeId }) => nodeId)].slice(0, voterCount);
      if (next.length === voterCount) {
        await node.controller.changeMembership(next, { signal: ending });
        return logger.log("info", "the founding nodes vote again", { voters: next.join(", ") });
      }
    } catch (error) {
      if (ending.aborted) return;
      if (!(error instanceof AspenError)) throw error;
      logger.log("warn", "the founding nodes cannot get their votes yet; retrying", { reason: error.message });
    }
    await delay(POLL_MS, undefined, { signal: ending }).catch(() => undefined);
  }
}
