/** What single calls store and replay, in a run without a worker. */
import { AspenError } from "@aspenjs/runtime";
import { describe, expect, test } from "vitest";
import { track } from "./track.ts";
import { awaiting, failureOf, loneRun, refuse, TWICE } from "./lone-run.ts";

const seven = () => Promise.resolve(7);

describe("a step", () => {
  test.for([
    [{ result: 7, order: 2 }, "no"],
    [{ result: 7 }, 7],
  ])("with a stored failure and the result %j first replays %j", async ([record, expected]) => {
    const { step } = loneRun({ "notes/1": failureOf("s"), "steps/s": record });
    expect(await step("s").catch(({ message }) => message)).toBe(expected);
  });

  test.for([
    ["rethrown", false, 0],
    ["caught", true, 1],
  ])("beside a failure of an earlier attempt starts only if the run goes on: %s", async ([, isDone, expected]) => {
    const { clock, run, step } = loneRun({ "notes/1": failureOf("old", { isParallel: true, attempt: 1 }) });
    let calls = 0;
    const other = step("new", () => ++calls);
    await clock.settle(step("old").catch(() => run.finish(isDone, true)));
    expect([calls, await other.catch(({ code }) => code)]).toEqual([expected, isDone ? 1 : "conflict"]);
  });

  test("is not retried after an error that comes from fail (QW10)", async () => {
    const { clock, step, stored } = loneRun();
    const failed = track(step("s", refuse, { ...TWICE, isFromFail: () => true }));
    await clock.advance(0);
    expect([failed.state, stored.get("notes/1").fatal]).toEqual(["rejected", "failed"]);
  });

  test("whose result has no JSON form keeps that failure until the job is dead (QW10)", async () => {
    const { run, step, stored } = loneRun();
    const error = await step("s", () => 1n).catch((reason) => reason);
    expect(await run.prepareNextRun({ kind: "thrown", error })).toMatchObject({
      kind: "dead",
      changes: [["notes/1", { kind: "repeated" }]],
    });
    expect(stored.get("notes/1").fatal).toBe("refused");
  });

  test("does not overtake a failure that came before it (QW3)", async () => {
    const { clock, step } = loneRun();
    const race = Promise.race([step("first", () => seven().then(refuse)), step("second", () => seven().then(seven))]);
    await expect(clock.settle(race)).rejects.toThrow(/^no$/);
  });

  test("keeps its name when a second call with that name is rejected", async () => {
    const { step } = loneRun();
    await step("s");
    await expect(step("s")).rejects.toThrow("has run already");
    await expect(step("s")).rejects.toThrow("has run already");
  });

  test("does not start if the run is dropped while the worker confirms that it has the job", async () => {
    const { clock, run, host, step } = loneRun();
    let calls = 0;
    host.untilOwnershipConfirmed = async () => run.drop();
    void step("s", () => ++calls);
    await clock.advance(0);
    expect(calls).toBe(0);
  });

  test.for([
    ["a running step, after a child's error", 50, ({ step, delay }) => [step("a", refuse), step("b", () => delay(50))]],
    [
      "a running step, after its own error",
      0,
      ({ step, delay }) => [step("a", refuse).catch(refuse), step("b", () => delay(50))],
    ],
    ["a sleep", 0, ({ step, sleep }) => [step("a", refuse), sleep("b", 50)]],
    ["a backoff", 5, ({ step, delay }) => [step("a", () => delay(5).then(refuse)), step("b", refuse, TWICE)]],
  ])("that contains %s fails at %i", async ([, atMs, begin]) => {
    const scene = loneRun();
    await expect(scene.clock.settle(scene.step("outer", () => Promise.all(begin(scene))))).rejects.toThrow(/^no$/);
    expect(scene.clock.nowMs()).toBe(atMs);
  });

  test("that fails leaves no sleep behind (QW9)", async () => {
    const { clock, step, sleep, delay, stored } = loneRun();
    track(step("outer", () => Promise.all([sleep("inner", 50), step("a", () => delay(5).then(refuse))])));
    await clock.advance(100);
    expect([...stored.values()].map(({ kind, name }) => `${kind} ${name}`)).toEqual(["repeated a", "failure outer"]);
  });
});

describe("an awaited result", () => {
  test.for([
    ["a value", seven, 1],
    ["a failure", refuse, 1],
    ["the shutdown of another client", () => Promise.reject(new AspenError("shutting_down", "closed")), 1],
    ["a failure in an interrupted run", (host) => ((host.isInterrupted = true), refuse()), 0],
  ])("is stored unless it is interrupted: %s", async ([, wait, count]) => {
    const { clock, run, host, result } = loneRun();
    await clock.settle(Promise.allSettled([result("child", () => wait(host))]));
    expect(run.journal.notes).toHaveLength(count);
  });

  test.for([
    ["new", {}],
    ["replayed", { "notes/1": failureOf("child", { kind: "result" }) }],
  ])("that is a %s failure lets the job be retried", async ([, records]) => {
    const { clock, run, result } = loneRun(records);
    const error = await clock.settle(result("child", refuse).catch((reason) => reason));
    expect(await run.prepareNextRun({ kind: "thrown", error })).toEqual({ kind: "retry" });
  });

  test("can be awaited twice, and has no record inside a step", async () => {
    const { clock, step, result, stored } = loneRun();
    await clock.settle(step("s", () => result("child", seven)));
    expect([...stored.keys()]).toEqual(["steps/s"]);
    expect(await clock.settle(Promise.all([result("child", seven), result("child", seven)]))).toEqual([7, 7]);
  });

  test("that is read again wins its race again, however long the read takes (QW3)", async () => {
    const { clock, step, result, delay } = loneRun({
      "notes/1": { kind: "result", name: "child", repeat: 0, order: 1, isParallel: true, isStale: true },
      "steps/s": { order: 2, isParallel: true },
    });
    expect(await clock.settle(Promise.race([step("s"), result("child", () => delay(50).then(seven))]))).toBe(7);
  });

  test.for(["resume", "drop"])("that a suspended run asks for arrives after %s", async (method) => {
    const { clock, run, sleep, result, told } = loneRun();
    void awaiting(sleep("nap", 50));
    await clock.advance(0);
    const child = track(result("child", seven));
    await clock.advance(0);
    expect([child.state, told.selfWakes]).toEqual(["pending", 1]);
    await run[method]();
    await clock.advance(0);
    expect([child.value, told.reports]).toEqual([7, []]);
  });
});

test.for([
  ["sleep", true, "pending"],
  ["sleep", false, "rejected"],
  ["step", true, "rejected"],
])("QW2: a %s that cannot read the journal (attempt over: %s) is %s", async ([kind, isOver, expected]) => {
  const scene = loneRun();
  scene.host.readJournal = refuse;
  if (isOver) scene.abort();
  const call = track(scene[kind]("s"));
  await new Promise((resolve) => setImmediate(resolve));
  expect(call.state).toBe(expected);
});

test("QW10: a step that has called fail throws the same error when it is called again", async () => {
  const { step } = loneRun();
  const error = await step("s", refuse, { isFromFail: () => true }).catch((reason) => reason);
  await expect(step("s")).rejects.toBe(error);
});

test("QW3: a step wins its race even if the loser's write completes first", async () => {
  const { clock, step, delay } = loneRun({}, { "steps/first": 50 });
  expect(await clock.settle(Promise.race([step("first"), step("second", () => delay(5))]))).toBe("first");
});

test("QW1: a sleep stores its deadline, and a later run keeps it even if it asks for a longer sleep", async () => {
  const first = loneRun();
  void awaiting(first.sleep("nap", 500));
  await first.clock.advance(1);
  expect(first.stored.get("waits/nap")).toMatchObject({ dueMs: 500 });

  const later = loneRun(Object.fromEntries(first.stored));
  const nap = track(awaiting(later.sleep("nap", 9_000)));
  await later.clock.advance(1);
  expect(later.told.suspensions).toEqual(["asleep"]);
  expect(later.stored.get("waits/nap")).toMatchObject({ dueMs: 500 });
  expect(nap.state).toBe("pending");
});

test("QW14: a step name that is used twice is reported, even if the handler catches the error", async () => {
  const { step, told } = loneRun();
  await step("s");
  await step("s").catch(() => undefined);
  expect(told.reports).toEqual([expect.stringContaining("has run already")]);
});
