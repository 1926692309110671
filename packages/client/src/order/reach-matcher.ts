/**
 * Compares one reach with many keys and ranges. The transactions of a queue have a prefix for each job with an id, so
 * comparing every pair would cost the square of a batch. A large reach therefore keeps its prefixes in sets.
 */
import type { KeyRange } from "@aspenjs/api";
import { isKeyInRange } from "@aspenjs/api/internal";
import { overlap, startOf, type Reach } from "./reach.ts";

/** Up to this many keys and ranges, building the sets costs more than it saves. */
const SMALL_REACH_MAX = 16;

export interface ReachMatcher {
  /** Whether one of the reach's ranges holds the key. */
  holds(key: string): boolean;
  /** Whether the range has a key in common with the reach. */
  meets(range: KeyRange): boolean;
}

export function matcherOf({ keys, ranges }: Reach): ReachMatcher {
  const pairwise: ReachMatcher = {
    holds: (key) => ranges.some((range) => isKeyInRange(key, range)),
    meets: (other) => keys.some((key) => isKeyInRange(key, other)) || ranges.some((range) => overlap(range, other)),
  };
  if (keys.length + ranges.length <= SMALL_REACH_MAX) return pairwise;
  const spans = ranges.filter(({ kind }) => kind === "range");
  const prefixes = new Set(ranges.filter(({ kind }) => kind === "prefix").map(startOf));
  const lengths = [...new Set(Array.from(prefixes, ({ length }) => length))];
  const holds = (key: string): boolean =>
    lengths.some((length) => prefixes.has(key.slice(0, length))) || spans.some((span) => isKeyInRange(key, span));
  /** For each length that was asked for, how the reach's keys and ranges begin. */
  const beginnings = new Map<number, Set<string>>();
  const isAnyUnder = (prefix: string): boolean => {
    const { length } = prefix;
    const known =
      beginnings.get(length) ?? new Set([...keys, ...ranges.map(startOf)].map((key) => key.slice(0, length)));
    beginnings.set(length, known);
    return known.has(prefix);
  };
  return {
    holds,
    meets: (other) =>
      other.kind === "range" ? pairwise.meets(other) : holds(other.prefix) || isAnyUnder(other.prefix),
  };
}
