import fc from "fast-check";
import { expect, test } from "vitest";
import { matcherOf } from "./reach-matcher.ts";

const key = fc.string({ unit: fc.constantFrom("a", "b", "/", "\u{1f332}"), minLength: 2, maxLength: 6 });
const range = fc.oneof(
  key.map((prefix) => ({ kind: "prefix", prefix })),
  key.map((start) => ({ kind: "range", start, end: `${start}b` })),
);

test("CO1: a large reach matches exactly what one of its parts matches", () => {
  const many = (each) => fc.array(each, { minLength: 9, maxLength: 12 });
  fc.assert(
    fc.property(many(key), many(range), many(key), many(range), (keys, ranges, otherKeys, otherRanges) => {
      const whole = matcherOf({ keys, ranges });
      const parts = [matcherOf({ keys, ranges: [] }), matcherOf({ keys: [], ranges })];
      for (const other of otherKeys) expect(whole.holds(other)).toBe(parts.some((part) => part.holds(other)));
      for (const other of otherRanges) expect(whole.meets(other)).toBe(parts.some((part) => part.meets(other)));
    }),
  );
});
