/**
 * Gives a follower an upper bound of its leader's log time, without a request for each read.
 *
 * The leader's response is at most as old as the follower's question. So the response, plus the time since the
 * question, is not behind the leader. The bound runs 1 % fast, which covers the drift of monotonic clocks. It only
 * decides whether the follower asks the leader about a key, and each response makes it tight again. So a wrong clock
 * ends no key early.
 */
import type { Term } from "@aspenjs/ports";

const RATE = 1.01;

/** The log time that the leader of a term has sent, and when the follower asked for it. */
export interface LeaderTime {
  readonly term: Term;
  readonly logTimeMs: number;
  readonly askedMs: number;
}

export interface FollowerNow {
  readonly term: Term;
  readonly nowMs: number;
  readonly appliedLogTimeMs: number;
}

/** Returns the bound. It is `Infinity` if the leader must be asked first. */
export function logTimeBoundMs(known: LeaderTime | undefined, { term, nowMs, appliedLogTimeMs }: FollowerNow): number {
  if (known?.term !== term) return Infinity;
  // The leader has rounded its response down.
  const boundMs = known.logTimeMs + 1 + RATE * (nowMs - known.askedMs);
  // An entry from beyond the bound shows that log time has jumped, or that this machine was suspended.
  return appliedLogTimeMs > boundMs ? Infinity : boundMs;
}
