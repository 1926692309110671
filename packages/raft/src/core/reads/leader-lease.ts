/**
 * Leader leases (section 6.4.1). While a lease lasts, the leader answers reads without a round, because a quorum of voters
 * promised not to take part in an election yet. The voters' promises count, and not the leader's own settings, which may
 * differ from theirs (R13; `election/promise.ts`).
 */
import { quorumValue } from "../membership/quorum.ts";
import type { AppendResponse, HeartbeatResponse } from "../message.ts";
import type { Raft } from "../raft.ts";
import type { Progress } from "../roles/progress.ts";
import type { Leader } from "../roles/role.ts";

/**
 * Remembers the tick at which a read round was opened, because the voters' lease promises count from then. One record
 * per tick is enough. Records that are older than the longest promise are dropped.
 */
export function recordRound({ now, config }: Raft, { round, roundTicks }: Leader): void {
  if (config.lease.kind === "disabled") return;
  if (roundTicks.at(-1)?.tick !== now) roundTicks.push({ round, tick: now });
  const promiseTicksMax = Math.floor(config.promiseMsMax / config.tickMs);
  while ((roundTicks[0]?.tick ?? now) + promiseTicksMax < now) roundTicks.shift();
}

/**
 * Returns the field of an append or heartbeat that asks a voter to keep out of elections. It is empty without leases.
 */
export function promiseRequest({ config }: Raft): { readonly isPromiseWanted?: true } {
  return config.lease.kind === "enabled" ? { isPromiseWanted: true } : {};
}

/**
 * Records a voter's promise to keep out of elections, if its answer has one. The promise counts from when the leader
 * opened the round that the voter answers.
 */
export function notePromise(
  raft: Raft,
  leader: Leader,
  progress: Progress,
  { round, promisedMs }: AppendResponse | HeartbeatResponse,
): void {
  // An earlier member of the same node id cannot promise for the current one (R9).
  if (promisedMs === undefined || round <= progress.sinceRound) return;
  const opened = leader.roundTicks.findLast((record) => record.round <= round);
  if (opened === undefined) return;
  const promisedTick = opened.tick + Math.floor(promisedMs / raft.config.tickMs);
  progress.promisedTick = Math.max(progress.promisedTick, promisedTick);
}

/**
 * Whether the leader may answer reads by its lease. A hand-over ends the lease for the whole term, because the
 * successor's election does not wait for the voters' promises.
 */
export function holdsLease(raft: Raft, leader: Leader): boolean {
  const { lease } = raft.config;
  if (lease.kind === "disabled" || leader.transfer !== undefined || leader.isLeaseForfeited) return false;
  return raft.now < promisedTick(raft, leader) - lease.driftTicks;
}

/**
 * Returns the tick until which a quorum of voters has promised to keep out of elections. The leader counts for ever.
 */
function promisedTick(raft: Raft, leader: Leader): number {
  return quorumValue(raft.membership, (nodeId) =>
    nodeId === raft.nodeId
      ? Number.POSITIVE_INFINITY
      : (leader.progress.get(nodeId)?.promisedTick ?? Number.NEGATIVE_INFINITY),
  );
}
