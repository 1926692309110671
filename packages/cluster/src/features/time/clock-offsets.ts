/**
 * Computes how much time has passed without a leader, from the wall clocks of the members.
 *
 * Leases run on log time, which stands still while there is no leader. A new leader cannot simply use its wall clock
 * instead, because that may be wrong. So the leader records each member's offset: its wall clock minus log time. After
 * an outage, a member's offset has grown by the time that log time has missed, even if its clock is wrong by a constant
 * amount. That growth is called the gap, and the new leader adds the gap that a majority of the voters has measured.
 *
 * Correcting a clock that was behind would look like a gap too. So the record also has a trusted offset, the highest
 * that a right clock can have, and a clock that may have been corrected measures from there.
 */
import { limits } from "@aspenjs/kv";
import type { NodeId, NodeRecord } from "@aspenjs/ports";
import type { ClockRecord } from "@aspenjs/protocol/internal";

/**
 * One measurement of a member's offset (its wall clock minus log time). The bounds differ by the round trip of the
 * request.
 */
export interface Reading {
  readonly lowMs: number;
  readonly highMs: number;
}

export type Readings = ReadonlyMap<NodeId, Reading>;

/** A clock that has drifted by less than this keeps its recorded offset, so that an idle cluster does not write. */
const DRIFT_MS_MAX = 50;
/** Two clocks agree if the downtimes that they have measured differ by less than this. */
export const AGREEMENT_MS = 1_000;

export interface Gap {
  /** The time that log time has missed, as far as a majority of the voters has measured it. */
  readonly gapMs: number;
  /**
   * The most that `gapMs` could become once the other voters respond, assuming that one of those that have responded is
   * right.
   */
  readonly gapMsMax: number;
}

export function measureGap(record: ClockRecord | undefined, voters: readonly NodeId[], readings: Readings): Gap {
  const [lone] = voters;
  if (record === undefined) return { gapMs: 0, gapMsMax: 0 };
  if (lone !== undefined && voters.length === 1) return loneGap(record, lone, readings.get(lone)?.lowMs ?? -Infinity);
  const trustedMs =
    record.trustedOffsetMs ?? upperMedian(voters.flatMap((nodeId) => record.offsetsMs.get(nodeId) ?? []));
  const measured = voters.map((nodeId) => {
    const reading = readings.get(nodeId);
    const recordedMs = record.offsetsMs.get(nodeId) ?? Infinity;
    if (reading === undefined) return undefined;
    // A clock that was behind and has made up half of the difference may have been corrected. It then measures from the
    // trusted offset, so that the correction does not count as time (KTI5).
    const mayBeCorrected = recordedMs < trustedMs && reading.lowMs >= (recordedMs + trustedMs) / 2;
    return plausible(reading.lowMs - (mayBeCorrected ? trustedMs : recordedMs));
  });
  const known = measured.map((gapMs) => gapMs ?? 0);
  const hoped = measured.map((gapMs) => gapMs ?? Math.max(...known));
  return { gapMs: ofMajority(known), gapMsMax: ofMajority(hoped) };
}

/**
 * Returns how long the cluster was suspended, or 0 if the leader's clock was only set. In a suspend, the clocks of most
 * members jump as far as the leader's. Members without a vote count too, so that they can contradict a sole voter.
 */
export function measureSuspendMs(record: ClockRecord, members: Members, leader: NodeId, readings: Readings): number {
  const jumpOf = (nodeId: NodeId): number =>
    (readings.get(nodeId)?.lowMs ?? -Infinity) - (record.offsetsMs.get(nodeId) ?? Infinity);
  const agreeing = members.nodes.filter(({ nodeId }) => Math.abs(jumpOf(nodeId) - jumpOf(leader)) < AGREEMENT_MS);
  const { gapMs } = measureGap(record, members.voters, readings);
  return 2 * agreeing.length > members.nodes.length && gapMs >= AGREEMENT_MS ? gapMs : 0;
}

function loneGap(record: ClockRecord, nodeId: NodeId, offsetMs: number): Gap {
  const trustedMs = loneTrustedMs(record, nodeId);
  // A clock that has reached the trusted offset again was corrected. It measures from there, because a correction is
  // not time that has passed (KTI5).
  const gapMs = plausible(offsetMs - (offsetMs >= trustedMs ? trustedMs : loneOffsetMs(record, nodeId)));
  return { gapMs, gapMsMax: gapMs };
}

/**
 * Returns the recorded clock offset of a single node. The first node of a restored cluster is not in the record, and
 * uses the offset that a majority had.
 */
export function loneOffsetMs({ offsetsMs }: ClockRecord, nodeId: NodeId): number {
  return offsetsMs.get(nodeId) ?? ofMajority([...offsetsMs.values()]);
}

/**
 * A lone node has no other clock to ask, so it trusts the highest offset that its own clock has had at a start or stop.
 */
function loneTrustedMs(record: ClockRecord, nodeId: NodeId): number {
  return Math.max(record.trustedOffsetMs ?? -Infinity, loneOffsetMs(record, nodeId));
}

/**
 * Returns the gap if it is plausible, and otherwise 0. A gap beyond the longest time to live means that a clock was set
 * for the first time.
 */
function plausible(gapMs: number): number {
  return gapMs > 0 && gapMs <= limits.leaseTtlMsMax ? gapMs : 0;
}

/** Returns the highest value that a majority of these numbers reaches or exceeds. */
export function ofMajority(numbers: readonly number[]): number {
  return numbers.toSorted((left, right) => right - left)[Math.floor(numbers.length / 2)] ?? Infinity;
}

/** Returns the lowest value that a majority of these numbers does not exceed. */
function upperMedian(numbers: readonly number[]): number {
  return numbers.toSorted((left, right) => left - right)[Math.floor(numbers.length / 2)] ?? Infinity;
}

/**
 * Returns the bounds of a correct clock's offset from log time, assuming that only a minority of the clocks is wrong.
 * They are infinite until a majority has responded.
 */
function boundsOfRightClock(voters: readonly NodeId[], readings: Readings): Reading {
  return {
    lowMs: ofMajority(voters.map((nodeId) => readings.get(nodeId)?.lowMs ?? -Infinity)),
    highMs: upperMedian(voters.map((nodeId) => readings.get(nodeId)?.highMs ?? Infinity)),
  };
}

export type Offsets = Pick<ClockRecord, "offsetsMs" | "trustedOffsetMs">;

/** The nodes whose clocks are recorded, and those of them whose majority decides. */
export interface Members {
  readonly nodes: readonly Pick<NodeRecord, "nodeId" | "peerId">[];
  readonly voters: readonly NodeId[];
}

export interface Election {
  readonly leader: NodeId;
  /** The members' clock offsets, after the downtime has been added to log time. */
  readonly readings: Readings;
  /**
   * Whether the leader has run since before the last record of the clocks was written, and its wall clock has not been
   * set since.
   */
  readonly isLeaderSteady: boolean;
}

/**
 * Computes the clock offsets to record at the start of a term. Log time may have lost some time in the election, by
 * which the offset of every correct clock has grown.
 */
export function firstOffsets(before: ClockRecord | undefined, members: Members, election: Election): Offsets {
  const { leader, readings } = election;
  const { lowMs } = boundsOfRightClock(members.voters, readings);
  // Raise all old offsets to what a majority has reached. Otherwise a member that does not respond now would later
  // count the lost time, or a correction of its clock, as downtime (KTI5).
  const offsetsMs = new Map([...(before?.offsetsMs ?? [])].map(([nodeId, oldMs]) => [nodeId, Math.max(oldMs, lowMs)]));
  const isLone = before !== undefined && members.voters.length === 1;
  const trustedOffsetMs = isLone ? loneTrustedMs(before, leader) : before && carriedTrustedMs(before, election);
  return nextOffsets({ offsetsMs, trustedOffsetMs }, members, readings);
}

/**
 * Carries the trusted offset over from the previous term, if the leader has run throughout with an unchanged clock.
 * Without it, two voters whose clocks disagree could not tell which is right.
 */
function carriedTrustedMs(before: ClockRecord, { leader, readings, isLeaderSteady }: Election): number | undefined {
  const lostMs = (readings.get(leader)?.highMs ?? -Infinity) - (before.offsetsMs.get(leader) ?? Infinity);
  if (!isLeaderSteady || before.trustedOffsetMs === undefined || lostMs < -AGREEMENT_MS) return undefined;
  return before.trustedOffsetMs + Math.max(0, lostMs);
}

/**
 * Computes the next clock offsets to record. A member's offset is its wall clock minus log time, which stands still
 * without a leader. The length of a later outage is measured as the growth of the offset, so the upper bound of each
 * reading is recorded: the outage is then not overestimated, which would end leases early. A member that has not
 * responded keeps its offset.
 */
export function nextOffsets(before: Offsets, { nodes, voters }: Members, readings: Readings): Offsets {
  const offsetsMs = new Map<NodeId, number>();
  for (const { nodeId } of nodes) {
    const offsetMs = readings.get(nodeId)?.highMs ?? before.offsetsMs.get(nodeId);
    if (offsetMs !== undefined) offsetsMs.set(nodeId, offsetMs);
  }
  return { offsetsMs, trustedOffsetMs: nextTrustedMs(before.trustedOffsetMs, voters, readings) };
}

/**
 * Computes the next trusted offset, the highest that a correct clock can have. It stays the same unless a majority
 * contradicts it, because a correct clock's offset is constant within a term.
 */
function nextTrustedMs(trustedMs: number | undefined, voters: readonly NodeId[], readings: Readings) {
  const { lowMs, highMs } = boundsOfRightClock(voters, readings);
  if (highMs === Infinity || (voters.length === 1 && trustedMs !== undefined)) return trustedMs;
  // With two voters, the higher clock sets the lower bound. The cluster may have grown from a single node, whose
  // trusted offset no other node has checked.
  const leastMs =
    voters.length === 2 ? Math.max(...voters.map((nodeId) => readings.get(nodeId)?.lowMs ?? lowMs)) : lowMs;
  const isPossible =
    trustedMs !== undefined && trustedMs >= leastMs - DRIFT_MS_MAX && trustedMs <= highMs + DRIFT_MS_MAX;
  return isPossible ? trustedMs : highMs;
}

export function hasMoved({ offsetsMs }: Offsets, readings: Readings): boolean {
  return [...readings].some(([nodeId, { lowMs, highMs }]) => {
    const offsetMs = offsetsMs.get(nodeId) ?? Infinity;
    return offsetMs < lowMs - DRIFT_MS_MAX || offsetMs > highMs + DRIFT_MS_MAX;
  });
}
