/**
 * What a voter promises to a leader with a lease: from the moment when it accepts an append or a heartbeat, it neither votes
 * for another node nor campaigns for this time, unless that leader hands over (R13). `hearsLeader` keeps the promise.
 */
import type { AppendRequest, HeartbeatRequest } from "../message.ts";
import type { Raft } from "../raft.ts";

/**
 * Returns the fields of an answer that say for how long this node promises to keep out of elections. A node without
 * leases promises nothing.
 */
export function promiseTo(
  { config }: Raft,
  request: AppendRequest | HeartbeatRequest,
): { readonly isPromiseWanted?: true; readonly promisedMs?: number } | undefined {
  if (request.isPromiseWanted !== true) return undefined;
  if (config.lease.kind === "disabled") return { isPromiseWanted: true };
  // A node counts whole ticks, so it may wait up to one tick less than it counts.
  const promisedMs = Math.min((config.electionTicksMin - 1) * config.tickMs, config.promiseMsMax);
  return { isPromiseWanted: true, promisedMs };
}

/** Whether a leader's lease may still rely on this node's promise to keep out of elections. */
export function isPromised({ config, now, contactTick, promisedTick }: Raft): boolean {
  return now < promisedTick || (config.lease.kind === "enabled" && now - contactTick < config.electionTicksMin);
}
