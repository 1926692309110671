import { AspenError } from "@aspenjs/runtime";
import { createNamespace, text } from "@aspenjs/store-kit";
import { track } from "@aspenjs/test-world";
import { describe, expect, test } from "vitest";
import { createQueues } from "../src/index.ts";
import { listQueues } from "../src/internal.ts";
import { QUIET, setUp, sleep } from "./queue-world.ts";

const NONE = { waiting: 0, delayed: 0, active: 0, dead: 0 };

describe("the order of jobs", () => {
  test("is by priority, then by the time at which they are due, then by arrival", async () => {
    const { world, queue, drain } = setUp();
    const jobs = { low: { priority: -5 }, a: {}, late: { delayMs: 500 }, high: { priority: 9, delayMs: 400 }, b: {} };
    await world.settle(Promise.all(Object.entries(jobs).map(([job, options]) => queue.add(job, options))));
    expect(await queue.counts()).toEqual({ ...NONE, waiting: 3, delayed: 2 });
    await world.advance(500);
    expect(await drain()).toEqual(["high", "a", "b", "late", "low"]);
    await world.expectClean();
  });

  test("a delay ends on time, and an idle worker makes no call (QB1)", async () => {
    const { world, client, queue } = setUp();
    const startsMs = [];
    const worker = queue.work(() => startsMs.push(world.clock.nowMs() - start));
    const start = world.clock.nowMs();
    await world.advance();
    await world.settle(
      world
        .client()
        .co.queue("q")
        .addMany([60_000, 5_000, 0], (delayMs) => ({ delayMs })),
    );
    await world.advance(10_000);
    client.calls.length = 0;
    await world.advance(49_999);
    expect(client.calls.filter(({ method }) => method !== "keepLeaseAlive")).toEqual([]);
    await world.advance(1);
    expect(startsMs).toEqual([0, 5_000, 60_000]);
    await world.settle(worker.close());
    await world.expectClean();
  });

  test("a group runs one job at a time in the order of arrival, whatever their options (QK3)", async () => {
    const { world, queue } = setUp();
    const events = [];
    const options = [{ delayMs: 300 }, { priority: 5 }, { delayMs: 2_000 }, { priority: -5 }];
    await world.settle(queue.addMany([0, 1, 2, 3], (job) => ({ group: "a/b", ...options[job] })));
    const start = world.clock.nowMs();
    const handle = async (job) => {
      events.push([job, world.clock.nowMs() - start]);
      await sleep(world, 100);
    };
    const workers = [queue, world.client().co.queue("q")].map((each) => each.work(handle, { concurrency: 4 }));
    await world.settle(queue.untilEmpty());
    expect(events).toEqual([
      [0, 300],
      [1, 400],
      [2, 2_000],
      [3, 2_100],
    ]);
    await world.settle(Promise.all(workers.map((worker) => worker.close())));
    await world.expectClean();
  });

  test("5,000 jobs take few writes, and never more slots than the concurrency", async () => {
    const { world, client, queue } = setUp();
    const jobs = Array.from({ length: 5_000 }, (_, job) => job);
    await world.settle(Promise.all(jobs.map((job) => queue.add(job))));
    const seen = [];
    let [running, most, together] = [0, 0, Promise.resolve()];
    const worker = queue.work(
      async (job) => {
        seen.push(job);
        most = Math.max(most, ++running);
        if (running === 1) together = sleep(world, 1);
        await together;
        running -= 1;
      },
      { concurrency: 100 },
    );
    await world.settle(queue.untilEmpty());
    await world.settle(worker.close());
    expect([seen, most]).toEqual([jobs, 100]);
    expect(client.calls.filter(({ method }) => method === "write").length).toBeLessThan(70);
    await world.expectClean();
  });
});

describe("ids", () => {
  test("are taken while the job waits, runs or waits for a retry (QK2)", async () => {
    const { world, queue } = setUp();
    const add = async (job) => (await world.settle(queue.add(job, { id: "a/1" }))).isAdded;
    expect(await world.settle(queue.addMany([1, 2], () => ({ id: "a/1" })))).toMatchObject([
      { isAdded: true },
      { isAdded: false },
    ]);
    const seen = [];
    const worker = queue.work(async (job, { id, attempt }) => {
      seen.push([job, id, attempt]);
      await sleep(world, 100);
      if (job === 1 && attempt === 1) throw new Error("once");
    }, QUIET);
    await world.advance(50);
    expect([await add(3), await queue.remove("a/1")]).toEqual([false, false]);
    await world.advance(100);
    expect(await add(4)).toBe(false);
    await world.settle(queue.untilEmpty());
    expect(await add(5)).toBe(true);
    await world.settle(queue.untilEmpty());
    expect(seen).toEqual([
      [1, "a/1", 1],
      [1, "a/1", 2],
      [5, "a/1", 1],
    ]);
    await world.settle(worker.close());
    await world.expectClean();
  });

  test("remove a job in every state but active, and its group goes on (QK1)", async () => {
    const { world, queue, drain } = setUp();
    const options = [
      {},
      { delayMs: 9_000, priority: 3 },
      { id: "own", delayMs: 9_000 },
      ...Array(5).fill({ group: "g" }),
    ];
    const added = await world.settle(queue.addMany([0, 1, 2, 3, 4, 5, 6, 7], (job) => options[job]));
    for (const job of [0, 1, 2, 6, 3, 4]) expect(await queue.remove(added[job].id), `job ${job}`).toBe(true);
    expect([await queue.remove(added[0].id), await queue.remove("unknown")]).toEqual([false, false]);
    expect(await drain()).toEqual([5, 7]);
    const { id } = await world.settle(queue.add("retried"));
    const worker = queue.work(() => Promise.reject(new Error("no")), QUIET);
    await world.advance(10);
    expect(await queue.remove(id)).toBe(true);
    await world.settle(worker.close());
    await world.expectClean();
  });
});

describe("failures", () => {
  test("are retried with a backoff, end as dead letters, and start afresh from there", async () => {
    const { world, queue, drain } = setUp({ attempts: 4, backoff: { delayMs: 1_000, delayMsMax: 3_000 } });
    const { id } = await world.settle(queue.add({ to: "ada" }));
    const [timesMs, failures] = [[], []];
    const worker = queue.work(
      () => {
        timesMs.push(world.clock.nowMs());
        throw new Error("the mailbox is full");
      },
      { onError: (_, failure) => failures.push(failure) },
    );
    await world.settle(queue.untilEmpty());
    await world.settle(worker.close());
    const waitsMs = timesMs.slice(1).map((timeMs, position) => timeMs - timesMs[position]);
    expect(waitsMs.map((waitMs) => Math.floor(waitMs / 1_000))).toEqual([1, 2, 3]);
    expect(failures).toEqual([1, 2, 3, 4].map((attempt) => ({ id, attempt, isDead: attempt === 4 })));
    expect(await queue.dead.list()).toMatchObject([
      { id, job: { to: "ada" }, attempts: 4, error: "the mailbox is full" },
    ]);
    await world.settle(queue.add("other", { id }));
    await expect(queue.dead.retry(id)).rejects.toMatchObject({ code: "conflict" });
    await queue.remove(id);
    expect([await queue.dead.retry(id), await queue.dead.retry(id)]).toEqual([true, false]);
    expect(await drain((_, context) => [context.id, context.attempt])).toEqual([[id, 1]]);
    await world.expectClean();
  });

  test("dead letters are listed in pages, also those that the codec cannot read", async () => {
    const { world, client, queue, drain } = setUp({ attempts: 1 });
    await world.settle(client.co.queue("q", { codec: text() }).addMany(["a", "b", "c"], (id) => ({ id })));
    expect(await drain()).toEqual([]);
    expect(await queue.dead.list({ limit: 2 })).toMatchObject([
      { id: "a", job: undefined, error: "the value is not JSON" },
      { id: "b" },
    ]);
    expect(await queue.dead.list({ after: "b" })).toMatchObject([{ id: "c" }]);
    for (const id of ["a", "b", "c"]) expect(await queue.dead.remove(id)).toBe(true);
    await world.expectClean();
  });

  test("an attempt that takes too long fails, and its transaction is dropped", async () => {
    const { world, queue } = setUp({ attempts: 1 });
    await world.settle(queue.add(1));
    let signal;
    const worker = queue.work(
      async (_, context) => {
        ({ signal } = context);
        await sleep(world, 2_000);
        context.tx.put("late", "1");
      },
      { ...QUIET, timeoutMs: 1_000 },
    );
    await world.advance(3_000);
    expect([signal.aborted, await world.keys("late"), (await queue.counts()).dead]).toEqual([true, [], 1]);
    await world.settle(worker.close());
    await world.expectClean(/dead/);
  });

  test.each([0, 700])("conflicts do not extend the time of an attempt, with commits of %i ms", async (commitMs) => {
    const { world, client, queue } = setUp({ attempts: 1 });
    await world.settle(queue.add(1));
    const [startMs, startsMs, errors] = [world.clock.nowMs(), [], []];
    const handle = async (_, { tx }) => {
      startsMs.push(world.clock.nowMs() - startMs);
      await tx.get("contended");
      await sleep(world, 400);
      await world.store.write({ kind: "set", key: "contended", value: new Uint8Array() });
      client.intercept = (_call, apply) => sleep(world, commitMs).then(apply);
    };
    const worker = queue.work(handle, { timeoutMs: 1_000, onError: (error) => errors.push(error.message) });
    await world.advance(1_100 + commitMs);
    expect([startsMs.length, errors]).toEqual([commitMs === 0 ? 3 : 1, ["the job took longer than 1000 ms"]]);
    await world.advance(1_000);
    await world.settle(worker.close());
    await world.expectClean(/dead/);
  });

  test("a transaction that the cluster rejects fails only its own job", async () => {
    const { world, client, queue, drain } = setUp({ attempts: 1 });
    await client.co.transact((tx) => tx.put("text", "no number"));
    await world.settle(queue.addMany(["sum", "text", "sum"]));
    await drain((key, { tx }) => tx.add(key, 1), { concurrency: 3 });
    expect(await client.co.transact((tx) => tx.get("sum"))).toBe("2");
    expect(await queue.dead.list()).toMatchObject([{ job: "text", error: expect.stringContaining("integer") }]);
  });

  test("a worker that the cluster rejects stops and reports the error", async () => {
    const { world, client, queue } = setUp();
    const errors = [];
    const closed = track(queue.work(() => undefined, { onError: (error) => errors.push(error.code) }).closed);
    await world.advance();
    client.intercept = (call, apply) =>
      call.command?.success?.some(({ kind }) => kind === "move")
        ? Promise.reject(new AspenError("forbidden", "no"))
        : apply();
    await world.settle(world.client().co.queue("q").add(1));
    await world.advance(100);
    expect([errors, closed.error?.code, await queue.counts().then(({ waiting }) => waiting)]).toEqual([
      ["forbidden"],
      "forbidden",
      1,
    ]);
    await world.expectClean(/waiting/);
  });
});

describe("a worker", () => {
  test.each(["before", "after"])(
    "commits each effect once when a write fails %s it took effect (QS1, QS2)",
    async (when) => {
      for (let failing = 0; failing < 8; failing += 1) {
        const { world, client, queue, drain } = setUp();
        await world.settle(queue.addMany([1, 2, 4, 8, 16, 32], (job) => (job > 4 ? { group: "g" } : {})));
        let count = 0;
        client.failNext(when, ({ command }) => command?.kind === "transaction" && count++ === failing);
        await drain(async (job, { tx }) => tx.put("sum", String(Number((await tx.get("sum")) ?? 0) + job)), {
          concurrency: 2,
        });
        expect([count > failing, await client.co.transact((tx) => tx.get("sum"))]).toEqual([true, "63"]);
        await world.expectClean();
      }
    },
  );

  test("finds the jobs that were added while its watch had a gap", async () => {
    const { world, client, queue } = setUp();
    const seen = [];
    const worker = queue.work((job) => seen.push(job));
    await world.advance();
    client.cutOff();
    await world.settle(world.client().co.queue("q").add(1));
    client.lag();
    client.reconnect();
    await world.advance(100);
    expect(seen).toEqual([1]);
    await world.settle(worker.close());
    await world.expectClean();
  });

  test("returns its jobs to their places, without an attempt, when it or its client closes", async () => {
    const { world, queue, drain } = setUp({ attempts: 1 });
    await world.settle(queue.addMany([1, 2, 3]));
    const hang = () => new Promise(() => undefined);
    const worker = queue.work(hang);
    const other = world.client();
    other.co.queue("q").work(hang);
    await world.advance();
    expect(await listQueues(world.store)).toMatchObject([
      { name: "q", waiting: 1, active: 2, workers: [{ concurrency: 1 }, {}] },
    ]);
    await world.settle(Promise.all([worker.close({ timeoutMs: 100 }), other.co.close()]));
    expect(await drain((job, { attempt }) => [job, attempt])).toEqual([
      [1, 1],
      [2, 1],
      [3, 1],
    ]);
    await world.expectClean();
  });

  test("works inside a namespace, and adds further jobs in its transaction", async () => {
    const { world, client } = setUp();
    const co = createQueues(createNamespace(client.store, "team"));
    const queue = co.queue("q");
    await world.settle(co.transact((tx) => tx.enqueue(queue, 3, { id: "first", group: "g" })));
    const worker = queue.work((job, { tx }) => {
      tx.add("sum", job);
      if (job > 1) tx.enqueue(queue, job - 1, { group: "g" });
    });
    await world.settle(queue.untilEmpty());
    await world.settle(worker.close());
    expect([await world.keys(), await co.transact((tx) => tx.get("sum"))]).toEqual([["team/sum"], "6"]);
    await expect(client.co.transact((tx) => tx.enqueue(queue, 1))).rejects.toMatchObject({ code: "invalid_request" });
    await world.settle(co.close());
  });
});

test("wrong arguments are rejected before anything is written", async () => {
  const { world, client, queue } = setUp();
  const calls = [
    () => queue.add(undefined),
    () => queue.add(1, { delay: 5 }),
    () => queue.add(1, { priority: 1_001 }),
    () => queue.add(1, { id: 7 }),
    () => queue.add(1, { backoff: 100 }),
    () => queue.addMany([1, undefined]),
    () => queue.addMany([1, 2], { id: "one" }),
    () => queue.addMany("ab"),
    () => queue.work(),
    () => queue.work(() => 1, { concurrency: 0 }),
    () => queue.remove(),
    () => queue.schedule("a", { cron: "61 * * * *" }, 1),
    () => queue.schedule("a", { cron: "0 0 30 2 *" }, 1),
    () => queue.schedule("a", { cron: "* * * * *", timeZone: "Mars/Olympus" }, 1),
    () => queue.schedule("a", "* * * * *", 1),
    () => client.co.queue(""),
  ];
  for (const call of calls) {
    await expect((async () => call())(), String(call)).rejects.toMatchObject({ code: "invalid_request" });
  }
  await world.expectClean();
});
