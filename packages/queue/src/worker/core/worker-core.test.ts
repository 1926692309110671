import { expect, test } from "vitest";
import { WorkerCore } from "./worker-core.ts";

const AROUND = { sequence: 1, isStale: false, isPaused: false, hasWork: true, permitCount: Infinity };
const DONE = { kind: "done", steps: [] };
const FULL = { kind: "rejected", error: "no room", isFull: true };

/** A core whose jobs are strings. `tell` returns the effects as words. */
function setUp(concurrency, { hasRateLimit = false, jobs = [] } = {}) {
  const core = new WorkerCore(concurrency, hasRateLimit);
  const tell = (event) => core.step(event).map(({ kind, job }) => (job === undefined ? kind : `${kind} ${job}`));
  const plan = (status = {}) => {
    const { kind, transaction } = core.plan({ ...AROUND, countFitting: ({ length }) => length, ...status });
    return transaction === undefined ? kind : { ...transaction, items: transaction.items.map(({ job }) => job) };
  };
  const respond = (change = {}) => tell({ kind: "responded", revision: 1, verdicts: [], grantedCount: 0, ...change });
  const claim = (job, past = "clean") => [...tell({ kind: "claimed", job }), ...tell({ kind: "prepared", job, past })];
  const end = (job, outcome = DONE) => [
    ...tell({ kind: "handlerEnded", job }),
    ...tell({ kind: "ended", job, outcome }),
  ];
  tell({ kind: "caughtUp", present: new Set(), sent: new Set(), isTouched: false });
  for (const job of jobs) {
    claim(job);
    if (!hasRateLimit) tell({ kind: "handlerStarted", job });
  }
  return { tell, plan, respond, claim, end };
}

test("QS1: one transaction records outcomes and claims jobs for their slots, and the next waits for its response", () => {
  const { plan, respond, end } = setUp(3, { jobs: ["a", "b"] });
  end("a");
  expect(plan()).toEqual({ items: ["a"], permits: [], claimLimit: 2 });
  expect(plan).toThrow("one transaction");
  expect(respond()).toEqual(["release a", "announce a"]);
  expect(plan({ hasWork: false })).toBe("wait");
});

test("QS2: after a failed guard, the worker keeps the jobs that it still has, and drops the outcomes of the others", () => {
  const { tell, plan, end } = setUp(4, { jobs: ["kept", "lost", "recorded", "cancelled"] });
  for (const job of ["kept", "lost", "recorded"]) end(job);
  plan();
  tell({ kind: "guardFailed" });
  expect(plan()).toBe("catchUp");
  expect(tell({ kind: "caughtUp", present: new Set(["kept"]), sent: new Set(["recorded"]), isTouched: false })).toEqual(
    ["release lost", "release recorded", "announce recorded", "release cancelled"],
  );
  expect(plan()).toMatchObject({ items: ["kept"], claimLimit: 3 });
});

test("QS3: a handler that outlasts its attempt keeps its slot, and a waiting possible poison job takes none", () => {
  const { tell, plan, respond, claim } = setUp(1, { jobs: ["late"] });
  tell({ kind: "ended", job: "late", outcome: { kind: "retried", steps: [] } });
  expect(plan()).toMatchObject({ claimLimit: 0 });
  expect(respond()).toContain("stuck");
  expect(tell({ kind: "handlerEnded", job: "late" })).toEqual(["unstuck"]);
  expect(claim("poison", "possiblePoison")).toEqual(["prepare poison", "awaitIsolatedRun poison"]);
  expect(claim("other")).toEqual(["prepare other", "start other"]);
  expect(tell({ kind: "waitEnded", job: "poison" })).toEqual([]);
  tell({ kind: "ended", job: "other", outcome: DONE });
  expect(plan()).toMatchObject({ claimLimit: 0 });
  expect(respond()).toContain("start poison");
});

test("QS3: a claimed job waits if a possible poison job has taken its slot during the claim", () => {
  const { tell, plan, respond, claim } = setUp(1);
  claim("poison", "possiblePoison");
  expect(plan()).toMatchObject({ claimLimit: 1 });
  expect(tell({ kind: "waitEnded", job: "poison" })).toEqual(["start poison"]);
  expect([...respond(), ...claim("other")]).toEqual(["prepare other"]);
});

test("QS4: permits are requested only for claimed jobs, and a job without one goes back to the wait queue", () => {
  const { plan, respond, claim } = setUp(5, { hasRateLimit: true });
  expect(plan({ permitCount: 5, isPaused: true })).toBe("wait");
  expect([...claim("a"), ...claim("b")]).toEqual(["prepare a", "prepare b"]);
  expect(plan({ permitCount: 2 })).toEqual({ items: [], permits: ["a", "b"], claimLimit: 0 });
  expect(respond({ grantedCount: 1 })).toEqual(["start a", "giveBack b"]);
});

test("QA3: a worker that stops returns the jobs that have not started, and later those that run", () => {
  const { tell, plan, claim } = setUp(2, { jobs: ["running"] });
  claim("starting");
  expect(tell({ kind: "stop" })).toEqual(["giveBack starting"]);
  expect(plan()).toBe("wait");
  expect(tell({ kind: "abandon" })).toContain("giveBack running");
});

test("an outcome for which a full store has no room is postponed, so that other outcomes are stored", () => {
  const { tell, plan, respond, end } = setUp(2, { jobs: ["large", "small"] });
  end("large", { kind: "committed", steps: [] });
  end("small");
  const next = () => plan({ hasWork: false, isPaused: true }).items;
  expect([next(), tell(FULL)]).toEqual([["large", "small"], []]);
  expect([next(), tell(FULL)]).toEqual([["large"], ["reportFull", "awaitSpace"]]);
  expect([next(), respond()]).toEqual([["small"], ["release small", "announce small"]]);
  tell({ kind: "spaceAwaited" });
  expect(next()).toEqual(["large"]);
});

test("QW11: with 10,000 retries that a full store has rejected, the worker claims no more, and still runs those retries", () => {
  const { tell, plan, claim, end } = setUp(2);
  for (let job = 0; job < 10_002; job += 1) {
    claim(job);
    tell({ kind: "handlerStarted", job });
    end(job, { kind: "retried", steps: [] });
    plan({ isPaused: true });
    expect(tell(FULL)).toContain(`park ${job}`);
  }
  expect([plan(), tell({ kind: "waitEnded", job: 7 })]).toEqual(["wait", ["start 7"]]);
});
