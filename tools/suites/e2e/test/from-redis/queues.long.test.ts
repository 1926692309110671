import { FlowProducer, Queue, Worker } from "bullmq";
import { expect, test, vi } from "vitest";
import { startRedis } from "./redis-server.ts";
import { closedLater, copy, HOUR_MS, type NamedJob, startCopy, startInstances, WAIT } from "./setup.ts";

async function start(prefix = "bull") {
  const server = await startRedis();
  const { aspen, env } = await startInstances(1);
  const options = { connection: server.connection, prefix };
  const worker = closedLater(new Worker("mail", null, options));
  return {
    ...server,
    aspen,
    env: { ...env, REDIS_URL: server.url },
    old: closedLater(new Queue("mail", options)),
    take: () => worker.getNextJob("token", { block: false }),
    mail: aspen.queue<NamedJob>("mail"),
  };
}

test("the jobs of a paused queue run once, in the order in which BullMQ runs them", async () => {
  const { aspen, env, old, take, mail, traces } = await start("{shop}:jobs");
  const options = [{ priority: 7 }, {}, { priority: 1 }, { lifo: true }, {}];
  await old.addBulk(
    Array.from({ length: 330 }, (_, at) => ({ name: "a:b", data: at + 1, opts: options[at % 5] ?? {} })),
  );
  await old.add("large", "x".repeat(2_000_000), { jobId: "own/id" });
  await old.pause();
  const before = await traces();
  expect((await copy(env)).lines).toEqual([expect.stringContaining("queue {shop}:jobs:mail: it has another prefix")]);
  expect(await aspen.count("")).toBe(0);
  expect(await copy(env, "--bull-prefix", "{shop}:jobs")).toMatchObject({ status: 0 });
  expect(await mail.isPaused()).toBe(true);
  const runs: unknown[] = [];
  mail.work((job, { id }) => void runs.push({ id, ...job }));
  await mail.resume();
  await mail.untilEmpty();
  expect((await copy(env, "--bull-prefix", "{shop}:jobs")).log).toContain("0 jobs, 0 schedulers, 331 copied earlier");
  expect(await mail.isPaused()).toBe(false);
  await mail.untilEmpty();
  expect(await traces()).toEqual(before);

  await old.resume();
  const expected = [];
  for (let job = await take(); job; job = await take()) expected.push({ id: job.id, name: job.name, data: job.data });
  expect(runs).toEqual(expected);
}, 300_000);

test("a retry keeps its time, attempts and backoff, and jobs that cannot move are listed", async () => {
  const { redis, connection, env, old, take, mail } = await start();
  await old.add("a", {}, { jobId: "retry", attempts: 3, backoff: { type: "exponential", delay: HOUR_MS } });
  await (await take())?.moveToFailed(new Error("no"), "token");
  await old.add("a", {});
  await (await take())?.moveToFailed(new Error("no"), "token");
  const flows = closedLater(new FlowProducer({ connection }));
  const part = (jobId: string) => ({ name: "a", queueName: "mail", opts: { jobId } });
  await old.add("a", {}, { jobId: "running" });
  await take();
  await redis.persist("bull:mail:running:lock");
  await flows.add({ ...part("ready"), children: [part("done")] });
  await (await take())?.moveToCompleted(1, "token", false);
  await flows.add({ ...part("parent"), children: [part("child")] });
  for (const jobId of ["evicted", "damaged", "taken", "i".repeat(300)]) await old.add("a", {}, { jobId });
  await old.add("a", {}, { jobId: "odd", priority: 5_000, backoff: { type: "own" }, deduplication: { id: "d" } });
  await old.setGlobalConcurrency(5);
  await redis.multi().del("bull:mail:evicted").hset("bull:mail:damaged", "data", "{").exec();
  await mail.add({ name: "own", data: 0 }, { id: "taken", delayMs: HOUR_MS });

  expect(await copy(env)).toMatchObject({ status: 1, log: expect.stringContaining("a worker still holds a job") });
  expect(await mail.get("retry")).toBeUndefined();
  await redis.del("bull:mail:running:lock");
  expect((await copy(env)).lines).toMatchInlineSnapshot(`
    [
      "differs: job odd of bull:mail: its custom backoff becomes that of the queue",
      "differs: job odd of bull:mail: its id for deduplication is dropped",
      "differs: job odd of bull:mail: its priority 5000 counts as 1000",
      "not copied: 1 completed jobs of bull:mail: they have ended, and their ids are free in Aspen",
      "not copied: 1 failed jobs of bull:mail: they have ended, and their ids are free in Aspen; retry those that should move",
      "not copied: 1 waiting-children jobs of bull:mail: they are parts of flows",
      "not copied: job child of bull:mail: it is part of a flow",
      "not copied: job damaged of bull:mail: its data or options are not JSON",
      "not copied: job evicted of bull:mail: Redis no longer has its data",
      "not copied: job iiiiii… of bull:mail: the id of a job has 300 bytes, more than 256",
      "not copied: job ready of bull:mail: it is part of a flow",
      "not copied: job running of bull:mail: it is active, and may have run",
      "not copied: job taken of bull:mail: Aspen had one with this name already",
      "not copied: the global limits of bull:mail: give limits to queue.work",
    ]
  `);
  const hoursLeft = async () => (Number((await mail.get("retry"))?.dueAtMs) - Date.now()) / HOUR_MS;
  expect(await hoursLeft()).toBeCloseTo(1, 1);
  const failed: string[] = [];
  mail.work(() => Promise.reject(new Error("no")), { onFail: ({ id }) => void failed.push(id), onError: () => {} });
  await mail.wake("retry");
  await vi.waitUntil(() => failed.includes("retry"), WAIT);
  expect(await hoursLeft()).toBeGreaterThan(1.9);
  await mail.wake("retry");
  await vi.waitUntil(() => failed.length === 3, WAIT);
  expect(await mail.get("retry")).toMatchObject({ state: "dead", attempts: 2 });
  expect(await mail.get("odd")).toMatchObject({ state: "dead", attempts: 1 });
}, 300_000);

test("schedulers become schedules, and only a missed occurrence moves as a job", async () => {
  const { redis, env, old, mail } = await start();
  const pattern = `0 3 1 ${((new Date().getMonth() + 6) % 12) + 1} *`;
  const laterMs = Date.now() + 10_000 * HOUR_MS;
  const schedulers = {
    "in:tokyo": { pattern, tz: "Asia/Tokyo" },
    local: { pattern },
    missed: { every: 80_000 * HOUR_MS },
    taken: { every: HOUR_MS },
    limited: { pattern, limit: 3 },
    ending: { pattern, endDate: laterMs },
    starting: { pattern, startDate: laterMs },
    hashed: { pattern: "H 3 * * *", tz: "UTC" },
  };
  for (const [id, times] of Object.entries(schedulers)) {
    await old.upsertJobScheduler(id, times, { name: "n", data: id });
  }
  await redis.zadd("bull:mail:repeat", laterMs, "legacy::::5000");
  await mail.schedule("taken", { cron: pattern }, { name: "own", data: 0 });
  const { lines } = await copy(env);
  expect(lines.map((line) => line.replace(/:\d{13}| \d+(?= ms)/, ""))).toMatchInlineSnapshot(`
    [
      "differs: scheduler missed of bull:mail: it runs at the multiples of its interval, not ms after them",
      "not copied: job repeat:ending of bull:mail: its scheduler was not copied",
      "not copied: job repeat:hashed of bull:mail: its scheduler was not copied",
      "not copied: job repeat:limited of bull:mail: its scheduler was not copied",
      "not copied: job repeat:local of bull:mail: its scheduler was not copied",
      "not copied: job repeat:starting of bull:mail: its scheduler was not copied",
      "not copied: job repeat:taken of bull:mail: the schedule in Aspen may have run this occurrence",
      "not copied: scheduler ending of bull:mail: a schedule has no limit and no endDate",
      "not copied: scheduler hashed of bull:mail: the cron expression or its time zone is not valid: the minute "H" must be made of the values 0 to 59 (CronPattern: configuration entry 1 (H) contains illegal characters.)",
      "not copied: scheduler legacy::::5000 of bull:mail: it is a legacy repeatable job; define it with queue.schedule",
      "not copied: scheduler limited of bull:mail: a schedule has no limit and no endDate",
      "not copied: scheduler local of bull:mail: it follows the time zone of BullMQ's workers; run again with --time-zone",
      "not copied: scheduler starting of bull:mail: a schedule has no startDate",
      "not copied: scheduler taken of bull:mail: Aspen had one with this name already",
    ]
  `);
  await mail.unschedule("missed");
  await copy(env, "--time-zone", "Europe/Berlin");
  expect(await mail.schedules()).toMatchObject([
    { id: "in:tokyo", nextAtMs: (await old.getJobScheduler("in:tokyo"))?.next },
    { id: "local", timeZone: "Europe/Berlin" },
    { id: "taken", cron: pattern },
  ]);
  expect(await mail.count("delayed")).toBe(0);
  expect((await mail.list("waiting")).jobs).toMatchObject([{ job: { name: "n", data: "missed" } }]);
}, 300_000);

test("a scheduler's next job runs once, also if the copy is repeated after its time", async () => {
  const { env, old, mail } = await start();
  const due = new Date(Date.now() + 40_000);
  const pattern = `${due.getUTCSeconds()} ${due.getUTCMinutes()} * * * *`;
  await old.upsertJobScheduler("soon", { pattern, tz: "UTC" }, { name: "report", data: { to: "ada" } });
  await copy(env);
  const runs: NamedJob[] = [];
  mail.work((job) => void runs.push(job));
  await vi.waitUntil(() => runs.length > 0, WAIT);
  expect(await copy(env)).toMatchObject({ status: 0 });
  await mail.untilEmpty();
  expect(runs).toEqual([{ name: "report", data: { to: "ada" } }]);
}, 300_000);

test("one job waits for all the occurrences that pass before the first worker starts, as in BullMQ", async () => {
  const { env, old, mail } = await start();
  const schedulers = { pattern: { pattern: "* * * * * *", tz: "UTC" }, every: { every: 1_000 } };
  for (const [id, times] of Object.entries(schedulers)) await old.upsertJobScheduler(id, times, { name: id });
  const dueMs = Number((await old.getJobScheduler("pattern"))?.next);
  await vi.waitUntil(() => Date.now() > dueMs, WAIT);
  expect((await copy(env)).lines.filter((line) => line.startsWith("not copied"))).toEqual([]);

  // An instance that defines any schedule adds the jobs of all, even while its workers are held back.
  await mail.schedule("own", { everyMs: 80_000 * HOUR_MS }, { name: "own", data: 0 });
  const laterMs = Date.now() + 3_000;
  await vi.waitUntil(async () => (await mail.schedules()).every(({ nextAtMs }) => Number(nextAtMs) > laterMs), WAIT);
  const names = (await mail.list("waiting")).jobs.map(({ job }) => job?.name);
  expect(names).toEqual(["every", "pattern"]);
  expect(await old.getJobCountByTypes("waiting", "delayed")).toBe(names.length);
}, 300_000);

test("a queue that changes or a lost connection fails the run, and the next run finishes", async () => {
  const { redis, env, old, mail } = await start();
  await old.addBulk(Array.from({ length: 6_000 }, () => ({ name: "a", data: {} })));
  const disturb = async (disturbance: () => Promise<unknown>) => {
    const countBefore = await mail.count("waiting");
    const { ended } = startCopy(env);
    await vi.waitUntil(async () => (await mail.count("waiting")) > countBefore, WAIT);
    await disturbance();
    return ended;
  };
  expect(await disturb(() => redis.call("CLIENT", "KILL", "USER", "reader"))).toMatchObject({ status: 1 });
  expect((await disturb(() => old.add("a", {}, { lifo: true }))).log).toContain("has changed during the copy");
  expect(await copy(env)).toMatchObject({ status: 0 });
  expect(await mail.count("waiting")).toBe(6_001);
}, 300_000);
