import { AspenError } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { INTERRUPTED_STOPS_MAX, Lifecycle, LINGER_MS } from "./lifecycle.ts";

const STEP_MS = 5_000;

/** A start and a stop each take `STEP_MS`. */
function createScene(stopError?: AspenError) {
  const clock = createVirtualClock();
  const step = () => new Promise<void>((resolve) => void clock.setTimer(STEP_MS, resolve));
  const events: string[] = [];
  const host = { isKeptAlive: false, runOutOfWork: (): void => {} };
  const stop = async (): Promise<void> => {
    await step();
    events.push("stopped");
    if (stopError !== undefined) throw stopError;
  };
  const lifecycle = new Lifecycle({
    host: {
      backgroundClock: clock,
      attach: (onOutOfWork) => {
        host.runOutOfWork = onOutOfWork;
        const keepAlive = (isKept: boolean): void => void (host.isKeptAlive = isKept);
        return { keepAlive, detach: () => keepAlive(false) };
      },
      warn: (error) => void events.push(error.code),
    },
    start: async () => {
      events.push("start");
      await step();
      return { stop };
    },
    failAll: () => {},
  });
  const call = (name = "call"): void => {
    const finish = (): void => {
      events.push(name);
      lifecycle.endWork();
    };
    lifecycle.beginWork();
    if (lifecycle.isOpen) finish();
    else lifecycle.wait(finish);
  };
  const pass = (durationMs: number) =>
    clock.settle(new Promise<void>((resolve) => void clock.setTimer(durationMs, resolve)));
  return { lifecycle, clock: lifecycle.workClock(clock), events, host, call, pass };
}

async function startedScene(stopError?: AspenError): Promise<ReturnType<typeof createScene>> {
  const scene = createScene(stopError);
  scene.call();
  await scene.pass(2 * STEP_MS);
  scene.events.length = 0;
  return scene;
}

test("CY2: a call that a waiting caller makes comes after the other waiting callers", async () => {
  const { lifecycle, events, call, pass } = createScene();
  lifecycle.wait(() => call("third"));
  call("first");
  call("second");
  await pass(2 * STEP_MS);
  expect(events).toEqual(["start", "first", "second", "third"]);
});

test("CY3: a timer of the work and a stop keep the process alive, and a background timer does not", async () => {
  const { clock, host, pass } = await startedScene();
  clock.background?.setTimer(100, () => {});
  expect(host.isKeptAlive).toBe(false);
  const cancel = clock.setTimer(10, () => {});
  clock.setTimer(30, () => {});
  await pass(20);
  cancel();
  expect(host.isKeptAlive).toBe(true);
  await pass(20);
  expect(host.isKeptAlive).toBe(false);
  host.runOutOfWork();
  await pass(1);
  expect(host.isKeptAlive).toBe(true);
  await pass(STEP_MS);
  expect(host.isKeptAlive).toBe(false);
});

test("CY4: a renewal that comes due during the stop waits for the next call", async () => {
  const { clock, events, host, call, pass } = await startedScene();
  clock.background?.setTimer(100, () => call("renewal"));
  host.runOutOfWork();
  await pass(10 * STEP_MS);
  expect(events).toEqual(["stopped"]);
  call();
  await pass(2 * STEP_MS);
  expect(events).toEqual(["stopped", "start", "call", "renewal"]);
});

test("CY1: a call during the stop waits for its end, and only so many stops may be interrupted", async () => {
  const { events, host, call, pass } = await startedScene();
  for (let round = 0; round <= INTERRUPTED_STOPS_MAX; round += 1) {
    host.runOutOfWork();
    await pass(1);
    call();
    await pass(3 * STEP_MS);
  }
  expect(events).toEqual(["stopped", "start", "call", "stopped", "start", "call", "call"]);
});

test("a connection that keeps the process alive stops only after a time without work", async () => {
  const { lifecycle, events, call, pass } = await startedScene();
  lifecycle.noteKeptAlive();
  for (let count = 0; count < 10; count += 1) await pass(LINGER_MS - 1).then(() => call());
  expect(events).not.toContain("stopped");
  await pass(LINGER_MS + 2 * STEP_MS);
  expect(events.at(-1)).toBe("stopped");
});

test("a stop that fails is a warning at the end of the process, and an error of close", async () => {
  const error = new AspenError("disk_full", "the disk is full");
  const ending = await startedScene(error);
  ending.host.runOutOfWork();
  await ending.pass(2 * STEP_MS);
  expect(ending.events).toEqual(["stopped", "disk_full"]);
  const closing = await startedScene(error);
  await Promise.all([expect(closing.lifecycle.close()).rejects.toBe(error), closing.pass(2 * STEP_MS)]);
});
