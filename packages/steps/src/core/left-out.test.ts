import { expect, test } from "vitest";
import { leftOutOf, otherPathError } from "./left-out.ts";

/** An old journal has a parallel call without its parent. */
const old = (order) => ({ order, isParallel: true });
const inside = (parent, order = 1) => ({ order, isParallel: true, parent });
const hasBegun = (name) => name.startsWith("begun");

test.for([
  ["an empty journal", {}, []],
  ["steps with and without a number", { a: {}, begun: { order: 1 }, b: { order: 2 } }, ["a", "b"]],
  ["calls inside and outside of steps", { a: inside(null), b: inside("begun") }, ["a"]],
  ["the calls of one step", { a: inside(null), b: inside("s"), c: inside("t"), begun: inside("s") }, ["b"], "s"],
  ["old calls around an old step", { a: old(1), begun: old(2), b: old(3) }, ["b"]],
  ["an old call between two old steps", { begun1: old(1), a: old(2), begun2: old(3) }, []],
  ["old calls of which none has begun", { a: old(1), b: old(2) }, ["a", "b"]],
  ["an old call before an old sleep", { a: old(1), begun: { ...old(2), isSleep: true } }, ["a"]],
  ["an old call before a step that ran alone", { a: old(1), begun: { order: 2 } }, ["a"]],
  ["an old call before a new step", { a: old(1), begun: inside(null, 2) }, []],
  ["other calls before an old step", { a: { order: 1 }, b: inside(null, 2), begun: old(3) }, ["a", "b"]],
  ["an old wait", { a: old(undefined) }, ["a"]],
  ["an old wait beside an old step", { a: old(undefined), begun: old(1) }, []],
])("QW8: what a run has left out of %s", ([, finished, expected, step]) => {
  expect(leftOutOf(Object.entries(finished), hasBegun, step)).toEqual(expected);
});

test.for([
  [1, /^"1"$/],
  [20, /^"1", "2", .*, "20"$/],
  [23, /^"1", "2", .*, "20" and 3 more$/],
])("the report of %i names lists at most 20", ([length, list]) => {
  const names = Array.from({ length }, (_, index) => String(index + 1));
  const { code, details, message } = otherPathError("a", names);
  expect([code, details]).toEqual(["conflict", { id: "a", leftOut: expect.stringMatching(list) }]);
  expect(message).toContain(details.leftOut);
});
