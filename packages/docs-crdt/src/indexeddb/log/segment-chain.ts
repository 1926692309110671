/**
 * Selects the segments that make up a store. Tabs write segments without a lock, so the ranges of log records that they
 * cover may overlap. That is harmless, because the content of a segment depends only on its range (DI3 of SPEC.md).
 */
import { damagedError } from "../storage-errors.ts";
import type { Span } from "./log-storage.ts";

export function isSameSpan(left: Span, right: Span | undefined): boolean {
  return left.first === right?.first && left.last === right.last;
}

export function isInside(inner: Span, outer: Span): boolean {
  return inner.first >= outer.first && inner.last <= outer.last && !isSameSpan(inner, outer);
}

/**
 * Returns the fewest segments that cover the log from its start, the newest first.
 * @throws AspenError `corrupt`
 */
export function chainOf<Segment extends Span>(segments: readonly Segment[]): readonly Segment[] {
  const widestFirst = segments.toSorted((left, right) => left.first - right.first || right.last - left.last);
  const chain: Segment[] = [];
  for (let needed = Math.max(0, ...segments.map(({ last }) => last)); needed > 0;) {
    const sequence = needed;
    const segment = widestFirst.find(({ first, last }) => first <= sequence && sequence <= last);
    if (segment === undefined) throw damagedError("a segment is missing");
    chain.push(segment);
    needed = segment.first - 1;
  }
  return chain;
}
