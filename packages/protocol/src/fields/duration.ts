/**
 * Durations as cells. Rows have no fractions, so milliseconds travel as whole microseconds: finer than the clocks that
 * measure them.
 */
import { assert } from "@aspenjs/runtime/internal";
import { cell, type Field } from "../operations/field.ts";

const MICROSECONDS_PER_MS = 1_000;
/** The longest duration, 71 years. Beyond that, converting to milliseconds and back would lose precision. */
const MICROSECONDS_MAX = 2 ** 51 - 1;

export const DURATION = durationFrom(0);
/** A difference between two times, which may be negative. */
export const SIGNED_DURATION = durationFrom(-MICROSECONDS_MAX);

function durationFrom(microsecondsMin: number): Field<number> {
  return cell(
    (ms: number) => {
      assert(Number.isFinite(ms), "a duration is a finite number");
      assert(microsecondsMin < 0 || ms >= 0, "a duration is not negative");
      // Adding zero turns minus zero into zero, so that zero has one encoding.
      const rounded = Math.round(ms * MICROSECONDS_PER_MS) + 0;
      assert(Math.abs(rounded) <= MICROSECONDS_MAX, "a duration is shorter than 71 years");
      return rounded;
    },
    (row, name) => row.integer(name, microsecondsMin, MICROSECONDS_MAX) / MICROSECONDS_PER_MS,
  );
}
