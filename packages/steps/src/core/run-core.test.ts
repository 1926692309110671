import { expect, test } from "vitest";
import { WatchedPromise } from "../watched-promise.ts";
import { RunCore } from "./run-core.ts";

const STATUS = { nowMs: 0, hasStaged: false, hasLocks: false, isInterrupted: false, waitOf: () => ({ dueMs: 5 }) };
const STATES = { sleep: "waiting", step: "running", result: "outside" };
const turn = () => new Promise((resolve) => setImmediate(resolve));

/** A core with the calls of a handler. `end` ends the first open step, and `tell` returns the effects as words. */
function setUp() {
  const core = new RunCore();
  const tell = (event) => core.step(event).map(({ kind, suspension, call }) => suspension?.kind ?? call?.name ?? kind);
  const ends = [];
  const begin = (kind) => () => {
    const call = Object.assign(core.open.begin(kind, kind), { state: STATES[kind] });
    const { promise, resolve } = Promise.withResolvers();
    if (kind === "step") ends.push(() => (tell({ kind: "callEnded", call }), resolve()));
    return new WatchedPromise(promise, call, { open: core.open, onAwaited: () => undefined });
  };
  const calls = {
    sleep: begin("sleep"),
    step: begin("step"),
    result: begin("result"),
    untracked: () => new Promise(() => undefined),
  };
  const quiet = (status) => tell({ kind: "quiet", status: { ...STATUS, ...status } });
  return { core, tell, quiet, calls, end: () => turn().then(ends.shift()).then(turn) };
}

const awaiting = async (promise) => void (await promise);

test.for([
  ["a sleep", ({ sleep }) => sleep(), "asleep"],
  ["a chain on a sleep", ({ sleep }) => sleep().then(Number).catch(Number).finally(Number), "asleep"],
  [
    "a sleep that began before a step",
    ({ sleep, step }, early = sleep()) => step().then(() => awaiting(early)),
    "asleep",
  ],
  ["all of a sleep and a step", ({ sleep, step }) => Promise.all([sleep(), step()]), "asleep"],
  ["all of two sleeps", ({ sleep }) => Promise.all([sleep().then(Number), sleep()]), "asleep"],
  [
    "a sleep after a race",
    ({ sleep, step }) => Promise.race([sleep(), step()]).then(() => awaiting(sleep())),
    "asleep",
  ],
  [
    "all of a sleep and a chain on a step",
    ({ sleep, step, untracked }) => Promise.all([sleep(), step().then(untracked)]),
    "possiblyBusy",
  ],
  ["a race with untracked work", ({ sleep, untracked }) => Promise.race([sleep(), untracked()]), "possiblyBusy"],
  ["a race of sleeps", ({ sleep }) => Promise.race([sleep(), sleep()]), "possiblyBusy"],
  ["a race through a function", ({ sleep, step }) => Promise.race([awaiting(sleep()), step()]), "possiblyBusy"],
  ["untracked work beside a chain", ({ sleep, untracked }) => untracked(sleep().then(Number)), "possiblyBusy"],
  ["a sleep and a result", ({ sleep, result }) => Promise.race([sleep(), result()]), "pinned"],
  ["a result after a race", ({ sleep, step, result }) => Promise.race([sleep(), step()]).then(result), "pinned"],
  [
    "a sleep that has lost a race",
    ({ sleep, step }, nap = sleep()) => Promise.race([nap, step()]).then(() => awaiting(nap)),
    "asleep",
  ],
  [
    "a sleep that also races untracked work",
    ({ sleep, untracked }, nap = sleep()) => Promise.race([awaiting(nap), nap, untracked()]),
    "possiblyBusy",
  ],
  [
    "all of a sleep and a step that leads to untracked work",
    ({ sleep, step, untracked }, work = step()) => Promise.all([sleep(), work, awaiting(work).then(untracked)]),
    "possiblyBusy",
  ],
  ["a result beside an unawaited sleep", ({ sleep, result }) => result(sleep())],
  ["only a result", ({ result }) => result()],
  ["untracked work after a race", ({ sleep, step }) => Promise.race([sleep().then(Number), step()])],
  ["untracked work after Promise.any", ({ sleep, step }) => Promise.any([sleep(), step()])],
  ["untracked work beside an unawaited sleep", ({ sleep, untracked }) => untracked(sleep())],
  ["a sleep and a step that still runs", ({ sleep, step }) => Promise.all([sleep(), step(), step()])],
])("the suspension of a handler that awaits %s", async ([, handle, ...expected]) => {
  const { calls, quiet, end } = setUp();
  void awaiting(handle(calls));
  await end();
  expect(quiet()).toEqual(expected);
});

test.for([
  [{ hasStaged: true }, ["flush"]],
  [{ hasLocks: true }, []],
  [{ isInterrupted: true, hasLocks: true }, ["strand"]],
  [{ nowMs: 4 }, ["asleep"]],
  [{ nowMs: 5 }, []],
])("a handler that awaits a sleep, with %j, leads to %j", ([status, expected]) => {
  const { calls, quiet } = setUp();
  void awaiting(calls.sleep());
  expect(quiet(status)).toEqual(expected);
});

const EVENTS = { call: { kind: "selfWoken", by: "call" }, untrackedWork: { kind: "selfWoken", by: "untrackedWork" } };

test.for([
  ["call call", "askForSlot", "selfWoken"],
  ["untrackedWork untrackedWork", "reportUntrackedWork askForSlot", "selfWoken"],
  ["call untrackedWork", "askForSlot reportUntrackedWork", "selfWoken"],
  ["resumed untrackedWork", "", "running"],
  ["dropped call untrackedWork", "releaseLocks reportUntrackedWork", "dropped"],
  ["resumed handlerEnded untrackedWork", "close", "closed"],
])("QW4: a suspended run responds to the events %j with %j, and is then %s", ([events, effects, phase]) => {
  const { core, calls, quiet, tell } = setUp();
  void awaiting(calls.sleep());
  quiet();
  expect([
    events
      .split(" ")
      .flatMap((kind) => tell(EVENTS[kind] ?? { kind }))
      .join(" "),
    core.phase,
  ]).toEqual([effects, phase]);
});

test.for([
  ["step", { note: {} }, true, "step", ["first"]],
  ["step", { note: {} }, true, "sleep", ["first"]],
  ["step", { note: {} }, true, "result", []],
  ["step", { note: {} }, false, "step", []],
  ["step", { isParallel: true }, true, "step", []],
  ["sleep", { isParallel: true }, true, "step", ["first"]],
  ["sleep", {}, true, "step", []],
])("QW6: after a %s with %j (awaited: %s), a %s keeps %j", ([kind, facts, isAwaited, next, expected]) => {
  const { core, tell } = setUp();
  const call = Object.assign(core.open.begin(kind, "first"), facts);
  if (isAwaited) call.waiters.add({ kind: "await" });
  tell({ kind: "callEnded", call });
  expect([1, 2].map(() => tell({ kind: "called", call: core.open.begin(next, "next") }))).toEqual([expected, []]);
});

test.for([
  ["a step that has lost a race", true, ({ step }) => Promise.race([step(), step()]), ["close"]],
  ["a step that has lost a race", false, ({ step }) => Promise.race([step(), step()]), []],
  ["an unawaited step", true, ({ step }) => [step(), step()], []],
])("a handler that leaves %s behind (success: %s)", async ([, isDone, handle, expected]) => {
  const { calls, tell, end } = setUp();
  void awaiting(handle(calls));
  await end();
  expect(tell({ kind: "handlerEnded", isDone })).toEqual(expected);
});

test.for([
  ["nothing", () => undefined, []],
  ["the loser of a race", ({ sleep, step }) => Promise.race([sleep(), step()]), []],
  ["a sleep", ({ sleep, step }) => Promise.race([sleep(), step()]).then(sleep), ["releaseLocks"]],
])("QW2: the locks of an ended handler whose branch awaits %s", async ([, handle, expected]) => {
  const { calls, tell, quiet, end } = setUp();
  void awaiting(handle(calls));
  await end();
  tell({ kind: "handlerEnded", isDone: true });
  expect([quiet({ hasStaged: true }), quiet({ hasLocks: true })]).toEqual([[], expected]);
  tell({ kind: "branchStopped" });
  expect(quiet({ hasLocks: true })).toEqual(["releaseLocks"]);
});

test("a dropped run is closed, is never suspended, and counts no further call as settled", async () => {
  const { core, calls, tell, quiet, end } = setUp();
  void Promise.all([calls.sleep(), calls.step()]);
  tell({ kind: "dropped" });
  await end();
  expect([core.isClosed, quiet(), core.learnedCount]).toEqual([true, [], 0]);
});

test.for([
  [true, false, false],
  [false, false, true],
  [true, true, true],
])("a step with a sleep inside (awaited: %s, over: %s) is working: %s", ([isAwaited, isOver, expected]) => {
  const { core, tell } = setUp();
  const step = Object.assign(core.open.begin("step", "outer"), { state: "running" });
  const call = Object.assign(core.open.begin("sleep", "inner", step), { state: "waiting" });
  if (isAwaited) call.waiters.add({ kind: "await" });
  if (isOver) tell({ kind: "callEnded", call });
  expect([core.hasWorkingCall, core.hasSleptAside]).toEqual([expected, isOver]);
});
