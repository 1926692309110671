import { expect, test } from "vitest";
import { Admission } from "./admission.ts";

function start(runningMax, queuedMax) {
  const admission = new Admission(runningMax, queuedMax);
  const started = [];
  const call = (name, { lane = "leader", backlog, onStart } = {}) => {
    const slot = admission.accept(lane, backlog ? "order" : "lane", backlog);
    const begin = () => (started.push(name), onStart?.(slot));
    if (admission.take(slot)) begin();
    else admission.queue(slot, begin);
    return slot;
  };
  return { admission, started, call };
}

test("CQ1, CQ3: each lane runs and queues its own number of calls, and rejects the next", () => {
  const { admission, started, call } = start(2, 1);
  const [first] = ["a", "b", "c"].map((name) => call(name));
  expect(() => call("d")).toThrow("too many calls in flight");
  call("stale", { lane: "anyNode" });
  admission.release(first);
  call("e");
  expect(started).toEqual(["a", "b", "stale", "c"]);
  expect(() => admission.release(first)).toThrow("released once");
});

test("CQ1: calls that wait behind many different calls have a reserve, which is limited too", () => {
  const { admission } = start(100, 100);
  const backlog = { size: 0 };
  const follow = (behind) => admission.accept("leader", "order", behind);
  const slots = Array.from({ length: 200 }, () => follow(backlog));
  expect(() => follow(backlog)).toThrow("on the same keys");
  slots.push(...Array.from({ length: 200 }, () => follow({ size: 0 })));
  expect(() => follow({ size: 0 })).toThrow("on the same keys");
  expect(admission.heldCount).toBe(400);
  for (const slot of slots) admission.release(slot);
  expect([admission.heldCount, backlog.size]).toEqual([0, 0]);
});

test("CQ2: calls start in their order, and the backlog of a hot key gets every second slot", () => {
  const { admission, started, call } = start(1, 1_000);
  const onStart = (slot) => admission.release(slot);
  const [first, backlog] = [call("first"), { size: 100 }];
  for (const name of "ABC") call(name, { backlog, onStart });
  for (const name of "ab") call(name, { onStart });
  admission.release(first);
  expect(started.slice(1).join("")).toBe("aAbBC");
});

test("CQ2: a call that ends in the queue never starts, and calls that end as they start do not grow the stack", async () => {
  const { admission, started, call } = start(1, 50_000);
  const first = call(-2);
  for (let number = 0; number < 50_000; number += 1) {
    const slot = call(number, { onStart: (own) => admission.release(own) });
    await Promise.resolve();
    if (number % 2 === 1) admission.release(slot);
  }
  admission.release(first);
  expect(started).toEqual(Array.from({ length: 25_001 }, (_, index) => 2 * index - 2));
});

test("CQ2: a later call does not wait for the whole of a burst", async () => {
  const { admission, started, call } = start(1, 10_000);
  const onStart = (slot) => admission.release(slot);
  const first = call("first");
  for (let number = 0; number < 9_000; number += 1) call(number, { onStart });
  await Promise.resolve();
  call("later", { onStart });
  admission.release(first);
  expect([started.length, started.indexOf("later")]).toEqual([9_002, 501]);
});
