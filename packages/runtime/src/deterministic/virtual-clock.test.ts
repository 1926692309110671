import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { createVirtualClock } from "./virtual-clock.ts";

describe("the virtual clock", () => {
  test("timers fire at their due time, equal ones in the order in which they were set", async () => {
    const clock = createVirtualClock();
    await fc.assert(
      fc.property(fc.array(fc.nat(50), { maxLength: 60 }), async (delays) => {
        const startMs = clock.nowMs();
        const fired: [number, number][] = [];
        delays.forEach((delay, index) => clock.setTimer(delay, () => fired.push([clock.nowMs() - startMs, index])));
        await clock.advance(50);
        const expected = delays.map((delay, index): [number, number] => [delay, index]);
        expect(fired).toEqual(expected.toSorted((left, right) => left[0] - right[0] || left[1] - right[1]));
      }),
    );
    expect(clock.pendingTimers).toBe(0);
  });

  test("deferred callbacks run before any timer and before time moves", async () => {
    const clock = createVirtualClock();
    const order: string[] = [];
    clock.setTimer(0, () => order.push("timer"));
    clock.defer(() => {
      order.push("deferred");
      clock.defer(() => order.push(`deferred again at ${clock.nowMs()}`));
    });
    await clock.advance(1);
    expect(order).toEqual(["deferred", "deferred again at 0", "timer"]);
  });

  test("promises settle between two events", async () => {
    const clock = createVirtualClock();
    const order: string[] = [];
    clock.setTimer(1, () => {
      order.push("first");
      void Promise.resolve().then(async () => {
        await Promise.resolve();
        order.push("its promises");
      });
    });
    clock.setTimer(1, () => order.push("second"));
    await clock.advance(1);
    expect(order).toEqual(["first", "its promises", "second"]);
  });

  test("a cancelled timer does not fire, and cancelling it twice or late does nothing", async () => {
    const clock = createVirtualClock();
    let fired = 0;
    const cancelEarly = clock.setTimer(5, () => (fired += 1));
    const cancelLate = clock.setTimer(5, () => (fired += 10));
    cancelEarly();
    cancelEarly();
    await clock.advance(5);
    cancelLate();
    expect([fired, clock.nowMs(), clock.wallMs()]).toEqual([10, 5, 1_700_000_000_005]);
  });

  test("settle runs events until the promise settles, and rejects when none is left", async () => {
    const clock = createVirtualClock();
    const later = new Promise<string>((resolve) => clock.setTimer(90_000, () => resolve("done")));
    expect([await clock.settle(later), clock.nowMs()]).toEqual(["done", 90_000]);
    await expect(clock.settle(new Promise(() => {}))).rejects.toThrow("nothing more happens");
  });
});
