import type { Feature, Needs } from "../../foundation/feature.ts";
import { KeySweeper } from "./key-sweeper.ts";
import { OverdueKeys } from "./overdue-keys.ts";
import { ALL_KEYS } from "./touched-keys.ts";

/** Adds the end of keys with a time to live: calls end those that they touch, and the leader deletes the others. */
export function expiryFeature(
  node: Needs<"raft" | "state" | "gate" | "logClock" | "testClock" | "peers" | "background" | "clock" | "logger">,
) {
  const { gate } = node;
  const sweeper = new KeySweeper({ ...node, logger: node.logger.child({ part: "expiry" }) });
  const overdue = new OverdueKeys({ ...node, onTtlWrite: (keyCount) => sweeper.noteTtlWrite(keyCount) });
  gate.askLeader = (leader) => overdue.askLeader(leader, []);

  const endOverdueKeys = (): Promise<void> => overdue.end(ALL_KEYS);

  const feature = {
    name: "expiry",
    // With a test's clock, `LeaseKeeper` ends keys too, exactly on time.
    leaderDuty: (term) => (node.testClock === undefined ? sweeper.beginTerm(term) : undefined),
    onApplied: () => sweeper.plan(),
    peerHandlers: { endOverdue: ({ leaseIds }) => overdue.endAsLeader(leaseIds) },
  } satisfies Feature;
  return { ...feature, overdue, endOverdueKeys };
}
