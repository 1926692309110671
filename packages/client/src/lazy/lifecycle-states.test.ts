/** What each event does in each state of `Lifecycle`. The test decides when a start or a stop ends. */
import { AsyncLocalStorage } from "node:async_hooks";
import { AspenError } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { createManualHost } from "../../test/manual-host.ts";
import { mockFunction } from "../../test/mock-function.ts";
import { INTERRUPTED_STOPS_MAX, Lifecycle, LINGER_MS } from "./lifecycle.ts";

const BROKEN = new AspenError("corrupt", "the log is damaged", {
  details: { file: "log" },
  retryable: false,
  cause: "why",
});

/** Brings a client without work into this state. A stop begins because the process is out of work. */
async function reach(state) {
  const clock = createVirtualClock();
  const host = createManualHost(clock);
  const [starts, stops, events] = [[], [], []];
  const start = mockFunction(
    (signal) => new Promise((resolve, reject) => void starts.push({ signal, resolve, reject })),
  );
  const lifecycle = new Lifecycle({ host, start, failAll: ({ code }) => events.push(`all fail with ${code}`) });
  const failure = new AbortController();
  const stop = (reason) => new Promise((resolve) => void stops.push({ reason, resolve }));
  const after = (action) => async (given) => {
    await clock.advance(0);
    action(given);
    await clock.advance(0);
  };
  const scene = {
    wait: () => lifecycle.wait((error) => events.push(error ?? "resumed")),
    endStart: after(() => starts.at(-1).resolve({ stop, ...(starts.length === 1 && { failure: failure.signal }) })),
    failStart: after((error) => starts.at(-1).reject(error)),
    endStop: after(() => stops.at(-1).resolve()),
    reasons: () => stops.map(({ reason }) => reason),
  };
  const steps = [after(() => scene.wait()()), scene.endStart, host.runOutOfWork, scene.endStop];
  for (const step of steps.slice(0, ["new", "starting", "ready", "stopping", "stopped"].indexOf(state))) await step();
  return { ...scene, clock, host, start, starts, events, failure, lifecycle };
}

test.each([
  ["new", 0, false, 0],
  ["starting", 1, false, 1],
  ["ready", 1, true, 1],
  ["stopping", 1, false, 1],
  ["stopped", 1, false, 0],
])(
  "CY1, CY3: work alone starts nothing, and holds the process only while it lasts: %s",
  async (state, startCount, isOpen, attachments) => {
    const { clock, host, starts, lifecycle } = await reach(state);
    lifecycle.beginWork();
    lifecycle.beginWork();
    lifecycle.endWork();
    expect(host.isKeptAlive).toBe(attachments > 0);
    lifecycle.endWork();
    await clock.advance(10 * LINGER_MS);
    expect([starts.length, lifecycle.isOpen, host.attached.size]).toEqual([startCount, isOpen, attachments]);
    expect(host.isKeptAlive).toBe(state === "stopping");
  },
);

test.each([true, false])("CY3: a start holds the process exactly if a caller has work: %s", async (hasWork) => {
  const { host, lifecycle, wait } = await reach("new");
  if (hasWork) lifecycle.beginWork();
  wait();
  expect(host.isKeptAlive).toBe(hasWork);
});

test.each([
  ["new", [], []],
  ["starting", ["endStart", "endStop"], ["other"]],
  ["starting", ["failStart"], []],
  ["ready", ["endStop"], ["other"]],
  ["stopping", ["endStop"], ["idle"]],
  ["stopped", [], ["idle"]],
])(
  "close in the state %s ends the waiters at once, resolves after %j, and nothing starts again",
  async (state, steps, reasons) => {
    const scene = await reach(state);
    const { clock, host, starts, events, lifecycle } = scene;
    const isWaiting = state === "starting" || state === "stopping";
    if (isWaiting) scene.wait();
    const onClosed = mockFunction();
    void lifecycle.close().then(onClosed);
    expect(events).toMatchObject(isWaiting ? [{ code: "shutting_down" }] : []);
    for (const step of steps) {
      await clock.advance(0);
      expect(onClosed).not.toHaveBeenCalled();
      await scene[step](BROKEN);
    }
    scene.wait();
    scene.failure.abort(BROKEN);
    await host.runOutOfWork();
    expect([onClosed.mock.calls.length, scene.reasons(), host.attached.size, lifecycle.isOpen]).toEqual([
      1,
      reasons,
      0,
      false,
    ]);
    expect(starts.map(({ signal }) => signal.aborted)).toEqual(state === "new" ? [] : [state === "starting"]);
    expect(events).toHaveLength(Number(isWaiting));
  },
);

test.each([
  [
    BROKEN,
    {
      code: "corrupt",
      message: BROKEN.message,
      retryable: false,
      cause: "why",
      details: { file: "log", isFailedStart: true },
    },
  ],
  [
    "no ticket",
    {
      code: "unavailable",
      message: expect.stringContaining("no ticket"),
      cause: "no ticket",
      details: { isFailedStart: true },
    },
  ],
])(
  "a start that fails with %s fails all calls and then the waiters, and the next call tries again",
  async (cause, error) => {
    const { host, starts, events, lifecycle, wait, failStart, endStart } = await reach("starting");
    wait();
    await failStart(cause);
    expect([events.splice(0), starts.length, host.attached.size]).toMatchObject([
      [`all fail with ${error.code}`, error],
      1,
      0,
    ]);
    wait();
    await endStart();
    expect([events, lifecycle.isOpen, host.attached.size]).toEqual([["resumed"], true, 1]);
  },
);

test("CY1: a connection that fails ends all calls, and is stopped before the next one starts", async () => {
  const { clock, starts, events, failure, lifecycle, wait, reasons, endStop, endStart } = await reach("ready");
  failure.abort(BROKEN);
  wait();
  await clock.advance(0);
  expect([events, reasons(), lifecycle.isOpen, starts.length]).toEqual([
    ["all fail with corrupt"],
    ["other"],
    false,
    1,
  ]);
  await endStop();
  await endStart();
  expect([events.at(-1), lifecycle.isOpen]).toEqual(["resumed", true]);
});

test("a connection that has failed during its start is never offered to a caller", async () => {
  const { events, failure, wait, endStart } = await reach("starting");
  wait();
  failure.abort(BROKEN);
  await endStart();
  expect(events).toEqual(["all fail with corrupt", BROKEN]);
});

test("the failure of an earlier connection does not touch the current one", async () => {
  const { events, failure, lifecycle, wait, endStart } = await reach("stopped");
  wait();
  await endStart();
  failure.abort(BROKEN);
  expect([events, lifecycle.isOpen]).toEqual([["resumed"], true]);
});

test("a process that is out of work gives up a start, and lets its closed streams end", async () => {
  const { host, starts, events, lifecycle, wait, endStart, endStop, reasons } = await reach("starting");
  wait();
  await host.runOutOfWork();
  expect([starts[0].signal.aborted, events]).toEqual([true, ["resumed"]]);
  await endStart();
  await endStop();
  expect([reasons(), lifecycle.isOpen, starts.length]).toEqual([["other"], false, 1]);
});

test("a last call in the application's own exit listener keeps the client running", async () => {
  const { host, lifecycle, reasons } = await reach("ready");
  const exiting = host.runOutOfWork();
  lifecycle.beginWork();
  await exiting;
  expect(reasons()).toEqual([]);
});

test.each([
  ["new", 0],
  ["starting", 1],
  ["ready", 1],
  ["stopping", 0],
])("a connection that holds the process in the state %s needs %i timers, and close ends them", async (state, count) => {
  const { clock, lifecycle } = await reach(state);
  lifecycle.noteKeptAlive();
  lifecycle.noteKeptAlive();
  expect(clock.pendingTimers).toBe(count);
  void lifecycle.close();
  expect(clock.pendingTimers).toBe(0);
});

test("a connection that holds the process stops a second after its last work, and the next one need not", async () => {
  const { clock, lifecycle, wait, endStart, endStop, reasons } = await reach("ready");
  lifecycle.beginWork();
  lifecycle.noteKeptAlive();
  expect(clock.pendingTimers).toBe(0);
  lifecycle.endWork();
  await clock.advance(LINGER_MS - 1);
  expect(reasons()).toEqual([]);
  await clock.advance(1);
  lifecycle.beginWork();
  wait();
  await endStop();
  await endStart();
  lifecycle.endWork();
  await clock.advance(10 * LINGER_MS);
  expect(reasons()).toEqual(["idle"]);
});

test("only stops at the process's exit count towards the limit of interrupted stops", async () => {
  const { clock, host, lifecycle, wait, endStart, endStop, reasons } = await reach("ready");
  for (let round = 0; round < INTERRUPTED_STOPS_MAX; round += 1) {
    lifecycle.noteKeptAlive();
    await clock.advance(LINGER_MS);
    wait();
    await endStop();
    await endStart();
  }
  await host.runOutOfWork();
  expect(reasons()).toHaveLength(INTERRUPTED_STOPS_MAX + 1);
});

test("CY3: a timer counts as work once, whether it runs, is cancelled, or both", async () => {
  const { clock, host, lifecycle } = await reach("ready");
  const callback = mockFunction();
  const timers = lifecycle.workClock(clock);
  const cancels = [10, 20].map((delayMs) => timers.setTimer(delayMs, callback));
  await clock.advance(10);
  cancels[0]();
  expect(host.isKeptAlive).toBe(true);
  cancels[1]();
  await clock.advance(10);
  expect([host.isKeptAlive, callback.mock.calls.length, timers.nowMs()]).toEqual([false, 1, 20]);
});

test.each([
  ["ready", false, [1, 1]],
  ["stopped", false, [0, 1]],
  ["stopped", true, [0, 0]],
])(
  "CY4: a background timer in the state %s, cancelled when due (%s), has run %j times before and after new work",
  async (state, isCancelled, counts) => {
    const { clock, lifecycle } = await reach(state);
    const { background } = lifecycle.workClock(clock);
    const callback = mockFunction();
    const cancel = background.setTimer(10, callback);
    background.setTimer(60_000, callback)();
    await clock.advance(10);
    if (isCancelled) cancel();
    lifecycle.beginWork();
    const before = callback.mock.calls.length;
    await clock.advance(0);
    expect([before, callback.mock.calls.length, clock.pendingTimers]).toEqual([...counts, 0]);
  },
);

test("CY1: a start that calls the client again causes no second start", async () => {
  const { clock, start, wait } = await reach("new");
  start.mockImplementationOnce(() => (wait(), new Promise(() => {})));
  wait();
  await clock.advance(0);
  expect(start).toHaveBeenCalledTimes(1);
});

test("CY5: a start does not run in the context of the call that causes it", async () => {
  const { clock, start, wait } = await reach("new");
  const storage = new AsyncLocalStorage();
  const seen = [];
  start.mockImplementation(() => (seen.push(storage.getStore()), new Promise(() => {})));
  storage.run("a request", wait);
  await clock.advance(0);
  expect(seen).toEqual([undefined]);
});

test("a process that runs out of work again during a stop does not resume the calls that wait for the next start", async () => {
  const { host, events, wait } = await reach("stopping");
  wait();
  await host.runOutOfWork();
  expect(events).toEqual([]);
});

test.each([
  ["a start that fails", "starting", ({ failStart }) => failStart(BROKEN)],
  ["a stop", "ready", ({ host }) => host.runOutOfWork()],
])("%s ends the timer of a connection that held the process", async (_name, state, end) => {
  const scene = await reach(state);
  scene.lifecycle.noteKeptAlive();
  await end(scene);
  expect(scene.clock.pendingTimers).toBe(0);
});

test("starts that keep failing are paused for up to a second, until one succeeds", async () => {
  const { clock, host, start, lifecycle, wait } = await reach("new");
  const startsMs = [];
  start.mockImplementation(async () => {
    if (startsMs.push(clock.nowMs()) !== 8) throw BROKEN;
    return { stop: async () => {} };
  });
  const call = () => clock.settle(new Promise((resolve) => void lifecycle.wait(resolve)));
  for (let count = 0; count < 8; count += 1) await call();
  await host.runOutOfWork();
  for (let count = 0; count < 2; count += 1) await call();
  const pausesMs = startsMs.slice(1).map((atMs, index) => atMs - startsMs[index]);
  expect(pausesMs).toEqual([0, 100, 200, 400, 800, 1_000, 1_000, 0, 0]);
  wait();
  await lifecycle.close();
  expect([startsMs.length, clock.pendingTimers]).toEqual([10, 0]);
});
