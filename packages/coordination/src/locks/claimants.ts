import type { KeyValueEntry } from "@aspenjs/kv";
import { weightOf } from "./wait-queue.ts";
import { claimOf } from "./claims.ts";

/** A caller that holds or waits for a lock, permits of a semaphore, or a leadership. */
export interface Claimant {
  /** The fencing token that this caller has as a holder, or will have once it holds. */
  readonly token: number;
  /** The option `label` of the caller's `Coordination`, or else a random id of that `Coordination`. */
  readonly label: string;
  /** The caller's host name and process id. Both are missing for a web page and for a client that does not record them. */
  readonly host?: string;
  readonly pid?: number;
  /** The mode of a lock. The permits of a semaphore are reported as `shared`. */
  readonly mode: "exclusive" | "shared";
  /** The number of permits that the caller has asked for. Only a semaphore has it. */
  readonly permits?: number;
  /** The value that the candidate has given. Only an election has it. */
  readonly value?: unknown;
  /** When the caller joined the wait queue, in milliseconds since 1970 by its own clock. */
  readonly joinedAtMs: number;
  /** The key that stands for the caller. Deleting it takes away the caller's lock or its place in the wait queue. */
  readonly key: string;
  readonly leaseId: number | undefined;
}

/** The callers that hold and the callers that wait, each in the order of arrival. */
export interface Claimants {
  readonly holders: readonly Claimant[];
  readonly waiters: readonly Claimant[];
}

export function claimantOf(entry: KeyValueEntry): Claimant {
  const { isShared, permits, value, label, host, pid, joinedAtMs } = claimOf(entry);
  return {
    token: entry.createRevision,
    label: typeof label === "string" ? label : "",
    ...(typeof host === "string" && typeof pid === "number" ? { host, pid } : {}),
    mode: isShared === true || permits !== undefined ? "shared" : "exclusive",
    ...(typeof permits === "number" ? { permits } : {}),
    ...(value === undefined ? {} : { value }),
    joinedAtMs: typeof joinedAtMs === "number" ? joinedAtMs : 0,
    key: entry.key,
    leaseId: entry.leaseId,
  };
}

/**
 * Splits a wait queue into the holders, which fit into the limit, and the waiters behind them.
 * @param entries the entries of all callers, in the order of arrival
 */
export function claimantsOf(entries: readonly KeyValueEntry[], limit: number): Claimants {
  let room = limit;
  const firstWaiter = entries.findIndex((entry) => (room -= weightOf(claimOf(entry))) < 0);
  const all = entries.map(claimantOf);
  const holders = all.splice(0, firstWaiter < 0 ? all.length : firstWaiter);
  return { holders, waiters: all };
}
