/** How a run without a worker is suspended, is dropped and ends. */
import { AspenError } from "@aspenjs/runtime";
import { describe, expect, test } from "vitest";
import { track } from "./track.ts";
import { awaiting, loneRun, refuse, TWICE } from "./lone-run.ts";

describe("a suspension", () => {
  test.for([
    [60_001, {}, "asleep"],
    [60_000, { "steps/old": {} }, "asleep"],
    [60_001, { "steps/old": {} }, "possiblyBusy"],
    [60_001, { "steps/old": {}, "waits/nap": { dueMs: 60_001 } }, "asleep"],
  ])("for %i ms with the journal %j is %s", async ([delayMs, records, kind]) => {
    const { clock, sleep, told } = loneRun(records);
    void awaiting(sleep("nap", delayMs));
    await clock.advance(0);
    expect(told.suspensions).toEqual([kind]);
  });

  test("inside a step is pinned, even if the run has left out a finished step", async () => {
    const { clock, step, sleep, told } = loneRun({ "steps/old": {} });
    void awaiting(step("outer", () => sleep("nap", 90_000)));
    await clock.advance(0);
    expect(told.suspensions).toEqual(["pinned"]);
  });

  test("begins when a sleep is awaited, and asks for a slot only when another sleep is awaited", async () => {
    const { clock, step, sleep, told } = loneRun();
    const [done, long, short] = [step("s"), sleep("long", 90), sleep("short", 50)];
    const seen = [];
    await clock.advance(1);
    for (const call of [long, long, done, short]) {
      void awaiting(call);
      await clock.advance(1);
      seen.push(told.selfWakes);
    }
    expect([told.suspensions, seen]).toEqual([["asleep"], [0, 0, 0, 1]]);
  });

  test.for(["is released", "is not granted", "fails"])("waits for a lock until that %s", async (how) => {
    const { clock, run, sleep, delay, told } = loneRun();
    const lock = {};
    run.trackLock(delay(5).then({ "is released": () => lock, fails: refuse }[how]));
    void awaiting(sleep("nap", 50));
    await clock.advance(4);
    expect(told.suspensions).toEqual([]);
    await clock.advance(1);
    lock.onReleased?.();
    await clock.advance(0);
    expect(told.suspensions).toEqual(["asleep"]);
  });
});

describe("a dropped run (QW2)", () => {
  test.for([
    ["goes into the wait queue", undefined],
    ["has a worker that closes", new AspenError("shutting_down", "closed")],
    ["is lost", new Error("lost")],
  ])("whose job %s settles none of its calls", async ([, reason]) => {
    const { clock, run, step, sleep, abort } = loneRun();
    const nap = track(sleep("nap", 50));
    await clock.advance(0);
    if (reason !== undefined) abort(reason);
    run.drop();
    await run.resume();
    const next = track(step("next"));
    const running = track(awaiting(run.untilRunning("call")));
    await clock.advance(100);
    expect([nap.state, next.state, running.state]).toEqual(["pending", "pending", "pending"]);
  });
});

describe("a handler that has ended", () => {
  test("leaves its sleeps and backoffs pending (QW2)", async () => {
    const { clock, run, step, sleep, delay } = loneRun();
    const calls = [track(sleep("nap", 50)), track(step("s", refuse, TWICE))];
    await clock.settle(step("last", () => delay(5)).then(() => run.finish(true, false)));
    await clock.advance(200);
    expect(calls).toMatchObject([{ state: "pending" }, { state: "pending" }]);
  });

  test("does not end a sleep while it waits for its last step (QW2)", async () => {
    const { clock, run, step, sleep, delay, stored } = loneRun();
    const nap = track(sleep("nap", 5));
    void step("first", () => delay(10));
    void step("last", () => delay(20));
    await clock.advance(1);
    await clock.settle(run.finish(false, false));
    expect([nap.state, [...stored.keys()]]).toEqual(["pending", ["waits/nap", "steps/first", "steps/last"]]);
  });

  test.for([
    ["sleep", true],
    ["step", false],
  ])("aborts the calls that have lost a race against a %s: %s", async ([kind, expected]) => {
    const { clock, run, step, sleep, result, delay } = loneRun();
    let signal;
    const losers = [
      step("slow", () => delay(50).then(refuse)),
      result("child", (given) => ((signal = given), delay(50))),
    ];
    await clock.settle(Promise.race([...losers, kind === "sleep" ? sleep("s", 5) : step("s")]));
    expect([await clock.settle(run.finish(true, false)), signal.aborted]).toEqual([expected, expected]);
    await expect(clock.settle(losers[0])).rejects.toThrow(/^no$/);
  });

  test.for([
    [false, ["no"]],
    [true, []],
  ])("and cannot read its journal (attempt over: %s) reports %j", async ([isOver, expected]) => {
    const { run, host, abort, told } = loneRun();
    host.readJournal = refuse;
    if (isOver) abort();
    await run.finish(true, true);
    expect([await run.prepareNextRun({ kind: "thrown" }), told.reports]).toEqual([{ kind: "retry" }, expected]);
  });

  test("loses its lock when a branch is stopped, and reports a failed release (QW2)", async () => {
    const { clock, run, told } = loneRun();
    const losses = [];
    run.trackLock(Promise.resolve({ lose: ({ details }) => losses.push(details), release: refuse }));
    await run.finish(true, false);
    await clock.advance(0);
    expect(losses).toEqual([]);
    const branch = track(run.stopBranch());
    await clock.advance(0);
    expect([branch.state, losses, told.reports]).toEqual(["pending", [{ isLost: true }], ["no"]]);
  });

  test("reports the later failure of an unawaited chain", async () => {
    const { clock, run, step, delay, told } = loneRun();
    void step("s").then(() => delay(5).then(refuse));
    await clock.settle(run.finish(true, false));
    await clock.advance(5);
    expect(told.reports).toEqual(["no"]);
  });
});

test("a dropped run has nothing to release for a lock that is then not granted", async () => {
  const { clock, run, delay, told } = loneRun();
  run.trackLock(delay(5));
  run.drop();
  await clock.advance(10);
  expect([run.dropped.aborted, told.reports]).toEqual([true, []]);
});

test("QW2: a handler that ends while a branch sleeps under a lock loses that lock", async () => {
  const { clock, run, sleep } = loneRun();
  const events = [];
  run.trackLock(Promise.resolve({ lose: () => events.push("lost"), release: async () => events.push("released") }));
  void awaiting(sleep("nap", 50));
  await clock.advance(1);
  await run.finish(true, false);
  await clock.advance(0);
  expect(events).toEqual(["lost", "released"]);
});

test("a sleep that is called just before the run is dropped stores no deadline", async () => {
  const { clock, run, sleep, stored } = loneRun();
  void sleep("nap", 50);
  run.drop();
  await clock.advance(0);
  expect(stored.size).toBe(0);
});

test("a run is suspended when the last step beside its sleep fails because a client has closed", async () => {
  const { clock, step, sleep, delay, told } = loneRun();
  void Promise.all([
    sleep("nap", 50),
    step("s", () => delay(5).then(() => Promise.reject(new AspenError("shutting_down", "closed")))).catch(() => 1),
  ]);
  await clock.advance(10);
  expect(told.suspensions).toHaveLength(1);
});
