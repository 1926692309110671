/** Single jobs: their facts, results and steps, and the calls that control them. */
import { json } from "@aspenjs/store-kit";
import { track } from "@aspenjs/test-world";
import { describe, expect, test } from "vitest";
import { QUIET, setUp, sleep } from "./queue-world.ts";

const KEEP = { keep: { completed: { count: 100 } } };
const DAY_MS = 86_400_000;
const reject = () => Promise.reject(new Error("no"));

describe("a job", () => {
  test.each([{}, { codec: json() }])(
    "keeps the order of its JSON members, and accepts computed times in its options",
    async (options) => {
      const { world, queue, drain } = setUp({ ...options, backoff: { delayMs: 0.5 } });
      const job = { z: 1, a: { y: 2, b: 3 } };
      for (const delayMs of [-3, 1.5]) await world.settle(queue.add(job, { delayMs }));
      expect(JSON.stringify(await drain(undefined, { timeoutMs: 100 / 3 }))).toBe(JSON.stringify([job, job]));
      await expect(queue.add(job, { delayMs: Number.NaN })).rejects.toMatchObject({ code: "invalid_request" });
    },
  );

  test.each([{}, { id: "a/é", group: "g", priority: 2 }])("is found in each state, with %o", async (options) => {
    const { world, queue } = setUp({ ...KEEP, attempts: 2 });
    const addedAtMs = world.clock.wallMs();
    const { id } = await world.settle(queue.add(20, options));
    const other = world.client().co.queue("q");
    const [result, hooks] = [other.result(id), []];
    expect(await other.get(id)).toMatchObject({ state: "waiting", job: 20, attempts: 0, addedAtMs });
    const note = (info) => hooks.push(`${info.state} ${info.job} ${info.attempts}`);
    const handle = async (job, context) => {
      void context.progress(context.addedAtMs);
      await sleep(world, 500);
      return context.isLastAttempt ? job + 1 : reject();
    };
    const worker = other.work(handle, { onStart: note, onComplete: note, onFail: note });
    await world.advance(400);
    const [{ id: workerId }] = await queue.workers();
    expect(await queue.get(id)).toMatchObject({
      state: "active",
      attempts: 1,
      progress: addedAtMs,
      startedAtMs: addedAtMs,
      worker: workerId,
    });
    await world.advance(400);
    expect(await queue.get(id)).toMatchObject({ state: "delayed", attempts: 1, error: { message: "no" } });
    expect([await world.settle(result), await queue.result(id)]).toEqual([21, 21]);
    expect(await queue.get(id)).toMatchObject({
      state: "completed",
      attempts: 2,
      addedAtMs,
      progress: addedAtMs,
      error: undefined,
    });
    await world.settle(worker.close());
    expect(hooks).toEqual(["active 20 1", "delayed 20 1", "active 20 2", "completed 20 2"]);
    expect((await world.settle(queue.add(1, { id, once: true }))).isAdded).toBe(false);
    expect([await queue.clear({ states: ["completed"] }), await queue.get(id)]).toEqual([1, undefined]);
    await expect(queue.result(id)).rejects.toMatchObject({ code: "not_found" });
    await world.expectClean(/settings/);
  });

  test("fails for good with its name, causes and stack, even if they are long or circular", async () => {
    const { world, queue, drain } = setUp();
    const { id } = await world.settle(queue.add(1));
    const result = track(queue.result(id));
    await drain(function deliver(_, { fail }) {
      const cause = new AggregateError([Object.assign(new Error("refused"), { code: "ECONNREFUSED" })]);
      cause.cause = new TypeError("x".repeat(100_000), { cause });
      fail(cause.cause);
    });
    const reason = {
      name: "TypeError",
      stack: expect.stringContaining("deliver"),
      cause: { errors: [{ code: "ECONNREFUSED" }] },
    };
    expect(await queue.dead.list()).toMatchObject([{ attempts: 1, reason }]);
    expect(result.error.cause.stack).not.toContain("attempt.ts");
    expect(result.error).toMatchObject({ code: "conflict", details: { state: "dead" }, cause: reason });
  });

  test("is done although its result has no JSON form", async () => {
    const { world, queue } = setUp(KEEP);
    const { id } = await world.settle(queue.add(1));
    queue.work(() => 1n, QUIET);
    await expect(world.settle(queue.result(id))).rejects.toThrow("cannot be stored");
    expect(await queue.get(id)).toMatchObject({ state: "completed", attempts: 1 });
  });
});

test("jobs are listed in pages, counted and cleared by state", async () => {
  const { world, queue, drain } = setUp({ ...KEEP, attempts: 1 });
  await world.settle(queue.addMany([1, 2, 3, -1, -2, -3]));
  await drain((job) => job < 0 && reject());
  const options = [{ priority: 1 }, { group: "g" }, { group: "g" }, { delayMs: 50, priority: 1 }, { delayMs: 50 }];
  await world.settle(queue.addMany([4, 5, 6, 7, 8], (_, position) => options[position]));
  for (const [state, jobs] of Object.entries({
    completed: [3, 2, 1],
    dead: [-1, -2, -3],
    waiting: [6, 4, 5],
    delayed: [7, 8],
  })) {
    const first = await queue.list(state, { limit: 1 });
    const rest = await queue.list(state, { limit: 2, after: first.next });
    expect([[...first.jobs, ...rest.jobs].map(({ job }) => job), rest.next]).toEqual([jobs, undefined]);
    expect([await queue.count(state), await queue.clear({ states: [state] })]).toEqual([jobs.length, jobs.length]);
  }
  await world.expectClean(/settings/);
});

test("retryAll and clear have one write under way at a time", async () => {
  const { world, client, queue, drain } = setUp({ attempts: 1 });
  await world.settle(queue.addMany(Array(400).fill(0)));
  await drain(reject, { concurrency: 400 });
  let [running, most] = [0, 0];
  client.intercept = (_, apply) => ((most = Math.max(most, ++running)), apply().finally(() => running--));
  expect([await queue.dead.retryAll(), await queue.clear(), most]).toEqual([400, 400, 1]);
});

test("retention bounds jobs by count and then by age, with their steps, although no further job ends", async () => {
  const bounds = { count: 3, ageMs: 60_000 };
  const { world, queue } = setUp({ attempts: 1, keep: { completed: bounds, dead: bounds } });
  await world.settle(
    queue.addMany(
      Array.from({ length: 1_000 }, (_, job) => job),
      (job) => ({ id: `${2_000 - job}` }),
    ),
  );
  const handle = async (job, { step }) => (await step("odd", () => job % 2)) && reject();
  const workers = [1, 2].map(() => queue.work(handle, QUIET));
  await world.advance(2_000);
  const jobsOf = async (state) => (await queue.list(state)).jobs.map(({ job }) => job);
  expect([await jobsOf("completed"), await jobsOf("dead")]).toEqual([
    [998, 996, 994],
    [999, 997, 995],
  ]);
  await world.advance(60_000);
  expect([await jobsOf("completed"), await jobsOf("dead")]).toEqual([[], []]);
  await world.settle(Promise.all(workers.map((worker) => worker.close())));
  await world.expectClean(/settings/);
});

describe("a step", () => {
  test("runs once through a crash, a snooze, a death, a retry and a conflict", async () => {
    const { world, client, queue, drain } = setUp();
    await world.settle(queue.add(1, { runAt: 0 }));
    const [killed, seen] = [world.client(), []];
    let charges = 0;
    const handle = async (_, { step, snooze, fail, tx, attempt }) => {
      const run = seen.push([await step("charge", () => ++charges), attempt]);
      if (run === 1) await new Promise(() => killed.pause());
      if (run === 2) snooze(new Date(world.clock.wallMs() + 5_000));
      if (run === 3) fail("no");
      if (run === 4) throw new Error("no");
      if ((await tx.get("key")) === undefined) await client.co.transact((other) => other.put("key", ""));
    };
    killed.co.queue("q").work(handle);
    await world.advance();
    await drain(handle);
    expect(await queue.dead.retryAll()).toBe(1);
    await drain(handle);
    expect([seen, await world.keys("coordination/")]).toEqual([[1, 2, 2, 1, 2, 2].map((attempt) => [1, attempt]), []]);
  });

  test.each([
    ["changes of tx", (tx) => tx.add("sum", 1)],
    ['step "charge" cannot be stored', () => 1n],
  ])("that a retry could not repair makes its job dead at once: %s", async (message, mistake) => {
    const { world, queue, drain } = setUp();
    await world.settle(queue.add(1));
    await drain((_, { step, tx }) => step("charge", () => sleep(world, 1).then(() => mistake(tx))));
    expect(await queue.dead.list()).toMatchObject([{ attempts: 1, error: expect.stringContaining(message) }]);
  });

  test("may run while the code after another changes tx, or reports a progress without a JSON form", async () => {
    const { world, client, queue, drain } = setUp();
    await world.settle(queue.add([1, 50]));
    await drain((job, { step, tx, progress }) =>
      Promise.all(
        job.map((ms) =>
          step(`wait ${ms}`, () => sleep(world, ms)).then(() => (tx.add("sum", ms), progress(Number.NaN))),
        ),
      ),
    );
    expect(await client.co.transact((tx) => tx.get("sum"))).toBe("51");
  });

  test("is stored although one beside it has failed, and needs a name of its own", async () => {
    const { world, queue, drain } = setUp({ attempts: 2 });
    await world.settle(queue.add(1));
    let runs = 0;
    await drain(async (_, { step, attempt }) => {
      await Promise.all([
        step("slow", () => (runs++, sleep(world, 5_000))),
        step("fast", () => attempt === 1 && reject()),
      ]);
      await step("slow", () => runs++);
    });
    expect([runs, await queue.dead.list()]).toMatchObject([1, [{ error: expect.stringContaining("own name") }]]);
  });
});

describe("control", () => {
  test.each([false, true])(
    "cancel ends a job whose worker is cut off: %s, and spares its neighbour (QO1)",
    async (isCutOff) => {
      const { world, client, queue } = setUp(KEEP);
      await world.settle(queue.addMany(["a", "b"], (id) => ({ id })));
      const aborted = [];
      const handle = async (job, { signal, tx }) => {
        await sleep(world, 1_000);
        aborted.push(signal.aborted);
        tx.put(`done/${job}`, "");
      };
      const worker = queue.work(handle, { concurrency: 2 });
      await world.advance(500);
      if (isCutOff) client.cutOff();
      const other = world.client().co.queue("q");
      expect([await other.cancel("a"), await other.cancel("a")]).toEqual([true, false]);
      await world.advance(1_000);
      client.reconnect();
      await world.settle(worker.close());
      expect([aborted, await world.keys("done/")]).toEqual([[!isCutOff, false], ["done/b"]]);
      await expect(queue.result("a")).rejects.toMatchObject({ details: { state: "cancelled" } });
      await world.expectClean(/settings|completed|cancelled|ended-ids/);
    },
  );

  test.each([50, 500])("wake after %i ms ends a snooze, also one that is still to come", async (afterMs) => {
    const { world, queue } = setUp({ attempts: 1 });
    const { id } = await world.settle(queue.add(1));
    let runs = 0;
    const worker = queue.work(
      (_, { snooze }) => (
        runs++,
        sleep(world, 100)
          .then(() => snooze(DAY_MS))
          .catch(() => "caught")
      ),
    );
    await world.advance(afterMs);
    expect(await queue.wake(id)).toBe(true);
    await world.advance(5_000);
    expect([runs, await queue.remove(id), await queue.wake(id)]).toEqual([2, true, false]);
    await world.settle(worker.close());
    await world.expectClean();
  });

  test("replace keeps the last of concurrent calls, and a running job unless it says always", async () => {
    const { world, queue } = setUp();
    const seen = [];
    queue.work((job) => (seen.push(job), sleep(world, 5_000)));
    const add = async (job, replace = "waiting") =>
      (await queue.add(job, { id: "a", delayMs: 1_000, replace })).isAdded;
    await world.settle(Promise.all([add(1), add(2), add(3)]));
    await world.advance(2_000);
    expect([await add(4), await add(5, "always")]).toEqual([false, true]);
    await world.settle(queue.untilEmpty());
    expect(seen).toEqual([3, 5]);
  });

  test("a paused queue finishes what runs, starts nothing, and costs nothing", async () => {
    const { world, client, queue } = setUp();
    await world.settle(queue.addMany([1, 2]));
    const worker = queue.work(() => sleep(world, 100));
    await world.advance();
    await queue.pause();
    await world.advance(2_000);
    client.calls.length = 0;
    await world.advance(20_000);
    expect(client.calls.filter(({ method }) => method !== "keepLeaseAlive")).toEqual([]);
    expect([await queue.isPaused(), await queue.counts()]).toMatchObject([true, { waiting: 1, active: 0 }]);
    await queue.resume();
    await world.settle(queue.untilEmpty());
    await world.settle(worker.close());
    await world.expectClean();
  });

  test.each([
    [undefined, [0, 200, 400, 600, 800]],
    [3, [0, 0, 0, 200, 400]],
  ])("all workers share a rate limit, with a burst of %s", async (burst, expected) => {
    const { world, queue } = setUp();
    const [startsMs, startMs] = [[], world.clock.nowMs() + 50];
    const options = { concurrency: 4, rateLimit: { limit: 5, perMs: 1_000, burst } };
    for (const { co } of [world.client(), world.client()]) {
      co.queue("q").work(() => startsMs.push(world.clock.nowMs() - startMs), options);
    }
    await world.advance(50);
    await world.settle(queue.addMany([1, 2, 3, 4, 5]));
    await world.settle(queue.untilEmpty());
    expect(startsMs).toEqual(expected);
  });

  test.each([
    [true, 10],
    [false, 1],
  ])("a schedule by interval with overlap %s has %i jobs after ten occurrences", async (overlap, count) => {
    const { world, queue } = setUp();
    await queue.schedule("poll", { everyMs: 1_500, overlap }, 1);
    await world.advance(15_000);
    expect([await queue.count("waiting"), await queue.schedules()]).toMatchObject([count, [{ everyMs: 1_500 }]]);
  });
});

test("close and release reject options that they would ignore, and still serve as listeners", async () => {
  const { world, client, queue } = setUp();
  const hold = await world.settle(client.co.lock("a"));
  const instance = await world.settle(client.co.service("s").register("a", 1));
  const member = await world.settle(client.co.partitions("p", { count: 1 }).run(() => undefined));
  for (const [target, name] of [
    [hold, "release"],
    [instance, "close"],
    [member, "close"],
    [queue.work(reject), "close"],
    [client.co, "close"],
  ]) {
    await expect(target[name]({ timeoutMs: 1 }, true)).rejects.toMatchObject({ code: "invalid_request" });
  }
  await world.settle(client.co.close("SIGTERM", 15));
});

test("a job that runs shows when it has started, if its queue keeps completed jobs", async () => {
  const { world, queue } = setUp({ keep: { completed: { count: 1 } } });
  const startedAtMs = world.clock.wallMs();
  await world.settle(queue.add("slow", { id: "a" }));
  queue.work(() => new Promise(() => undefined));
  await world.advance(200);
  expect(await queue.get("a")).toMatchObject({ state: "active", startedAtMs });
});
