import { expect, test, vi } from "vitest";
import { StepScheduler } from "./step-scheduler.ts";

/** A scheduler that has seen only single requests, so that it steps without waiting for the end of a turn. */
function sparseScheduler() {
  const [deferred, soon] = [[], []];
  const drain = (queue) => queue.splice(0).forEach((callback) => callback());
  const clock = { defer: (run) => deferred.push(run), soon: (run) => soon.push(run) };
  const ticks = { isLate: false };
  const step = vi.fn<() => void>();
  const scheduler = new StepScheduler(clock, ticks, step);
  const endCallback = () => drain(soon);
  const endTurn = () => [soon, deferred].forEach(drain);
  for (let request = 0; request < 10; request += 1) {
    scheduler.schedule(1);
    endTurn();
  }
  step.mockClear();
  return { scheduler, ticks, step, endCallback, endTurn };
}

test("a single request is handled right after its callback", () => {
  const { scheduler, step, endCallback } = sparseScheduler();
  scheduler.schedule(1);
  expect(step).not.toHaveBeenCalled();
  endCallback();
  expect(step).toHaveBeenCalledTimes(1);
});

test("the step of a timer waits for the input of its turn", () => {
  const { scheduler, step, endCallback, endTurn } = sparseScheduler();
  scheduler.scheduleAfterInput();
  scheduler.schedule(1);
  endCallback();
  expect(step).not.toHaveBeenCalled();
  endTurn();
  expect(step).toHaveBeenCalledTimes(1);
});

test("after a pause of the process, one step follows a whole turn of input (RS5)", () => {
  const { scheduler, ticks, step, endCallback, endTurn } = sparseScheduler();
  ticks.isLate = true;
  scheduler.schedule(1);
  endTurn();
  scheduler.schedule(1);
  scheduler.scheduleAfterInput();
  endCallback();
  expect(step).not.toHaveBeenCalled();
  endTurn();
  expect(step).toHaveBeenCalledTimes(1);

  ticks.isLate = false;
  endTurn();
  scheduler.schedule(1);
  endCallback();
  expect(step).toHaveBeenCalledTimes(2);
});
