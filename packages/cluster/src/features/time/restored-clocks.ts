/**
 * Decides which clocks measure the time between a backup and its restore.
 *
 * A restore or a recovery makes a cluster with one voter, whose state has the old cluster's record of the clocks. The
 * other instances join later, but they connect to that voter first. So it asks them in place of the voters, and each
 * measures from the offset that a right clock had in the old cluster.
 *
 * Invariant
 * KTI7  A restored cluster that is to have several instances serves only after the clocks of two or more have measured
 *       the time since its backup. It writes nothing before that, so a later leader begins with the same record.
 */
import type { KeyValueStateMachine } from "@aspenjs/kv";
import type { NodeId } from "@aspenjs/ports";
import { NODE_REGISTRY_KEY, type ClockRecord } from "@aspenjs/protocol/internal";
import { AGREEMENT_MS, ofMajority } from "./clock-offsets.ts";

/** The median of this many clocks is right if one of them is wrong, so no restore waits for more. */
export const CLOCKS_ENOUGH = 3;
/** How long two clocks that disagree wait for a third, before the shorter time counts. */
const THIRD_CLOCK_WAIT_MS = 10_000;

const TOO_FEW =
  "the restored cluster serves once a second instance has confirmed how much time has passed. Start the other instances, " +
  "or start this one without peers to trust its clock";
const DISAGREEING =
  "the clocks of two instances disagree on the time since the backup. Correct the wrong clock, or start a further instance";

/**
 * Whether the record was written by another cluster. Backups and recoveries leave out the registry of nodes, which a
 * cluster writes as soon as it serves. Only the restored node can have an offset, if it has kept its id.
 */
export function isInherited(
  record: ClockRecord,
  voters: readonly NodeId[],
  machine: Pick<KeyValueStateMachine, "get">,
): boolean {
  return voters.filter((nodeId) => record.offsetsMs.has(nodeId)).length <= 1 && !machine.get(NODE_REGISTRY_KEY);
}

/** Returns the old cluster's record as if it had been made with these nodes, and their clocks had been right. */
export function adoptedBy(nodeIds: readonly NodeId[], record: ClockRecord): ClockRecord {
  const rightMs = Math.max(record.trustedOffsetMs ?? -Infinity, ofMajority([...record.offsetsMs.values()]));
  return { ...record, offsetsMs: new Map(nodeIds.map((nodeId) => [nodeId, rightMs])), trustedOffsetMs: rightMs };
}

export interface Poll {
  /** How many instances the cluster is to have. */
  readonly instanceCount: number;
  /** The time since the backup by each clock that has responded. It is 0 if the clock shows an impossible date. */
  readonly gapsMs: readonly number[];
  /** For how long two or more clocks have responded. */
  readonly comparedMs: number;
}

/** Says why the clocks that have responded are not enough, or returns `undefined` if they are. */
export function reasonToWait({ instanceCount, gapsMs, comparedMs }: Poll): string | undefined {
  if (gapsMs.length >= Math.min(instanceCount, CLOCKS_ENOUGH)) return undefined;
  if (gapsMs.length < 2) return TOO_FEW;
  const [shortMs, longMs] = [Math.min(...gapsMs), Math.max(...gapsMs)];
  if (longMs - shortMs < AGREEMENT_MS) return undefined;
  // A clock that shows a date before the backup has measured nothing, so its time does not count in the end either.
  return shortMs > 0 && comparedMs >= THIRD_CLOCK_WAIT_MS ? undefined : DISAGREEING;
}
