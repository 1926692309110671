/**
 * Durations as cells. Rows have no fractions, so milliseconds travel as whole microseconds: finer than the clocks that
 * measure them.
 */
import { assert } from "@aspenjs/runtime/internal";
import type { RowReader } from "@aspenjs/codec";

const MICROSECONDS_PER_MS = 1_000;
/** 71 years. Beyond that, converting microseconds to milliseconds and back would lose precision. */
const MICROSECONDS_MAX = 2 ** 51 - 1;

export function durationCell(ms: number): number {
  assert(!(ms < 0), "a duration is not negative");
  return signedDurationCell(ms);
}

export function optionalDurationCell(ms: number | undefined): number | null {
  return ms === undefined ? null : durationCell(ms);
}

/** @throws DecodeError */
export function readDurationMs(row: RowReader, name: string): number {
  return row.integer(name, 0, MICROSECONDS_MAX) / MICROSECONDS_PER_MS;
}

/** For a difference between two times, which may be negative. */
export function signedDurationCell(ms: number): number {
  assert(Number.isFinite(ms), "a duration is a finite number");
  // Adding zero turns minus zero into zero, so that zero has one encoding.
  const rounded = Math.round(ms * MICROSECONDS_PER_MS) + 0;
  assert(Math.abs(rounded) <= MICROSECONDS_MAX, "a duration is shorter than 71 years");
  return rounded;
}

/** @throws DecodeError */
export function readSignedDurationMs(row: RowReader, name: string): number {
  return row.integer(name, -MICROSECONDS_MAX, MICROSECONDS_MAX) / MICROSECONDS_PER_MS;
}
