import * as fc from "fast-check";
import { expect, test } from "vitest";
import { GroupRanges, type GroupRange } from "../../src/tree/group-ranges.ts";

const GROUPS = 40;
const range = fc
  .tuple(fc.nat(GROUPS), fc.nat(GROUPS))
  .map(([left, right]): GroupRange => ({ start: Math.min(left, right), end: Math.max(left, right) }));
const changes = fc.array(fc.record({ isAddition: fc.boolean(), range }), { maxLength: 12 });

function groupsOf(ranges: Iterable<GroupRange>): readonly number[] {
  return [...ranges].flatMap(({ start, end }) => Array.from({ length: end - start }, (_, index) => start + index));
}

function apply(steps: readonly { readonly isAddition: boolean; readonly range: GroupRange }[]) {
  const ranges = new GroupRanges();
  const expected = new Set<number>();
  for (const { isAddition, range: changed } of steps) {
    if (isAddition) ranges.add(changed);
    else ranges.remove(changed);
    for (const group of groupsOf([changed])) {
      if (isAddition) expected.add(group);
      else expected.delete(group);
    }
  }
  return { ranges, expected };
}

test("ranges hold the same groups as a set, in order, and none of them touch", async () => {
  await fc.assert(
    fc.property(changes, changes, range, (steps, otherSteps, asked) => {
      const { ranges, expected } = apply(steps);
      const other = apply(otherSteps);
      const held = [...expected].toSorted((left, right) => left - right);
      expect(groupsOf(ranges)).toEqual(held);
      const ordered = [...ranges];
      expect(ordered.every(({ start }, index) => index === 0 || start > (ordered[index - 1]?.end ?? 0))).toBe(true);
      expect(groupsOf(ranges.common(other.ranges))).toEqual(held.filter((group) => other.expected.has(group)));
      expect(groupsOf(ranges.heldIn(asked))).toEqual(groupsOf([asked]).filter((group) => expected.has(group)));
      expect(groupsOf(ranges.missingIn(asked))).toEqual(groupsOf([asked]).filter((group) => !expected.has(group)));
      expect(ranges.touches(asked)).toBe(groupsOf([asked]).some((group) => expected.has(group)));
      expect(ranges.covers(asked)).toBe(groupsOf([asked]).every((group) => expected.has(group)));
    }),
  );
});

test("an empty range removes nothing, and holds no group", () => {
  const ranges = GroupRanges.of({ start: 0, end: 4 });
  const empty = { start: 3, end: 3 };
  ranges.remove(empty);
  expect([...ranges]).toEqual([{ start: 0, end: 4 }]);
  expect([...ranges.heldIn(empty)]).toEqual([]);
  expect(ranges.touches(empty)).toBe(false);
});
