import { AspenError } from "@aspenjs/runtime";
import { anArray, anInteger, anExactObject, optional } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";

/** The bytes from `start` up to, but not including, `end`. */
export interface ByteRange {
  readonly start: number;
  readonly end: number;
}

/** A range as callers give it: without `end` it goes to the end of the blob. */
export interface RequestedRange {
  readonly start?: number;
  readonly end?: number;
}

/** @throws AspenError `invalid_request` if the range is not inside the blob */
export function resolveRange(range: RequestedRange, byteLength: number): ByteRange {
  assertRange(range, "range");
  const { start = 0, end } = range;
  const last = end ?? byteLength;
  if (start > byteLength || last > byteLength) {
    throw new AspenError(
      "invalid_request",
      `the range ${start} to ${last} is not inside the blob of ${byteLength} bytes`,
      {
        details: { byteLength },
      },
    );
  }
  return { start, end: last };
}

/**
 * Checks that the byte ranges are valid, in increasing order, and do not overlap.
 * @throws AspenError `invalid_request`
 */
export function assertRanges(given: unknown, name = "ranges"): void {
  RANGES(given, name);
  const ranges = given as readonly RequestedRange[];
  if (ranges.length > limits.rangesMax) {
    throw new AspenError("invalid_request", `${ranges.length} ranges exceed the maximum of ${limits.rangesMax}`);
  }
  let previousEnd = 0;
  for (const { start = 0, end } of ranges) {
    if (start < previousEnd) {
      throw new AspenError("invalid_request", `the range from ${start} overlaps the one before it, or is out of order`);
    }
    previousEnd = end ?? Number.POSITIVE_INFINITY;
  }
}

const BOUNDS = /* @__PURE__ */ anExactObject({ start: optional(anInteger()), end: optional(anInteger()) });
const RANGES = /* @__PURE__ */ anArray(assertRange);

/** @throws AspenError `invalid_request` */
export function assertRange(range: unknown, name: string): void {
  BOUNDS(range, name);
  const { start = 0, end = start } = range as RequestedRange;
  if (end < start) throw new AspenError("invalid_request", `${name} ends at ${end}, before its start at ${start}`);
}
