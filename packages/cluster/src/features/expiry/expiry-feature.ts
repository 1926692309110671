import type { Feature, Needs } from "../../foundation/feature.ts";
import { endKeyLeases } from "./delete-keys.ts";
import { DueKeys } from "./due-keys.ts";
import { KeySweeper } from "./key-sweeper.ts";

/** Adds the end of keys with a time to live: reads wait for log time if they must, and the leader deletes the keys. */
export function expiryFeature(
  node: Needs<"raft" | "state" | "gate" | "logClock" | "testClock" | "peers" | "background" | "clock" | "logger"> &
    Needs<"space">,
) {
  const { gate, state, logClock } = node;
  const sweeper = new KeySweeper({ ...node, logger: node.logger.child({ part: "expiry" }) });
  const dueKeys = new DueKeys(node);
  gate.askLeader = async (leader) => void (await dueKeys.askLeader(leader, { kind: "endOverdue", leaseIds: [] }));

  const feature = {
    name: "expiry",
    // With a test's clock, `LeaseKeeper` ends keys too, exactly on time.
    leaderDuty: (term) => (node.testClock === undefined ? sweeper.beginTerm(term) : undefined),
    onApplied() {
      dueKeys.noteApplied();
      sweeper.plan();
    },
    peerHandlers: {
      advanceLogTime: (span) => dueKeys.advanceAsLeader(span),
      endOverdue: ({ leaseIds }) =>
        gate.asLeader(() => endKeyLeases(state, leaseIds, logClock.nowMs()).then(() => logClock.nowMs())),
    },
  } satisfies Feature;
  return { ...feature, dueKeys, sweeper };
}
