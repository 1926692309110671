import type { KeyValueEntry } from "@aspenjs/api";
import { weightOf } from "./line.ts";
import { claimOf } from "./claims.ts";

/** One call that holds or waits. */
export interface Claimant {
  /** The token that its hold has or will have. */
  readonly token: number;
  /** The `label` of its `Coordination`, or else a random id of it. */
  readonly label: string;
  /** Its machine and process. A page and release 0.3.0 give neither. */
  readonly host?: string;
  readonly pid?: number;
  /** `shared` also stands for permits of a semaphore. */
  readonly mode: "exclusive" | "shared";
  /** Only in a semaphore. */
  readonly permits?: number;
  /** Only in an election. */
  readonly value?: unknown;
  /** When it joined the line, by its own wall clock. */
  readonly joinedAtMs: number;
  /** Deleting this key takes its hold or its place away. */
  readonly key: string;
  readonly leaseId: number | undefined;
}

/** Who holds and who waits, each in the order of arrival. */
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

/** @param line all claims, in order */
export function claimantsOf(line: readonly KeyValueEntry[], limit: number): Claimants {
  let room = limit;
  const firstWaiter = line.findIndex((entry) => (room -= weightOf(claimOf(entry))) < 0);
  const all = line.map(claimantOf);
  const holders = all.splice(0, firstWaiter < 0 ? all.length : firstWaiter);
  return { holders, waiters: all };
}
