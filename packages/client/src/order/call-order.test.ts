import { AspenError } from "@aspenjs/api";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { CallOrder } from "./call-order.ts";

/** `a` is a key, `a*` a prefix, and `a..c` the range from `a` up to but without `c`. Spaces separate several. */
function reachOf(text) {
  const parts = text.split(" ");
  const rangeOf = (part) => {
    if (part.endsWith("*")) return { kind: "prefix", prefix: part.slice(0, -1) };
    const [start, end] = part.split("..");
    return end === undefined ? [] : { kind: "range", start, end };
  };
  return { keys: parts.filter((part) => !/[*.]/.test(part)), ranges: parts.flatMap(rangeOf) };
}

function enterAll(...writes) {
  const order = new CallOrder();
  return { order, turns: writes.map((text) => order.enter(reachOf(text), "write")) };
}

const settled = () => createVirtualClock().advance(0);

test.each([
  [["a"], "a", [0]],
  [["a"], "b", []],
  [["a", "a"], "a", [1]],
  [["a", "b", "c"], "c a", [0, 2]],
  [["a b"], "a b", [0]],
  [["a b"], "x b", [0]],
  [["a*"], "ab", [0]],
  [["a*"], "b", []],
  [["a*"], "b ab", [0]],
  [["x* a*"], "ab", [0]],
  [["ab", "b"], "a*", [0]],
  [["ab", "b"], "x* b*", [1]],
  [["a*"], "ab*", [0]],
  [["ab*"], "a*", [0]],
  [["a*"], "b*", []],
  [["a*"], "b* ab*", [0]],
  [["b..d"], "b", [0]],
  [["b..d"], "d", []],
  [["b..d"], "c..e", [0]],
  [["b..d"], "a..c", [0]],
  [["b..d"], "d..e", []],
  [["b..d"], "a..b", []],
  [["b..d"], "c*", [0]],
  // A write that covers an earlier one stands for it, so that a request has few writes to name.
  [["ab", "a*"], "ab", [1]],
  [["a*", "a*"], "ab", [1]],
  [["a*", "x* a*"], "ab", [1]],
  [["a..c", "a..c"], "b", [1]],
  // A write that covers only a part of an earlier one must not hide the rest.
  [["a*", "ab"], "ac", [0]],
  [["a*", "ab*"], "ac", [0]],
  [["a..d", "a..b"], "c", [0]],
  [["a..d", "b..d"], "a", [0]],
  [["a..d", "a*"], "c", [0]],
  [["a*", "a..ab"], "ac", [0]],
  [["ab b", "a*"], "b", [0]],
])("CO1: after the writes %j, a write to %s follows those at %j", (writes, next, positions) => {
  const { order, turns } = enterAll(...writes);
  const { earlier } = order.enter(reachOf(next), "write");
  expect(earlier.map((turn) => turns.indexOf(turn)).toSorted((left, right) => left - right)).toEqual(positions);
});

test.each(["a", "a*"])("a write to %s that has ended holds back neither a waiting nor a new write", (text) => {
  const { order, turns } = enterAll(text, text);
  turns[0].end();
  expect(turns[1].earlier).toHaveLength(0);
  turns[1].end();
  expect(order.enter(reachOf(text), "write").earlier).toHaveLength(0);
});

test.each(["a", "a*"])("CO1: the end of an earlier write to %s does not free the keys of a later one", (text) => {
  const { order, turns } = enterAll(text, text);
  turns[0].end();
  expect(order.enter(reachOf(text), "write").earlier.map((turn) => turns.indexOf(turn))).toEqual([1]);
});

test.each(["a", "a*"])("a write to %s that has ended is forgotten, with its errors", (text) => {
  const { order, turns } = enterAll(text);
  turns[0].call = { policy: { lastRefusal: new AspenError("conflict", "no") } };
  turns[0].end();
  expect(order.enter(reachOf(text), "write").lastRefusal()).toBeUndefined();
});

test("CO1: two writes may be given the same range object", () => {
  const order = new CallOrder();
  const reach = reachOf("a*");
  const [first, second] = [order.enter(reach, "write"), order.enter(reach, "write")];
  first.end();
  expect(order.enter(reachOf("ab"), "write").earlier[0]).toBe(second);
});

test("CO1: a write stays ahead of later ones however many other writes pass meanwhile", () => {
  const { order, turns } = enterAll("slow");
  for (let count = 0; count < 600; count += 1) order.enter(reachOf(`k${count}`), "write").end();
  expect(order.enter(reachOf("slow"), "write").earlier[0]).toBe(turns[0]);
});

test.each([
  [0, 1],
  [1, 0],
])(
  "CO1: a write that is given up holds back later ones until its predecessors %i and %i end",
  async (first, second) => {
    const { turns } = enterAll("a", "b", "a b", "a");
    const last = turns[3];
    turns[2].end();
    for (const position of [first, second]) {
      turns[position].noteSent("again");
      await settled();
      expect(last.earlier).toHaveLength(1);
      turns[position].end();
      await settled();
    }
    expect(last.earlier).toHaveLength(0);
  },
);

test("all waiters hear of the next attempt of a write, and of its end, but not of an attempt in the past", async () => {
  const [turn] = enterAll("a").turns;
  const heard = [];
  const listen = (name) => void turn.changed().then(() => heard.push(name));
  listen("first");
  listen("second");
  turn.noteSent("attempt");
  listen("third");
  await settled();
  expect([heard, turn.sent]).toEqual([["first", "second"], "attempt"]);
  turn.end();
  await settled();
  expect(heard).toEqual(["first", "second", "third"]);
});

test("a write that waits explains its delay by the first write of its chain", () => {
  const [first, second, third] = enterAll("a", "a", "a").turns;
  expect([first.lastError(), first.lastRefusal(), third.lastRefusal()]).toEqual([undefined, undefined, undefined]);
  expect(third.lastError()).toMatchObject({ code: "timeout" });
  const policy = { lastError: new AspenError("unavailable", "down"), lastRefusal: new AspenError("conflict", "no") };
  first.call = { policy };
  second.call = { policy: {} };
  expect(third.lastError()).toBe(policy.lastError);
  expect(third.lastRefusal()).toBe(policy.lastRefusal);
});

test.each([
  ["write", "readValues", [0]],
  ["write readValues readEntries", "readValues", [0]],
  ["write readValues readValues readEntries", "write", [1, 2, 3]],
  ["readValues write", "write", [1]],
  ["write touch", "readValues", [0]],
  ["write touch", "readEntries", [1]],
  ["readValues readEntries", "touch", [1]],
  ["readValues readEntries touch touch", "write", [0, 3]],
  ["write upload", "readEntries", [0]],
  ["upload", "touch", [0]],
  ["readValues upload upload", "write", [0, 2]],
])("CO4: after the calls %s on a key, a %s follows those at %j", (calls, next, positions) => {
  const order = new CallOrder();
  const turns = calls.split(" ").map((access) => order.enter(reachOf("a"), access));
  const last = order.enter(reachOf("a"), next);
  expect(new Set(last.earlier.map((turn) => turns.indexOf(turn)))).toEqual(new Set(positions));
  for (const turn of [...turns, last]) turn.end();
  expect(order.isFree(reachOf("*"), "write")).toBe(true);
});

test("CO6: the writes of a call follow each other, and its turn lasts until they can no longer take effect", async () => {
  const [call, later] = enterAll("a", "a").turns;
  const steps = [call.step(), call.step()];
  expect(steps[1].earlier[0]).toBe(steps[0]);
  call.end();
  for (const step of steps) {
    expect(later.earlier).toHaveLength(1);
    step.end();
    await settled();
  }
  expect(later.earlier).toHaveLength(0);
});
