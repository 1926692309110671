/** Computes which entries belong to a replica whose ticket covers only some key prefixes (DX4 of SPEC.md). */
import { ALL_IDS, deletionRange, prefixRange, REVOCATION_IDS, type IdRange } from "../entries/entry-id.ts";
import type { Entry } from "../entries/entry.ts";
import { compareBytes } from "../rows/byte-order.ts";

/** Drops the prefixes that a shorter one covers, and sorts the rest, so that all peers get the same list. */
export function coveringPrefixes(prefixes: readonly string[]): readonly string[] {
  const covering = [...new Set(prefixes)].filter((prefix) =>
    prefixes.every((other) => other === prefix || !prefix.startsWith(other)),
  );
  return covering.toSorted();
}

/** Returns the prefixes of the keys that both lists cover: their intersection. */
export function sharedPrefixes(left: readonly string[], right: readonly string[]): readonly string[] {
  return coveringPrefixes(
    left.flatMap((one) =>
      right.flatMap((other) => {
        if (one.startsWith(other)) return [one];
        return other.startsWith(one) ? [other] : [];
      }),
    ),
  );
}

/**
 * Returns the sorted id ranges that a replica limited to these prefixes holds: all revocations, the deletions of
 * shorter prefixes, which also cover its keys, and all entries whose keys start with one of the prefixes.
 */
export function scopeRanges(prefixes: readonly string[]): readonly IdRange[] {
  if (prefixes.includes("")) return [ALL_IDS];
  const shorter = new Set(prefixes.flatMap(shorterPrefixes));
  const ranges = [REVOCATION_IDS, ...Array.from(shorter, deletionRange), ...prefixes.map(prefixRange)];
  return ranges.toSorted((left, right) => compareBytes(left.from, right.from));
}

function shorterPrefixes(prefix: string): readonly string[] {
  let ancestor = "";
  return Array.from(prefix, (character) => {
    const shorter = ancestor;
    ancestor += character;
    return shorter;
  });
}

export function isInScope(prefixes: readonly string[], { key, content }: Entry): boolean {
  if (content.kind === "revoke") return true;
  const isReaching = content.kind === "deletePrefix" && prefixes.some((prefix) => prefix.startsWith(key));
  return isReaching || prefixes.some((prefix) => key.startsWith(prefix));
}
