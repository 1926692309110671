import type { RaftConfig } from "../config.ts";

/**
 * Returns how long a leader of release 0.1.0 expects this node to keep out of elections. Such a leader asks for no
 * promise, and assumes that a voter with leases waits for a whole election timeout.
 */
export function assumedPromiseTicks(config: RaftConfig): number {
  return config.lease.kind === "enabled" ? config.electionTicksMin : 0;
}
