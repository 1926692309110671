import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { describe, expect, test } from "vitest";
import { Sequencer, TIMER_MS_MAX } from "./sequencer.ts";

/** `seen` gets the number of each delivered journal entry, and the name, number and time of each alarm that rings. */
function setUp(onQuiet = () => undefined) {
  const clock = createVirtualClock();
  const seen = [];
  let lastOrder = 0;
  const host = { nowMs: () => clock.nowMs(), nextOrder: () => ++lastOrder, onQuiet };
  const sequencer = new Sequencer({ clock, retryClock: clock }, host);
  const end = (order, isReplayed = false, condition) =>
    void sequencer.inOrder(order, isReplayed, condition).then(() => seen.push(order));
  const alarm = (name, deadline) =>
    void sequencer.alarm(() => deadline).then((order) => seen.push(`${name}${order} at ${clock.nowMs()}`));
  const seenAfter = (delayMs) => clock.advance(delayMs).then(() => seen.splice(0));
  return { clock, sequencer, end, alarm, seenAfter };
}

describe("journal entries (QW3)", () => {
  test.for([[[1, 2, 7]], [[7, 2, 1]], [[2, 7, 1]], [[1, 7, 2]]])(
    "that arrive as %j are delivered in the order of their numbers",
    async ([orders]) => {
      const { end, seenAfter } = setUp();
      for (const order of orders) end(order);
      expect(await seenAfter(0)).toEqual([1, 2, 7]);
    },
  );

  test("wait for a long chain of promises that leads to an earlier entry", async () => {
    const { sequencer, end, seenAfter } = setUp();
    end(3);
    void sequencer.inOrder(1, true).then(async () => {
      for (let link = 0; link < 100; link += 1) await Promise.resolve();
      end(2);
    });
    expect(await seenAfter(0)).toEqual([2, 3]);
  });

  test.for(["resolve", "reject"])("wait for the condition of an earlier entry to %s", async (settle) => {
    const { sequencer, end, seenAfter } = setUp();
    const condition = Promise.withResolvers();
    let calls = 0;
    end(2, false, () => ((calls += 1), condition.promise));
    end(3);
    expect([await seenAfter(0), sequencer.isQuiet]).toEqual([[], true]);
    end(1);
    expect(await seenAfter(0)).toEqual([1]);
    condition[settle]();
    expect([await seenAfter(0), calls]).toEqual([[2, 3], 1]);
  });

  test.for(["resolve", "reject"])("wait for a pause to end, and for a read to %s", async (settle) => {
    const { sequencer, end, seenAfter } = setUp();
    const read = Promise.withResolvers();
    end(1);
    sequencer.pause();
    void Promise.allSettled([sequencer.pausedDuring(read.promise)]);
    sequencer.resume();
    expect(await seenAfter(0)).toEqual([]);
    read[settle]();
    expect(await seenAfter(0)).toEqual([1]);
  });

  test("leave the handler quiet only after a turn of the event loop without a delivery", async () => {
    const { clock, sequencer } = setUp();
    const states = [sequencer.isQuiet];
    void sequencer.inOrder(1, false).then(() => states.push(sequencer.isQuiet));
    await clock.advance(0);
    states.push(sequencer.isQuiet);
    sequencer.pause();
    sequencer.resume();
    expect([...states, sequencer.isQuiet]).toEqual([false, false, true, false]);
  });
});

describe("alarms", () => {
  test.for([
    [{ dueMs: 30 }, { dueMs: 20 }, ["b1 at 20", "a2 at 30"]],
    [{ dueMs: 20 }, { dueMs: 20 }, ["a1 at 20", "b2 at 20"]],
    [{ dueMs: 5 }, { dueMs: 3 }, ["b1 at 10", "a2 at 10"]],
    [{ dueMs: 5 }, { dueMs: 90, wokenMs: 3 }, ["b1 at 10", "a2 at 10"]],
    [{ dueMs: 90, wokenMs: 15 }, { dueMs: 80, wokenMs: 15 }, ["b1 at 10", "a2 at 10"]],
    [{ dueMs: 10.5 }, { dueMs: 2 * TIMER_MS_MAX }, ["a1 at 11", `b2 at ${2 * TIMER_MS_MAX}`]],
  ])("that are set at 10 for %j and %j ring as %j", async ([first, second, expected]) => {
    const { clock, alarm, seenAfter } = setUp();
    await clock.advance(10);
    alarm("a", first);
    alarm("b", second);
    expect([await seenAfter(2 * TIMER_MS_MAX), clock.pendingTimers]).toEqual([expected, 0]);
  });

  test.for([
    [true, [], [9, "a1 at 0"]],
    [false, ["a1 at 0"], [9]],
  ])("wait for a journal entry only if it is replayed: %s", async ([isReplayed, before, after]) => {
    const { end, alarm, seenAfter } = setUp();
    const { promise, resolve } = Promise.withResolvers();
    alarm("a", { dueMs: 0 });
    end(9, isReplayed, () => promise);
    expect(await seenAfter(0)).toEqual(before);
    resolve();
    expect(await seenAfter(0)).toEqual(after);
  });

  test("follow a deadline that has changed", async () => {
    const { clock, sequencer, alarm, seenAfter } = setUp();
    const deadline = { dueMs: 90 };
    alarm("a", deadline);
    await clock.advance(5);
    deadline.wokenMs = 5;
    sequencer.noteDeadlinesChanged();
    expect([await seenAfter(0), clock.pendingTimers]).toEqual([["a1 at 5"], 0]);
  });

  test.for(["pause", "close"])("have no timer after %s", async (method) => {
    const { clock, sequencer, alarm, seenAfter } = setUp();
    alarm("a", { dueMs: 5 });
    await clock.advance(0);
    sequencer[method]();
    expect(clock.pendingTimers).toBe(0);
    sequencer.check();
    expect(await seenAfter(10)).toEqual([]);
  });

  test("do not ring in the turn of the event loop in which the run is suspended", async () => {
    const { sequencer, alarm, seenAfter } = setUp(() => sequencer.pause());
    alarm("a", { dueMs: 0 });
    expect(await seenAfter(10)).toEqual([]);
  });
});
