/** Faults that users of other queues have reported. Each test names its source. */
import { expect, test } from "vitest";
import { QUIET, setUp, sleep } from "../queue-world.ts";

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;
/** Few renewals keep long times quick. */
const LONG_LEASE = { ttlMs: 30 * DAY_MS };

function setWallClock({ world, client }, time: string): void {
  client.wallOffsetMs = Date.parse(time) - world.clock.wallMs();
}

const occurrence = (_, { scheduledAtMs }) => new Date(scheduledAtMs).toISOString().slice(5, 16);

test("OptimalBits/bull#308: a stalled worker cannot finish a job that another has taken (QR1)", async () => {
  const { world, client, queue, drain } = setUp();
  const stalled = world.client();
  await world.settle(queue.add("job"));
  const finish = Promise.withResolvers();
  let signal;
  const worker = stalled.co.queue("q").work(async (_, context) => {
    ({ signal } = context);
    await finish.promise;
    context.tx.add("effects", 100);
  });
  await world.advance();
  // Its acknowledgement is sent in time, and arrives after the other worker's.
  const arrival = Promise.withResolvers();
  stalled.intercept = (_, apply) => arrival.promise.then(apply);
  finish.resolve();
  expect(await drain((_, { tx, attempt }) => (tx.add("effects", 1), attempt))).toEqual([2]);
  arrival.resolve();
  await world.settle(worker.close());
  expect([signal.aborted, await client.co.transact((tx) => tx.get("effects"))]).toEqual([false, "1"]);
  await world.expectClean();
});

test("OptimalBits/bull#1615: a worker that closes during a job longer than the lease runs it once", async () => {
  const { world, queue } = setUp();
  await world.settle(queue.add("job"));
  let runCount = 0;
  const handle = () => ((runCount += 1), sleep(world, MINUTE_MS));
  const worker = queue.work(handle);
  await world.advance();
  const other = world.client().co.queue("q").work(handle);
  await world.settle(worker.close());
  await world.advance(MINUTE_MS);
  await world.settle(other.close());
  expect(runCount).toBe(1);
  await world.expectClean();
});

test("graphile/worker#198: the jobs of a killed worker return after one lease, also to a later worker", async () => {
  for (const laterMs of [0, MINUTE_MS]) {
    const { world, queue, drain } = setUp();
    await world.settle(queue.addMany([1, 2, 3]));
    const killed = world.client();
    killed.co.queue("q").work(() => new Promise(() => undefined), { concurrency: 3 });
    await world.advance();
    killed.pause();
    const start = world.clock.nowMs();
    await world.advance(laterMs);
    expect(await drain()).toEqual([1, 2, 3]);
    expect(world.clock.nowMs() - start).toBe(Math.max(laterMs, 10_000));
  }
});

test("taskforcesh/bullmq#4220: a scheduled job that stalls every worker is dead after its attempts", async () => {
  const subject = setUp();
  const { world, queue, drain } = subject;
  setWallClock(subject, "2027-01-01T23:59:59Z");
  await queue.schedule("nightly", { cron: "@daily", attempts: 3 }, "poison");
  await world.advance(1_000);
  for (let attempt = 1; attempt <= 3; attempt += 1) {
    const victim = world.client();
    victim.co.queue("q").work(() => (victim.pause(), new Promise(() => undefined)));
    await world.advance(11_000);
  }
  expect(await drain()).toEqual([]);
  expect(await queue.dead.list()).toMatchObject([
    { job: "poison", attempts: 3, error: expect.stringContaining("crashed") },
  ]);
});

test("timgit/pg-boss#536: a group with a job in retry holds back its own jobs only", async () => {
  const { world, queue, drain } = setUp();
  await world.settle(queue.addMany(["a1", "a2", "b1", "b2"], (job) => ({ group: job[0] })));
  const done = await drain((job, { attempt }) =>
    job === "a1" && attempt === 1 ? Promise.reject(new Error("no")) : job,
  );
  expect(done).toEqual(["b1", "b2", "a1", "a2"]);
  await world.expectClean();
});

test("timgit/pg-boss#914: an occurrence gets one job although the scheduling process stops before it (QC1)", async () => {
  const subject = setUp();
  const { world, client, queue } = subject;
  setWallClock(subject, "2027-01-01T11:59:59Z");
  await queue.schedule("noon", { cron: "0 12 * * *" }, "job");
  await world.settle(client.co.close());
  await world.advance(5_000);
  const seen = [];
  const others = [0, 700, -700].map((skewMs) =>
    Object.assign(world.client(), { wallOffsetMs: client.wallOffsetMs + skewMs }),
  );
  const queues = others.map(({ co }) => co.queue("q"));
  await Promise.all(queues.map((each) => each.schedule("noon", { cron: "0 12 * * *" }, "job")));
  const workers = queues.map((each) => each.work((job, context) => seen.push(occurrence(job, context)), QUIET));
  await world.advance(5_000);
  expect(seen).toEqual(["01-01T12:00"]);
  expect(await queues[0].schedules()).toEqual([
    {
      id: "noon",
      cron: "0 12 * * *",
      timeZone: "UTC",
      nextAtMs: Date.parse("2027-01-02T12:00Z"),
      lastRun: { atMs: Date.parse("2027-01-01T12:00Z"), jobId: expect.any(String) },
    },
  ]);
  expect(await Promise.all(queues.map((each) => each.unschedule("noon")))).toEqual([true, false, false]);
  await world.settle(Promise.all(workers.map((worker) => worker.close())));
  await world.expectClean();
});

test.each([
  ["2026-10-18T00:00Z", ["10-18T00:30", "10-25T00:30", "11-01T01:30"]],
  ["2027-03-21T00:00Z", ["03-21T01:30", "03-28T01:00", "04-04T00:30"]],
])("OptimalBits/bull#2207: a weekly job runs once when daylight saving time changes, from %s", async (start, times) => {
  const subject = setUp({}, LONG_LEASE);
  setWallClock(subject, start);
  await subject.queue.schedule("weekly", { cron: "30 2 * * SUN", timeZone: "Europe/Berlin" }, "job");
  // A scheduler reads its wall clock every few seconds, so the test runs only through the first hours of each Sunday.
  for (const week of [0, 1, 2]) {
    setWallClock(subject, new Date(Date.parse(start) + week * 7 * DAY_MS).toISOString());
    await subject.world.advance(240 * MINUTE_MS);
  }
  expect(await subject.drain(occurrence)).toEqual(times);
});

test.each([
  ["all", 250, "01-01T00:01"],
  ["last", 1, "01-01T04:10"],
  ["skip", 1, "01-01T04:10"],
])("missed: %s adds %i jobs for 250 occurrences", async (missed, count, first) => {
  const subject = setUp({}, LONG_LEASE);
  const { world, client, queue } = subject;
  setWallClock(subject, "2027-01-01T00:00:30Z");
  await queue.schedule("often", { cron: "* * * * *", missed }, "job");
  client.pause();
  await world.advance(250 * MINUTE_MS);
  client.resume();
  await world.advance();
  const times = await subject.drain(occurrence);
  expect([new Set(times).size, times.length, times[0]]).toEqual([count, count, first]);
});

test("taskforcesh/bullmq#85, OptimalBits/bull#1371: the wait for a job that is not kept, or is removed, ends", async () => {
  const { world, queue, drain } = setUp();
  const added = await world.settle(queue.addMany([1, 2]));
  const codes = Promise.all(added.map(({ id }) => queue.result(id).catch(({ code }) => code)));
  await world.advance();
  await queue.remove(added[0].id);
  await drain();
  expect(await world.settle(codes)).toEqual(["not_found", "not_found"]);
});

test("taskforcesh/bullmq#801, #3765: a quick job's result can be read, and its id is free while it is kept", async () => {
  const { world, queue } = setUp({ keep: { completed: { count: 1 } } });
  queue.work((job) => job);
  for (const job of [1, 2, 3]) {
    expect(await world.settle(queue.add(job, { id: "a" }).then(() => queue.result("a")))).toBe(job);
  }
  await world.advance(2_000);
  expect([await queue.count("completed"), await queue.result("a")]).toEqual([1, 3]);
});

test("taskforcesh/bullmq#2954: a schedule goes on after an occurrence was left out as a duplicate", async () => {
  const { world, queue } = setUp();
  await queue.schedule("often", { everyMs: 1_000, overlap: false }, 1);
  let runs = 0;
  queue.work(() => (runs++, sleep(world, 2_500)), { concurrency: 4 });
  await world.advance(9_000);
  expect(runs).toBe(3);
});

test("taskforcesh/bullmq#3297: a job that never ends does not stop a queue with a rate limit", async () => {
  const { world, queue } = setUp();
  await world.settle(queue.addMany([DAY_MS, 0, 0, 0]));
  queue.work((job) => sleep(world, job), { concurrency: 2, rateLimit: { limit: 1, perMs: 1_000 } });
  await world.advance(3_000);
  expect(await queue.counts()).toMatchObject({ waiting: 0, active: 1 });
});

test("oban-bg/oban#476: snoozes do not lengthen the backoff", async () => {
  const { world, queue, drain } = setUp();
  await world.settle(queue.add(1));
  const startMs = world.clock.nowMs();
  let runs = 0;
  expect(
    await drain((_, { snooze, attempt }) =>
      ++runs < 20 ? snooze(0) : runs === 20 ? Promise.reject(new Error("no")) : attempt,
    ),
  ).toEqual([2]);
  expect(world.clock.nowMs() - startMs).toBeLessThanOrEqual(1_250);
});
