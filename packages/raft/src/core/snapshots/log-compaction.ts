import type { LogIndex } from "@aspenjs/ports";
import type { Raft } from "../raft.ts";

/**
 * Purges the log up to the state machine's durable state, except for `retainedEntriesMin` entries and those that followers
 * need after the snapshots which are on their way to them.
 */
export function compactLog(raft: Raft, through: LogIndex): void {
  // The state machine may be ahead of what it has reported as applied, and the durable index must not exceed that
  // report.
  raft.stateDurable = Math.max(raft.stateDurable, Math.min(through, raft.applied));
  const neededBehind: LogIndex[] = [];
  if (raft.role.kind === "leader") {
    for (const { flow } of raft.role.progress.values()) {
      if (flow.kind === "snapshot") neededBehind.push(flow.lastIncluded ?? raft.log.purged.index);
    }
  }
  const target = Math.min(raft.stateDurable - raft.config.retainedEntriesMin, ...neededBehind);
  if (target > raft.log.purged.index) raft.writes.purge(target);
}
