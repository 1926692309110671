import { expect, test } from "vitest";
import { RunningWork } from "./running-work.ts";

/** A process whose activity the test sets, and whose ticks take no time. */
function scripted(ioCount = 0) {
  const activity = { ioCount, cpuMs: 0 };
  let onTick = (): void => {};
  const work = new RunningWork({
    startRealTimer: (_delayMs, callback) =>
      void setImmediate(() => {
        onTick();
        callback();
      }),
    settle: async () => {},
    readActivity: () => ({ ...activity }),
  });
  const ticksWaited = async (during?: (tick: number) => unknown): Promise<number> => {
    let count = 0;
    onTick = () => {
      count += 1;
      during?.(count);
    };
    await work.untilDone();
    return count;
  };
  return { activity, work, ticksWaited };
}

test.each(["ioCount", "cpuMs"] as const)("ETC3: waits for work that shows in %s", async (sign) => {
  const { activity, work, ticksWaited } = scripted();
  const end = work.begin();
  expect(await ticksWaited((tick) => (tick === 80 ? end() : (activity[sign] += 10)))).toBe(80);
});

test.each([
  [0, [10, 5, 2, 1, 0, 0]],
  [1, [100, 10, 5, 2, 1, 0]],
])("ETC4: beside %i lasting timers, blocked work is waited for once, and less each time", async (ioCount, waits) => {
  const { work, ticksWaited } = scripted(ioCount);
  for (const ticks of waits) {
    work.begin();
    expect([await ticksWaited(), await ticksWaited()]).toEqual([ticks, 0]);
  }
});

test("ETC4: new I/O renews the wait for blocked work", async () => {
  const { activity, work, ticksWaited } = scripted();
  const end = work.begin();
  await ticksWaited();
  activity.ioCount = 1;
  expect(await ticksWaited((tick) => tick === 30 && end())).toBe(30);
});

test("ETC4: an endless chain of work is waited for once", async () => {
  const { work, ticksWaited } = scripted(1);
  let end = work.begin();
  const next = (): void => {
    end();
    end = work.begin();
  };
  expect([await ticksWaited(next), await ticksWaited(next)]).toEqual([300, 0]);
});
