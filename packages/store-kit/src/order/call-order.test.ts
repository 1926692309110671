import { isKeyInRange } from "@aspenjs/kv/internal";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { searchSeeds } from "@aspenjs/seeds";
import { expect, test } from "vitest";
import { CallOrder } from "./call-order.ts";
import { standInKey } from "./key-set.ts";

/** `a` is a key, `a*` a prefix, and `a..c` the range from `a` up to but without `c`. Spaces separate several. */
function keySetOf(text) {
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
  return { order, places: writes.map((text) => order.enter(keySetOf(text), "write")) };
}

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
  const { order, places } = enterAll(...writes);
  const earlier = order.enter(keySetOf(next), "write").predecessors();
  expect(earlier.map((place) => places.indexOf(place)).toSorted((left, right) => left - right)).toEqual(positions);
});

const WRITING = ["write", "upload", "touch", "add", "readEntries", "readValues"];
const FOLLOWS = {
  write: WRITING,
  upload: WRITING,
  touch: ["write", "upload", "touch", "readEntries"],
  add: ["write", "readEntries"],
  readEntries: ["write", "touch", "add"],
  readValues: ["write"],
  wait: ["write"],
};
/** JavaScript orders the last two keys differently from UTF-8. */
const KEYS = ["a", "aa", "ab", "b", "c", "\uffff", "\u{10000}"];
/** The rest of a range begins right behind a key, so two ranges may have only such a key in common. */
const ALL_KEYS = KEYS.flatMap((key) => [key, `${key}\u0000`]);
const keysOf = ({ keys, ranges }) =>
  ALL_KEYS.filter((key) => keys.includes(key) || ranges.some((range) => isKeyInRange(key, range)));
const mustFollow = (later, earlier) =>
  earlier.position < later.position &&
  FOLLOWS[later.access].includes(earlier.access) &&
  later.note.some((key) => earlier.note.includes(key));
const hasBegunOnOneRange = (place) =>
  place.blocker() === undefined && place.locks.length === 1 && typeof place.locks[0].target !== "string";

function releaseSome(place, key) {
  if (!place.note.includes(key) || key === place.note.at(-1)) return;
  place.releaseThrough(key);
  place.note.splice(0, place.note.indexOf(key) + 1);
}

test("CO4, CO11: a call waits for exactly the earlier calls that conflict with it, and its predecessors cover them all", async () => {
  await searchSeeds(async (seed) => {
    const random = new SeededRandom(seed);
    const pick = (items) => items[random.below(items.length)];
    const target = () => pick([pick(KEYS), pick(KEYS), `${pick(["", ...KEYS])}*`, `${pick(KEYS)}..${pick(KEYS)}`]);
    const [order, places] = [new CallOrder(), []];
    for (let round = 0; round < 600; round += 1) {
      if (random.below(24) < places.length) places.splice(random.below(places.length), 1)[0].release();
      else if (random.below(4) === 0) {
        for (const place of places.filter(hasBegunOnOneRange)) releaseSome(place, pick(KEYS));
      } else {
        const keySet = keySetOf(Array.from({ length: 1 + random.below(3) }, target).join(" "));
        const access = pick(["write", pick(Object.keys(FOLLOWS)), pick(Object.keys(FOLLOWS))]);
        const isFree = order.isFree(keySet, access);
        places.push(order.enter(keySet, access, keysOf(keySet)));
        expect(isFree).toBe(places.at(-1).blocker() === undefined);
      }
      const covered = new Map();
      for (const place of places) {
        const earlier = places.filter((other) => mustFollow(place, other));
        // A touch is never sent, so a call behind it searches again after its end.
        const behind = (other) => (other.access === "touch" ? places : [other, ...covered.get(other)]);
        covered.set(place, new Set(place.predecessors().flatMap(behind)));
        for (const found of [place.blocker(), place.firstBlocker()]) {
          expect(found === undefined ? earlier.length === 0 : earlier.includes(found)).toBe(true);
        }
        expect(earlier.every((other) => covered.get(place).has(other))).toBe(true);
      }
    }
  });
});

test.each([
  ["in order", (places) => places],
  ["in reverse", (places) => places.toReversed()],
  ["in reverse, on one key", (places) => places.toReversed(), "a"],
])("CO11: when 2,000 writes end %s, each count between them wakes a few times", async (_name, ordered, key) => {
  const order = new CallOrder();
  const writes = [];
  const counts: Promise<void>[] = [];
  let waitCount = 0;
  const wait = async (place) => {
    for (; place.blocker() !== undefined; waitCount += 1) await place.waitFor(place.blocker(), "ended");
  };
  for (let number = 0; number < 2_000; number += 1) {
    writes.push(order.enter(keySetOf(key ?? `a${number}`), "write"));
    const count = order.enter(keySetOf("a*"), "readValues");
    expect(count.predecessors().map(({ position }) => position)).toEqual([count.position - 1]);
    counts.push(wait(count));
  }
  for (const write of ordered(writes)) {
    write.release();
    await Promise.resolve();
  }
  await Promise.all(counts);
  expect(waitCount / 2_000).toBeLessThan(20);
});

test("CO1: a write stays ahead of later ones however many other writes pass meanwhile", () => {
  const { order, places } = enterAll("slow");
  for (let count = 0; count < 600; count += 1) order.enter(keySetOf(`k${count}`), "write").release();
  expect(order.enter(keySetOf("slow"), "write").blocker()).toBe(places[0]);
});

test("a wait until sent ends at the blocker's next attempt, and every wait ends when the blocker ends", async () => {
  const [first, second] = enterAll("a", "a").places;
  const heard = [];
  const listen = (until) => void second.waitFor(first, until).then(() => heard.push(until));
  ["ended", "sent"].forEach(listen);
  first.noteSent();
  await Promise.resolve();
  listen("sent");
  expect(heard).toEqual(["sent"]);
  first.release();
  await Promise.resolve();
  expect(heard).toEqual(["sent", "ended", "sent"]);
});

test("CO6: a call keeps its place until its sub-requests can no longer take effect", () => {
  const {
    order,
    places: [call, later],
  } = enterAll("*", "a");
  const part = order.enter({ keys: [standInKey("part")] }, "write");
  part.prolong(call);
  call.release();
  expect([part.blocker(), later.blocker()?.position]).toEqual([undefined, call.position]);
  part.release();
  expect(later.blocker()).toBeUndefined();
});

test("CO6: releasing the start of a range wakes the calls on those keys, and no other calls", async () => {
  const [deletion, ...later] = enterAll("a*", "a1", "a2", "a3", "a0 a4").places;
  const woken = [];
  for (const place of later) void place.waitFor(deletion, "ended").then(() => woken.push(place.position));
  void deletion.ended().then(() => woken.push("end"));
  deletion.releaseThrough("a2");
  await Promise.resolve();
  expect(woken).toEqual([2, 3]);
  expect(later.map((place) => place.blocker()?.position)).toEqual([undefined, undefined, 1, 1]);
});

test("writesBesideUploads omits the writes that wait for an upload, even through other calls", () => {
  const order = new CallOrder();
  const calls = ["a write", "a upload", "b write", "a write", "a..c readValues", "b write", "c write"];
  for (const [text, access] of calls.map((call) => call.split(" "))) order.enter(keySetOf(text), access);
  expect(order.writesBesideUploads().map(({ position }) => position)).toEqual([1, 3, 7]);
});
