import { describe, expect, test } from "vitest";
import { BatchScheduler } from "./batch-scheduler.ts";

type Task = () => void;

/** An event loop in which each item arrives in a callback of its own. */
function eventLoop({ hasSoon = true } = {}) {
  const deferred: Task[] = [];
  const soon: Task[] = [];
  const batches: number[] = [];
  const drain = (queue: Task[]) => queue.splice(0).forEach((callback) => callback());
  const clock = { defer: (run: Task) => deferred.push(run), ...(hasSoon && { soon: (run: Task) => soon.push(run) }) };
  let waiting = 0;
  const scheduler = new BatchScheduler(clock, () => {
    batches.push(waiting);
    waiting = 0;
  });
  const turn = (itemCount: number, schedule = () => scheduler.schedule()) => {
    for (let item = 0; item < itemCount; item += 1) {
      waiting += 1;
      schedule();
      drain(soon);
    }
    const early = batches.splice(0);
    drain(deferred);
    return { early, atEnd: batches.splice(0) };
  };
  const turns = (count: number, itemCount: number) => Array.from({ length: count }, () => turn(itemCount));
  return { scheduler, turn, turns };
}

describe("a batch scheduler", () => {
  test("runs once for all items of a turn", () => {
    for (const turn of eventLoop().turns(50, 3)) expect(turn).toEqual({ early: [], atEnd: [3] });
  });

  test("seldom waits for the end of the turn while items come one by one", () => {
    const { turns } = eventLoop();
    turns(8, 1);
    const later = turns(160, 1);
    expect(later.flatMap(({ early }) => early)).toHaveLength(150);
    expect(later.flatMap(({ atEnd }) => atEnd)).toHaveLength(10);
  });

  test.each([2, 3, 4, 8, 16, 100])("returns to batches when each turn brings %i items", (itemCount) => {
    for (let singles = 8; singles < 40; singles += 1) {
      const { turn, turns } = eventLoop();
      turns(singles, 1);
      turns(20, itemCount);
      expect(turn(itemCount), `after ${singles} single items`).toEqual({ early: [], atEnd: [itemCount] });
    }
  });

  test("waits for the end of the turn when the caller asks for it", () => {
    const { scheduler, turn, turns } = eventLoop();
    turns(10, 1);
    expect(turn(1, () => scheduler.scheduleDeferred())).toEqual({ early: [], atEnd: [1] });
  });

  test("always waits with a clock that has no `soon`", () => {
    for (const turn of eventLoop({ hasSoon: false }).turns(20, 1)) expect(turn).toEqual({ early: [], atEnd: [1] });
  });
});
