/** What a run without a worker leaves to the next run of its job. */
import { describe, expect, test, vi } from "vitest";
import { track } from "./track.ts";
import { awaiting, failureOf, loneRun, refuse, TWICE } from "./lone-run.ts";

const caught = (promise) => promise.catch((error) => error);

describe("a late call (QW3)", () => {
  const RECORDS = {
    "notes/1": { kind: "late", name: "late", repeat: 0, order: 1 },
    "steps/nap": { order: 2, isParallel: true, isSleep: true },
  };

  test.for([
    ["a sleep", ({ sleep }) => sleep("nap", 50), ["first"]],
    ["a sleep and a running step", ({ sleep, step, delay }) => [sleep("nap", 50), step("s", () => delay(50))], []],
    ["a result", ({ result, delay }) => result("child", () => delay(50)), []],
  ])("is the first call after untracked work beside only sleeps: %s", async ([, begin, expected]) => {
    const scene = loneRun();
    void begin(scene);
    await scene.clock.advance(5);
    await scene.clock.settle(Promise.all([scene.step("first"), scene.step("second")]));
    expect(scene.run.journal.lateCalls.map(({ name }) => name)).toEqual(expected);
  });

  test("that is never made delays the replay for 10 s, once", async () => {
    const { clock, run, sleep, told } = loneRun(RECORDS);
    void sleep("other", 50_000);
    await clock.settle(sleep("nap", 5), 20_000);
    expect([clock.nowMs(), told.reports.length, run.journal.lateCalls]).toEqual([10_000, 1, []]);
  });

  test("that is made before the sleep delays nothing", async () => {
    const { clock, step, sleep } = loneRun(RECORDS);
    await clock.settle(Promise.all([step("late"), sleep("nap", 5)]));
    expect(clock.nowMs()).toBe(0);
  });

  test("keeps its place when it is made again", async () => {
    const { clock, run, step, sleep, delay } = loneRun(RECORDS);
    await clock.settle(Promise.all([sleep("nap", 5), delay(50).then(() => step("late"))]));
    expect(run.journal.lateCalls).toEqual([RECORDS["notes/1"]]);
  });

  test("is no longer waited for when the run is dropped", async () => {
    const { clock, run, sleep, told } = loneRun(RECORDS);
    void sleep("nap", 5);
    await clock.advance(1);
    run.drop();
    await clock.advance(20_000);
    expect(told.reports).toEqual([]);
  });
});

describe("rethrown failures (QW6)", () => {
  const { error: known } = failureOf("a");
  const unknown = { ...known, className: "OfAnotherProcess" };
  const earlier = { isParallel: true, attempt: 1 };

  test.for([
    ["are all from an earlier attempt", "repeat", earlier, earlier, {}],
    ["are partly from this attempt", "retry", earlier, { isParallel: true, attempt: 2 }, {}],
    ["lack a class on the same path", "retry", { error: unknown }, {}, {}],
    ["lack a class on another path", "repeat", { error: { ...known, cause: unknown } }, {}, { "steps/old": {} }],
    ["have their classes on another path", "retry", {}, {}, { "steps/old": {} }],
  ])("that %s lead to a %s", async ([, kind, first, second, others]) => {
    const notes = { "notes/1": failureOf("a", first), "notes/2": { ...failureOf("b", second), order: 2 } };
    const { clock, run, step } = loneRun(Object.assign(notes, others));
    const error = new AggregateError(await clock.settle(Promise.all([caught(step("a")), caught(step("b"))])));
    expect(await run.prepareNextRun({ kind: "thrown", error })).toEqual({ kind });
  });

  test("leave at most 500 deletions to the transaction that makes the job dead", async () => {
    const notes = Array.from({ length: 502 }, (_, repeat) =>
      failureOf("a", { repeat, order: repeat + 1, isKept: repeat > 0 }),
    );
    const { run, step, stored } = loneRun(Object.fromEntries(notes.map((note) => [`notes/${note.order}`, note])));
    const { changes } = await run.prepareNextRun({ kind: "fail", errors: [await caught(step("a"))] });
    const paths = changes.map(([path]) => path);
    expect([paths.length, paths[0], paths]).toEqual([500, "notes/2", [...stored.keys()].slice(1)]);
  });

  test("are told apart from the handler's own errors, whatever fields those have", async () => {
    const { run, step, told } = loneRun({ "steps/done": {}, "notes/1": failureOf("a", { isKept: false }) });
    await step("done");
    const [failure, error] = [await caught(step("a")), Object.assign(new Error("own"), { errors: { name: "empty" } })];
    expect([failure, error].map((each) => run.path.hasFailedWith(each))).toEqual([true, false]);
    expect([await run.prepareNextRun({ kind: "thrown", error }), told.reports]).toEqual([{ kind: "retry" }, []]);
  });
});

test.for([
  ["has finished a new step", () => 1, 1],
  ["may only have stopped early", refuse, 0],
])(
  "QW8: a run that leaves out a step and throws is reported only if it has advanced: it %s",
  async ([, work, count]) => {
    const { run, step, told } = loneRun({ "steps/old": { isParallel: true } });
    await run.prepareNextRun({ kind: "thrown", error: await caught(step("new", work)) });
    expect(told.reports).toHaveLength(count);
  },
);

describe("a journal of release 0.8.0", () => {
  // That release has repeated "ship" after the step "log", and has gone on without that step.
  const RECORDS = { "steps/charge": { order: 1 }, "steps/log": { order: 3 }, "steps/ship": { order: 4 } };

  test("QW15: lets a new step begin if that release has gone on without the step that is left out", async () => {
    const { step } = loneRun(RECORDS);
    for (const name of ["charge", "ship"]) await step(name);
    expect(await step("notify")).toBe("notify");
  });

  test("QW15: lets no renamed step begin", async () => {
    const { step } = loneRun(RECORDS);
    await step("charge");
    await expect(step("send")).rejects.toMatchObject({ code: "conflict", details: { leftOut: '"log", "ship"' } });
  });

  test.for([
    ["a step", "dead", {}],
    ["only a sleep", "retry", { isSleep: true }],
  ])("QW6: with a failure that %s has followed leads to the outcome %s", async ([, kind, facts]) => {
    const { run, step } = loneRun({
      "notes/1": failureOf("ship", { isKept: true }),
      "steps/next": { order: 2, ...facts },
    });
    expect(await run.prepareNextRun({ kind: "thrown", error: await caught(step("ship")) })).toMatchObject({ kind });
  });
});

test("a sleep whose race has ended with a failure suspends nothing", async () => {
  const { clock, step, sleep, told } = loneRun();
  track(Promise.race([sleep("nap", 50), step("s", refuse)]));
  await clock.advance(1);
  expect(told.suspensions).toEqual([]);
});

test("a step that is awaited can also be caught", async () => {
  const failed = loneRun().step("s", refuse);
  track(awaiting(failed));
  expect(await caught(failed)).toEqual(new Error("no"));
});

test("a step with a time limit names itself in its error and in the report of its retry", async () => {
  const { clock, host, step, delay } = loneRun();
  const reports = [];
  host.report = ({ details }, retried) => reports.push([details, retried]);
  track(step("s", () => delay(50), { ...TWICE, timeoutMs: 5 }));
  await clock.advance(5);
  expect(reports).toEqual([[{ step: "s" }, { step: "s", attempt: 1 }]]);
});

test("a call works outside of the handler's asynchronous context", async () => {
  const { run } = loneRun({ "steps/s": { result: 7 } });
  expect(await run.step("s", () => ({}))).toBe(7);
});

test.for([
  ["is discarded", (second) => second, false],
  ["reaches a catch", (second) => second.catch(refuse), true],
])("QW6: the second failure in Promise.all is kept only if it is seen: it %s", async ([, wrap, expected]) => {
  const { clock, run, step, delay } = loneRun();
  track(Promise.all([step("a", refuse), wrap(step("b", () => delay(5).then(refuse)))]));
  await clock.advance(10);
  await step("next");
  expect(run.journal.notes.map(({ isKept }) => isKept)).toEqual([true, expected]);
});

test("QW8: a sleep that ends later does not hide an old parallel step that is left out", async () => {
  const { clock, run, step, sleep, delay, told } = loneRun({
    "steps/s": { order: 1 },
    "steps/old": { order: 2, isParallel: true },
  });
  void sleep("nap", 5);
  await clock.settle(step("s").then(() => delay(10)));
  await run.finish(true, true);
  expect(told.reports).toEqual([expect.stringContaining('"old"')]);
});

test("steps with steps inside them do not each search the whole journal", async () => {
  const { clock, run, step } = loneRun();
  await step("first");
  const searches = [vi.spyOn(run.journal, "finishedAt"), vi.spyOn(run.journal, "steps", "get")];
  await clock.settle(step("outer", () => step("a").then(() => step("b"))));
  expect(searches.map(({ mock }) => mock.calls.length)).toEqual([0, 0]);
});

test("QW16: after a read through tx, a finished step is replayed, and a new one does not begin", async () => {
  const { clock, host, step } = loneRun({ "steps/first": { result: "stored", order: 1 } });
  host.firstRead = "balance";
  const pay = vi.fn<() => void>();
  expect(await clock.settle(step("first"))).toBe("stored");
  expect(String(await clock.settle(caught(step("pay", pay))))).toContain("balance");
  expect(pay).not.toHaveBeenCalled();
});
