/** Where two features of a queue meet. */
import { describe, expect, test } from "vitest";
import { QUIET, setUp, sleep } from "./queue-world.ts";

const HOUR_MS = 3_600_000;
const never = () => new Promise(() => undefined);

/** A new process runs the handler for a while, and is then killed. */
async function crash(world, handler = never, options = {}, names = ["q"]) {
  const client = world.client();
  for (const name of names) {
    client.co.queue(name).work(handler, { ...QUIET, concurrency: 16, ttlMs: 1_000, ...options });
  }
  await world.advance(500);
  client.pause();
  await world.advance(2_000);
}

describe("closing the client (QA3)", () => {
  test("handlers can use the client until they are aborted, and those that are cut short use no attempt", async () => {
    const { world, client, queue } = setUp({ attempts: 1 });
    await world.settle(queue.addMany(["adds", "waits", "wraps"], (id) => ({ id })));
    const children = client.co.queue("children", { keep: { completed: { count: 9 } } });
    const handle = async (job) => {
      await sleep(world, 200);
      const { id } = await children.add(job);
      if (job === "waits") await children.result(id);
      if (job === "wraps") await children.result(id).catch(() => Promise.reject(new Error("the child has failed")));
    };
    queue.work(handle, { concurrency: 3 });
    await world.advance(100);
    await world.settle(client.co.close());
    const next = world.client().co;
    expect((await next.queue("q").list("waiting")).jobs).toMatchObject([
      { id: "waits", attempts: 0 },
      { id: "wraps", attempts: 0 },
    ]);
    expect([await next.queue("q").count("dead"), await next.queue("children").count("waiting")]).toEqual([0, 3]);
  });
});

describe("crashes (QA1)", () => {
  test("after one crash, all jobs start together", async () => {
    const { world, queue } = setUp({ attempts: 1 });
    await world.settle(queue.addMany([1, 2, 3, 4]));
    await crash(world);
    const started = [];
    queue.work((job) => started.push(job) && never(), { concurrency: 4 });
    await world.advance(50);
    expect(started).toEqual([1, 2, 3, 4]);
  });

  test("possible poison jobs that wait for an isolated run delay no other job, and report why they wait", async () => {
    const { world, queue } = setUp();
    await world.settle(queue.addMany(["a", "b", "c"], (id) => ({ id })));
    for (const _ of [1, 2]) await crash(world);
    await world.settle(queue.add("new"));
    const started = [];
    queue.work((job) => started.push(job) && (job === "new" || never()), { concurrency: 2 });
    await world.advance(500);
    expect([started[0], started.length]).toEqual(["new", 2]);
    const reasons = await Promise.all(
      ["a", "b", "c"].map(async (id) => (await queue.get(id)).waitsFor?.kind ?? "none"),
    );
    expect(reasons.toSorted()).toEqual(["none", "trial", "trial"]);
  });

  test.for([0, 50, 400])(
    "a job that kills its process after %i ms is the only job that becomes dead",
    async (afterMs) => {
      const { world, queue } = setUp({ attempts: 1 });
      await world.settle(queue.addMany([1, 2, "guilty", 3, 4]));
      const done = [];
      for (let round = 0; round < 12 && (await queue.count("dead")) === 0; round += 1) {
        const client = world.client();
        const handle = async (job) => {
          await sleep(world, job === "guilty" ? afterMs : 600);
          if (job === "guilty") client.pause();
        };
        client.co
          .queue("q")
          .work(handle, { ...QUIET, concurrency: 5, ttlMs: 1_000, onComplete: ({ job }) => done.push(job) });
        await world.advance(30_000);
      }
      expect([(await queue.dead.list()).map(({ job }) => job), done.toSorted((a, b) => a - b)]).toEqual([
        ["guilty"],
        [1, 2, 3, 4],
      ]);
    },
  );

  test("a snoozed job with steps that is cancelled while its worker is dead leaves nothing behind", async () => {
    const { world, queue, drain } = setUp();
    await world.settle(queue.add(1, { id: "a" }));
    await crash(world, async (_, job) => {
      await job.step("charge", () => 1);
      await job.sleep("wait", 100);
      await never();
    });
    expect([await world.settle(queue.cancel("a")), await drain(), await world.keys("coordination/")]).toEqual([
      true,
      [],
      [],
    ]);
  });
});

describe("replace", () => {
  const STARTED = {
    snoozed: ({ snooze }) => snooze(HOUR_MS),
    "in backoff": () => Promise.reject(new Error("once")),
    asleep: (job) => job.sleep("wait", HOUR_MS),
    active: never,
  };

  test.for(Object.keys(STARTED))('"waiting" spares a job that is %s, with its steps', async (state) => {
    const { world, queue } = setUp({ backoff: { delayMs: HOUR_MS } });
    await world.settle(queue.add("old", { id: "a" }));
    queue.work((_, job) => job.step("charge", () => 7).then(() => STARTED[state](job)), QUIET);
    await world.advance(100);
    expect(await world.settle(queue.add("new", { id: "a", replace: "waiting" }))).toEqual({ id: "a", isAdded: false });
    expect(await queue.get("a")).toMatchObject({ job: "old", steps: [{ name: "charge", result: 7 }] });
  });

  test('"waiting" spares a job that has come back from a crash', async () => {
    const { world, queue, drain } = setUp();
    await world.settle(queue.add("old", { id: "a" }));
    await crash(world);
    await world.settle(queue.add("new", { id: "a", replace: "waiting" }));
    expect(await drain()).toEqual(["old"]);
  });

  test.for(["completes", "dies"])('"next" runs the last job once more after one that %s', async (end) => {
    const { world, queue } = setUp({ attempts: 1 });
    const seen = [];
    const handle = async (job) => {
      seen.push(job);
      await sleep(world, 1_000);
      if (job === 2 && end === "dies") throw new Error("no");
    };
    const worker = queue.work(handle, { ...QUIET, concurrency: 4 });
    const add = (job) => world.settle(queue.add(job, { id: "a", replace: "next", delayMs: 100 }));
    for (const job of [1, 2]) await add(job);
    await world.advance(200);
    for (const job of [3, 4]) await add(job);
    await world.advance(500);
    expect(seen).toEqual([2]);
    await world.settle(queue.untilEmpty());
    await world.settle(worker.close());
    expect(seen).toEqual([2, 4]);
    await world.expectClean(/dead/);
  });

  test("cancelling a job also deletes its successor", async () => {
    const { world, queue } = setUp();
    const worker = queue.work((_, { snooze }) => snooze(HOUR_MS));
    for (const job of [1, 2]) {
      await world.settle(queue.add(job, { id: "a", replace: "next" })).then(() => world.advance(10));
    }
    await world.settle(queue.cancel("a"));
    await world.settle(worker.close());
    await world.expectClean();
  });

  test("it works in addMany, in a transaction and in a handler's transaction", async () => {
    const { world, client, queue, drain } = setUp();
    const options = (id) => ({ id, replace: "waiting" });
    await world.settle(queue.addMany(["a1", "b1", "a2", "c1"], (job) => options(job[0])));
    await world.settle(client.co.transact((tx) => ["b2", "b3"].forEach((job) => tx.enqueue(queue, job, options("b")))));
    const seen = await drain((job, { tx }) => {
      if (job === "a2") for (const next of ["c2", "a3"]) tx.enqueue(queue, next, options(next[0]));
      return job;
    });
    expect(seen).toEqual(["a2", "b3", "c2", "a3"]);
    await world.expectClean();
  });

  test("QO2: calls keep their order when the application does not await them", async () => {
    const { world, client, queue, drain } = setUp();
    const calls = [
      queue.add(0),
      queue.clear(),
      queue.add(1, { id: "a", group: "g", replace: "waiting" }),
      queue.add(2, { group: "g" }),
      queue.add("cancelled", { id: "b", group: "g" }),
      queue.cancel("b"),
      queue.add(3, { id: "b", group: "g" }),
      queue.addMany([4, 5], (job) => ({ id: String(job), group: "g", replace: "always" })),
      client.co.transact((tx) => tx.enqueue(queue, 6, { group: "g" })),
    ];
    await world.settle(Promise.all(calls));
    expect(await drain()).toEqual([1, 2, 3, 4, 5, 6]);
  });

  test("QO2: unschedule does not overtake schedule", async () => {
    const { world, queue } = setUp();
    await world.settle(Promise.all([queue.schedule("s", { cron: "@daily" }, 1), queue.unschedule("s")]));
    await world.expectClean();
  });
});

describe("steps (QT6)", () => {
  test.for(["alone", "beside another"])("a read of tx in a step that runs %s loses no update", async (how) => {
    const { world, client, queue, drain } = setUp();
    await world.settle(queue.addMany(Array(10).fill(1)));
    const handle = async (_, { step, tx }) => {
      const other = how === "alone" ? undefined : step("other", () => sleep(world, 20));
      const balance = await step("read", () => sleep(world, 5).then(() => tx.get("balance")));
      await other;
      tx.put("balance", String(Number(balance ?? 0) + 1));
    };
    await drain(handle, { concurrency: 10 });
    const dead = await queue.dead.list();
    expect(Number((await client.co.transact((tx) => tx.get("balance"))) ?? 0)).toBe(10 - dead.length);
    expect(dead[0].error).toContain('what tx reads during the step "read"');
  });

  test("a sleep uses no slot and no attempt, survives a deploy, and is skipped by later runs", async () => {
    const { world, queue, drain } = setUp({ attempts: 2 });
    await world.settle(queue.addMany(["sleeps", "other"]));
    const events = [];
    const handle = async (job, context) => {
      await context.step("before", () => events.push(`${job} starts`));
      if (job === "other") return;
      for (const name of ["first", "second"]) await context.sleep(name, HOUR_MS);
      events.push(`attempt ${context.attempt} after ${Math.floor(world.clock.nowMs() / HOUR_MS)} hours`);
      if (context.attempt === 1) throw new Error("once");
    };
    const first = world.client().co;
    first.queue("q").work(handle);
    await world.advance(1_000);
    await world.settle(first.close());
    queue.work(handle, QUIET);
    await world.advance(2 * HOUR_MS + 5_000);
    expect(events).toEqual(["sleeps starts", "other starts", "attempt 1 after 2 hours", "attempt 2 after 2 hours"]);
    expect(await drain()).toEqual([]);
  });
});

describe("the rate limit (QS4)", () => {
  test("a pause, cancelled jobs and idle workers use no permit", async () => {
    const { world, queue } = setUp();
    const started = [];
    const options = { concurrency: 100, rateLimit: { limit: 50, perMs: HOUR_MS, burst: 50 } };
    for (const _ of [1, 2]) queue.work((job) => started.push(job), options);
    await world.advance(100);
    await world.settle(queue.pause());
    await world.settle(queue.addMany(Array(50).fill("cleared")).then(() => queue.clear()));
    await world.settle(queue.addMany(Array(60).fill(1)));
    await world.settle(queue.resume());
    await world.advance(1_000);
    expect(started).toEqual(Array(50).fill(1));
  });
});

describe("stored settings (QT5)", () => {
  test("a changed age limit also applies to jobs that have already ended, whether it is shorter or longer", async () => {
    const { world, queue, drain } = setUp({ keep: { completed: { count: 100 } } });
    const deploy = async (ageMs) => {
      const { co } = world.client();
      co.queue("q", { keep: { completed: { ageMs } } }).work(() => undefined);
      await world.advance(5_000);
      await world.settle(co.close());
    };
    const kept = async () => (await queue.list("completed")).jobs.map(({ job }) => job);
    for (const job of ["old", "new"]) {
      await world.advance(HOUR_MS);
      await world.settle(queue.add(job)).then(() => drain());
    }
    await deploy(HOUR_MS / 2);
    expect(await kept()).toEqual(["new"]);
    await deploy(2 * HOUR_MS);
    await world.advance(HOUR_MS);
    expect((await queue.list("completed")).jobs).toMatchObject([{ job: "new", attempts: 1 }]);
    await world.advance(HOUR_MS);
    await world.expectClean(/settings/);
  });

  test("a job that is cancelled while it runs is kept with its last progress", async () => {
    const { world, queue } = setUp({ keep: { completed: { count: 100 } } });
    await world.settle(queue.add(1, { id: "a" }));
    queue.work((_, { progress }) => progress(90).then(never));
    await world.advance(10);
    await world.settle(queue.cancel("a"));
    expect(await queue.get("a")).toMatchObject({ state: "cancelled", attempts: 1, progress: 90 });
  });

  test("a client without the option keeps the job that it cancels", async () => {
    const { world, drain } = setUp({ keep: { completed: { count: 100 } } });
    await drain();
    const other = world.client().co.queue("q");
    await world.settle(other.add(1, { id: "a" }).then(() => other.cancel("a")));
    expect(await other.get("a")).toMatchObject({ state: "cancelled" });
  });
});

test("retry takes the dead job that get shows, and retryAll chooses by error and time", async () => {
  const { world, queue, drain } = setUp({ attempts: 1 });
  const timesMs = [];
  for (const job of ["a old", "a new", "b refused", "c refused", "d refused"]) {
    timesMs.push(world.clock.wallMs());
    await world.settle(queue.add(job, { id: job[0] })).then(() => drain(() => Promise.reject(new Error(job))));
    await world.advance(1_000);
  }
  expect([(await queue.get("a")).job, await world.settle(queue.dead.retry("a"))]).toEqual(["a new", true]);
  const filter = { error: "refused", since: new Date(timesMs[3]), until: timesMs[4] - 1 };
  expect([await world.settle(queue.dead.retryAll(filter)), await drain()]).toEqual([1, ["a new", "c refused"]]);
});

test("get says why a job does not run", async () => {
  const { world, queue } = setUp({ backoff: { delayMs: HOUR_MS, delayMsMax: HOUR_MS } });
  const why = async (id) => (await world.settle(queue.get(id))).waitsFor;
  const untilMs = expect.closeTo(world.clock.wallMs() + HOUR_MS, -4);
  await world.settle(
    queue.addMany(["fails", "snoozes", "hangs", "behind", "limited"], (id) => ({
      id,
      ...(/hangs|behind/.test(id) && { group: "g" }),
    })),
  );
  await world.settle(queue.add(0, { id: "later", delayMs: HOUR_MS }));
  expect(await why("limited")).toEqual({ kind: "noWorker" });
  const handle = (job, { snooze }) =>
    job === "fails" ? Promise.reject(new Error("no")) : job === "snoozes" ? snooze(HOUR_MS) : never();
  queue.work(handle, { ...QUIET, concurrency: 9, rateLimit: { limit: 1, perMs: HOUR_MS, burst: 3 } });
  await world.advance(100);
  expect(
    await Promise.all(
      ["later", "fails", "snoozes", "hangs", "behind", "limited"].map((id) =>
        queue.get(id).then((job) => job.waitsFor),
      ),
    ),
  ).toEqual([
    { kind: "delay", untilMs },
    { kind: "backoff", untilMs },
    { kind: "snooze", untilMs },
    undefined,
    { kind: "group", id: "hangs" },
    { kind: "rateLimit", untilMs },
  ]);
  await world.settle(queue.pause());
  expect(await why("limited")).toEqual({ kind: "paused" });
});

test("a rate limit whose key has lost its time to live, as in an import, is no reason to wait for ever", async () => {
  const { world, client, queue } = setUp();
  await world.settle(queue.addMany(["hangs", "behind"], (id) => ({ id })));
  queue.work(never, { ...QUIET, concurrency: 1, rateLimit: { limit: 1, perMs: HOUR_MS, burst: 3 } });
  await world.advance(100);
  const { entries } = await world.settle(client.store.scan({ range: { kind: "prefix", prefix: "" } }));
  const { key, value } = entries.find(({ expiry }) => expiry !== undefined);
  await world.settle(client.store.write({ kind: "set", key, value }));
  expect((await world.settle(queue.get("behind"))).waitsFor).toEqual({ kind: "busy" });
});

test("the error of a transaction that is too large names its number of jobs", async () => {
  const { world, client, queue } = setUp();
  const addAll = (tx) => {
    for (let customer = 0; customer < 400; customer += 1) tx.enqueue(queue, 1, { group: `g${customer}` });
  };
  await expect(world.settle(client.co.transact(addAll))).rejects.toThrow(/400 jobs.*addMany/);
});
