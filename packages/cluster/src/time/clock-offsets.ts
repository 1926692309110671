/** What the wall clocks of the members say about log time. Each clock is compared only with its own earlier readings. */
import { limits, type NodeId } from "@aspenjs/api";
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
  readonly formerOffsetMs: number | undefined;
}

export function measureGap(record: ClockRecord | undefined, voters: readonly NodeId[], readings: Readings): Gap {
  const [lone] = voters;
  if (record === undefined) return { gapMs: 0, gapMsMax: 0, formerOffsetMs: undefined };
  if (lone !== undefined && voters.length === 1) return loneGap(record, lone, readings.get(lone)?.lowMs ?? -Infinity);
  const measured = voters.map((nodeId) => {
    const reading = readings.get(nodeId);
    return reading && plausible(reading.lowMs - (record.offsetsMs.get(nodeId) ?? Infinity));
  });
  const known = measured.map((gapMs) => gapMs ?? 0);
  const hoped = measured.map((gapMs) => gapMs ?? Math.max(...known));
  return { gapMs: ofMajority(known), gapMsMax: ofMajority(hoped), formerOffsetMs: undefined };
}

function loneGap({ offsetsMs, formerOffsetMs }: ClockRecord, nodeId: NodeId, offsetMs: number): Gap {
  // The first node of a restored cluster is not in the record.
  const recordedMs = offsetsMs.get(nodeId) ?? ofMajority([...offsetsMs.values()]);
  // A clock that was behind at one start is right again. The correction is not time that has passed.
  const isBack = formerOffsetMs !== undefined && offsetMs >= formerOffsetMs;
  const gapMs = plausible(offsetMs - (isBack ? Math.max(formerOffsetMs, recordedMs) : recordedMs));
  const keptMs = isBack ? undefined : formerOffsetMs;
  const isBehind = offsetMs < recordedMs - AGREEMENT_MS;
  return { gapMs, gapMsMax: gapMs, formerOffsetMs: isBehind ? recordedMs : keptMs };
}

/** More than the longest time to live is a clock that was set for the first time. */
function plausible(gapMs: number): number {
  return gapMs > 0 && gapMs <= limits.leaseTtlMsMax ? gapMs : 0;
}

/** The highest number that a majority has reached. */
export function ofMajority(numbers: readonly number[]): number {
  return numbers.toSorted((left, right) => right - left)[Math.floor(numbers.length / 2)] ?? Infinity;
}

export function hasMoved({ offsetsMs }: ClockRecord, readings: Readings): boolean {
  return [...readings].some(([nodeId, { lowMs, highMs }]) => {
    const offsetMs = offsetsMs.get(nodeId) ?? Infinity;
    return offsetMs < lowMs - DRIFT_MS_MAX || offsetMs > highMs + DRIFT_MS_MAX;
  });
}

/** With the upper bounds, so that no gap comes out too long. A member that has not answered keeps its offset. */
export function nextOffsets(record: ClockRecord | undefined, members: readonly NodeId[], readings: Readings) {
  const offsetsMs = new Map<NodeId, number>();
  for (const nodeId of members) {
    const offsetMs = readings.get(nodeId)?.highMs ?? record?.offsetsMs.get(nodeId);
    if (offsetMs !== undefined) offsetsMs.set(nodeId, offsetMs);
  }
  return offsetsMs;
}
