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
 * Remembers when a round was opened, because promises count from then on. One record a tick is enough, and those that the
 * longest promise does not outlast are dropped.
 */
export function recordRound({ now, config }: Raft, { round, roundTicks }: Leader): void {
  if (config.lease.kind === "disabled") return;
  if (roundTicks.at(-1)?.tick !== now) roundTicks.push({ round, tick: now });
  const promiseTicksMax = Math.floor(config.promiseMsMax / config.tickMs);
  while ((roundTicks[0]?.tick ?? now) + promiseTicksMax < now) roundTicks.shift();
}

/** The part of an append or a heartbeat that asks for the voter's promise. Empty without leases. */
export function promiseRequest({ config }: Raft): { readonly isPromiseWanted?: true } {
  return config.lease.kind === "enabled" ? { isPromiseWanted: true } : {};
}

/** A voter answered a message of a round, perhaps with a promise, which counts from when that round was opened. */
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

/** A hand-over ends the lease for the whole term: that election does not wait for the voters' promises. */
export function holdsLease(raft: Raft, leader: Leader): boolean {
  const { lease } = raft.config;
  if (lease.kind === "disabled" || leader.transfer !== undefined || leader.isLeaseForfeited) return false;
  return raft.now < promisedTick(raft, leader) - lease.driftTicks;
}

/** Until then a quorum of voters keeps out of elections. The leader itself does as long as it leads. */
function promisedTick(raft: Raft, leader: Leader): number {
  return quorumValue(raft.membership, (nodeId) =>
    nodeId === raft.nodeId
      ? Number.POSITIVE_INFINITY
      : (leader.progress.get(nodeId)?.promisedTick ?? Number.NEGATIVE_INFINITY),
  );
}
