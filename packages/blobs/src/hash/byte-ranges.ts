import { AspenError } from "@aspenjs/runtime";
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
export function resolveRange({ start = 0, end }: RequestedRange, byteLength: number): ByteRange {
  assertRange({ start, end });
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
export function assertRanges(ranges: readonly RequestedRange[]): void {
  if (ranges.length > limits.rangesMax) {
    throw new AspenError("invalid_request", `${ranges.length} ranges exceed the maximum of ${limits.rangesMax}`);
  }
  let previousEnd = 0;
  for (const { start = 0, end } of ranges) {
    assertRange({ start, end });
    if (start < previousEnd) {
      throw new AspenError("invalid_request", `the range from ${start} overlaps the one before it, or is out of order`);
    }
    previousEnd = end ?? Number.POSITIVE_INFINITY;
  }
}

function assertRange({ start, end }: { readonly start: number; readonly end: number | undefined }): void {
  const isValid =
    Number.isSafeInteger(start) && start >= 0 && (end === undefined || (Number.isSafeInteger(end) && end >= start));
  if (!isValid) {
    throw new AspenError("invalid_request", `a range has whole numbers in order, not ${start} to ${end ?? "the end"}`);
  }
}
