import { expect, test } from "vitest";
import { OpenCalls } from "./open-calls.ts";

test("calls that follow each other are counted by name, and are neither nested nor parallel", () => {
  const open = new OpenCalls();
  const first = open.begin("step", "a");
  open.end(first, false);
  expect(open.begin("step", "a", first)).toMatchObject({ repeat: 1, parent: undefined, isParallel: undefined });
  expect([open.size, open.hasOverlapped, first.children]).toEqual([1, false, []]);
});

test.for([
  ["sleep", "busy", false],
  ["step", "waiting", false],
  ["step", "running", true],
])("a %s that is %s inside a failed step stays open: %s", ([kind, state, isOpen]) => {
  const open = new OpenCalls();
  const call = Object.assign(open.begin(kind, "a"), { state });
  open.withdraw(call);
  expect([open.has(call), open.begin(kind, "a").repeat]).toEqual([isOpen, 0]);
});
