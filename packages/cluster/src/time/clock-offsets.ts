/** What the wall clocks of the members say about log time. An offset is a wall clock minus log time. */
import { limits, type Membership, type NodeId } from "@aspenjs/api";
import type { ClockRecord } from "@aspenjs/protocol/internal";

/** A member's wall clock minus log time is within these bounds. They differ by the time that the question took. */
export interface Reading {
  readonly lowMs: number;
  readonly highMs: number;
}

export type Readings = ReadonlyMap<NodeId, Reading>;

/** A clock that has moved by less keeps its recorded offset, so that an idle cluster does not write. */
const DRIFT_MS_MAX = 50;
/** Clocks agree if what they have measured differs by less. */
export const AGREEMENT_MS = 1_000;

export interface Gap {
  /** A majority of the voters has measured at least this much time that log time lacks. */
  readonly gapMs: number;
  /** The most that it could become with the answers of the other voters, if one of those that have answered is right. */
  readonly gapMsMax: number;
}

export function measureGap(record: ClockRecord | undefined, voters: readonly NodeId[], readings: Readings): Gap {
  const [lone] = voters;
  if (record === undefined) return { gapMs: 0, gapMsMax: 0 };
  if (lone !== undefined && voters.length === 1) return loneGap(record, lone, readings.get(lone)?.lowMs ?? -Infinity);
  const trustedMs =
    record.trustedOffsetMs ?? upperMedian(voters.flatMap((nodeId) => record.offsetsMs.get(nodeId) ?? []));
  const measured = voters.map((nodeId) => {
    const [reading, recordedMs = Infinity] = [readings.get(nodeId), record.offsetsMs.get(nodeId)];
    if (reading === undefined) return undefined;
    // (KTI5) A clock that was behind may have been corrected if it has made up half of the difference.
    const mayBeCorrected = recordedMs < trustedMs && reading.lowMs >= (recordedMs + trustedMs) / 2;
    return plausible(reading.lowMs - (mayBeCorrected ? trustedMs : recordedMs));
  });
  const known = measured.map((gapMs) => gapMs ?? 0);
  const hoped = measured.map((gapMs) => gapMs ?? Math.max(...known));
  return { gapMs: ofMajority(known), gapMsMax: ofMajority(hoped) };
}

function loneGap(record: ClockRecord, nodeId: NodeId, offsetMs: number): Gap {
  const trustedMs = loneTrustedMs(record, nodeId);
  // (KTI5) A clock that has reached the trusted offset again was corrected, which is not time that has passed.
  const gapMs = plausible(offsetMs - (offsetMs >= trustedMs ? trustedMs : loneOffsetMs(record, nodeId)));
  return { gapMs, gapMsMax: gapMs };
}

/** The first node of a restored cluster is not in the record. */
export function loneOffsetMs({ offsetsMs }: ClockRecord, nodeId: NodeId): number {
  return offsetsMs.get(nodeId) ?? ofMajority([...offsetsMs.values()]);
}

/** A lone node has no other clock to ask, so it trusts the highest offset that its own clock has had at a start or stop. */
function loneTrustedMs(record: ClockRecord, nodeId: NodeId): number {
  return Math.max(record.trustedOffsetMs ?? -Infinity, loneOffsetMs(record, nodeId));
}

/** More than the longest time to live is a clock that was set for the first time. */
function plausible(gapMs: number): number {
  return gapMs > 0 && gapMs <= limits.leaseTtlMsMax ? gapMs : 0;
}

/** The highest number that a majority has reached. */
export function ofMajority(numbers: readonly number[]): number {
  return numbers.toSorted((left, right) => right - left)[Math.floor(numbers.length / 2)] ?? Infinity;
}

/** The lowest number that a majority does not exceed. */
function upperMedian(numbers: readonly number[]): number {
  return numbers.toSorted((left, right) => left - right)[Math.floor(numbers.length / 2)] ?? Infinity;
}

/** The offset of a right clock is within these bounds while only a minority is wrong. They are infinite until a majority answers. */
function boundsOfRightClock(voters: readonly NodeId[], readings: Readings): Reading {
  return {
    lowMs: ofMajority(voters.map((nodeId) => readings.get(nodeId)?.lowMs ?? -Infinity)),
    highMs: upperMedian(voters.map((nodeId) => readings.get(nodeId)?.highMs ?? Infinity)),
  };
}

export type Offsets = Pick<ClockRecord, "offsetsMs" | "trustedOffsetMs">;
type Members = Pick<Membership, "nodes" | "voters">;

export interface Election {
  readonly leader: NodeId;
  /** The readings after the gap has been added to log time. */
  readonly readings: Readings;
  /** The leader has run since before the record was written, and its wall clock has not been set since. */
  readonly isLeaderSteady: boolean;
}

/** The offsets of a new term. The election may have lost time, by which the offset of a right clock has grown. */
export function firstOffsets(before: ClockRecord | undefined, members: Members, election: Election): Offsets {
  const { leader, readings } = election;
  const { lowMs } = boundsOfRightClock(members.voters, readings);
  // (KTI5) A member that does not answer must not count the lost time later, nor a correction while it is away.
  const offsetsMs = new Map([...(before?.offsetsMs ?? [])].map(([nodeId, oldMs]) => [nodeId, Math.max(oldMs, lowMs)]));
  const isLone = before !== undefined && members.voters.length === 1;
  const trustedOffsetMs = isLone ? loneTrustedMs(before, leader) : before && carriedTrustedMs(before, election);
  return nextOffsets({ offsetsMs, trustedOffsetMs }, members, readings);
}

/** Two voters whose clocks disagree cannot tell which is right. A steady leader still knows it from the previous term. */
function carriedTrustedMs(before: ClockRecord, { leader, readings, isLeaderSteady }: Election): number | undefined {
  const lostMs = (readings.get(leader)?.highMs ?? -Infinity) - (before.offsetsMs.get(leader) ?? Infinity);
  if (!isLeaderSteady || before.trustedOffsetMs === undefined || lostMs < -AGREEMENT_MS) return undefined;
  return before.trustedOffsetMs + Math.max(0, lostMs);
}

/** With the upper bounds, so that no gap comes out too long. A member that has not answered keeps its offset. */
export function nextOffsets(before: Offsets, { nodes, voters }: Members, readings: Readings): Offsets {
  const offsetsMs = new Map<NodeId, number>();
  for (const { nodeId } of nodes) {
    const offsetMs = readings.get(nodeId)?.highMs ?? before.offsetsMs.get(nodeId);
    if (offsetMs !== undefined) offsetsMs.set(nodeId, offsetMs);
  }
  return { offsetsMs, trustedOffsetMs: nextTrustedMs(before.trustedOffsetMs, voters, readings) };
}

/** The offset of a right clock is constant within a term, so the trusted one stays unless a majority contradicts it. */
function nextTrustedMs(trustedMs: number | undefined, voters: readonly NodeId[], readings: Readings) {
  const { lowMs, highMs } = boundsOfRightClock(voters, readings);
  if (highMs === Infinity || (voters.length === 1 && trustedMs !== undefined)) return trustedMs;
  // Two voters may have grown from a lone node, whose own clock no other node has checked.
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
