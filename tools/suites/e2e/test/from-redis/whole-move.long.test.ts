import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { AspenStore } from "@aspenjs/adapters/express-session";
import { Queue } from "bullmq";
import { RedisStore } from "connect-redis";
import express from "express";
import session from "express-session";
import { createClient } from "redis";
import { expect, test, vi } from "vitest";
import { startRedis } from "./redis-server.ts";
import { closedLater, copy, HOUR_MS, startCopy, startInstances, WAIT } from "./setup.ts";

const SESSIONS = 100_000;
const JOBS = 10_000;
/** These jobs are due at once, so that they finish between two runs of the copy. The others are due after the move. */
const EARLY_JOBS = 300;
const MOVE_MS = 200_000;
const JOB_EVERY_MS = 10;
/** Dates follow the clocks of the cluster to within this time. */
const CLOCK_ERROR_MS = 500;

async function serve(store: session.Store) {
  const app = express();
  app.use(session({ store, secret: "s", resave: false, saveUninitialized: false, cookie: { maxAge: HOUR_MS } }));
  app.get("/in/:user", (request, response) => response.json(Object.assign(request.session, request.params)));
  app.get("/out", (request, response) => request.session.destroy(() => response.end()));
  app.get("/me", (request, response) => response.send(Reflect.get(request.session, "user") ?? "a stranger"));
  const server = closedLater(app.listen(0, "127.0.0.1"));
  await once(server, "listening");
  return async (path: string, cookie = "") => {
    const response = await fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`, {
      headers: { cookie },
    });
    return { body: await response.text(), cookie: response.headers.getSetCookie()[0]?.split(";")[0] };
  };
}

async function fill(connection: { host: string; port: number }) {
  const store = new RedisStore({ client: closedLater(await createClient({ socket: connection }).connect()) });
  const visit = await serve(store);
  const [ada, bob] = [await visit("/in/ada"), await visit("/in/bob")];
  const ids = Array.from({ length: SESSIONS - 2 }, (_, at) => String(at).padStart(32, "s"));
  while (ids.length > 0) await Promise.all(ids.splice(0, 1_000).map((id) => store.set(id, JSON.parse(ada.body))));
  const mail = closedLater(new Queue("mail", { connection }));
  const timestamp = Date.now();
  const delays = Array.from({ length: JOBS }, (_, at) => (at < EARLY_JOBS ? 1 : MOVE_MS) + at * JOB_EVERY_MS);
  await mail.addBulk(delays.map((delay) => ({ name: "remind", data: timestamp + delay, opts: { delay, timestamp } })));
  await mail.add("remind", 0, { jobId: "later", delay: HOUR_MS, timestamp });
  return { ada, bob, dueTimes: delays.map((delay) => timestamp + delay), laterMs: timestamp + HOUR_MS };
}

test("100,000 sessions and 10,000 delayed jobs move to three instances, through Ctrl-C and kill -9", async () => {
  const { connection, url, traces } = await startRedis();
  const { aspen, instances, env: cluster } = await startInstances(3);
  const env = { ...cluster, REDIS_URL: url };
  const { ada, bob, dueTimes, laterMs } = await fill(connection);
  const before = await traces();
  const runs: { dueMs: number; lateMs: number }[] = [];
  for (const instance of instances) {
    const note = ({ data }: { data: number }) => void runs.push({ dueMs: data, lateMs: Date.now() - data });
    instance.queue<{ data: number }>("mail").work(note, { concurrency: 50 });
  }

  const first = startCopy(env);
  await vi.waitUntil(() => aspen.count("sessions/"), WAIT);
  first.child.kill("SIGINT");
  expect(await first.ended).toMatchObject({ status: 130, log: expect.stringContaining("Run the command again") });
  expect(await aspen.count("sessions/")).toBeLessThan(SESSIONS);

  const second = startCopy(env);
  await vi.waitUntil(() => runs.length > 200 || second.child.exitCode !== null, WAIT);
  second.child.kill("SIGKILL");
  expect(await second.ended).toMatchObject({ status: "SIGKILL" });
  expect(await aspen.count("from-redis/")).toBeLessThan(SESSIONS + JOBS);
  const visit = await serve(new AspenStore(aspen));
  expect((await visit("/me", bob.cookie)).body).toBe("bob");
  await visit("/out", bob.cookie);

  expect(await copy(env)).toMatchObject({ status: 0, lines: [] });
  const movedMs = Date.now();
  for (const instance of instances) {
    const visitHere = await serve(new AspenStore(instance));
    expect((await visitHere("/me", ada.cookie)).body).toBe("ada");
    expect((await visitHere("/me", bob.cookie)).body).toBe("a stranger");
  }
  expect(await new AspenStore(aspen).length()).toBe(SESSIONS - 1);
  const mail = aspen.queue("mail");
  expect(Math.abs(Number((await mail.get("later"))?.dueAtMs) - laterMs)).toBeLessThan(CLOCK_ERROR_MS);
  await mail.remove("later");
  await mail.untilEmpty();
  expect(runs.map(({ dueMs }) => dueMs).sort((left, right) => left - right)).toEqual(dueTimes);
  expect(runs.filter(({ lateMs }) => lateMs < -CLOCK_ERROR_MS)).toEqual([]);
  const late = runs.flatMap(({ dueMs, lateMs }) => (dueMs > movedMs ? lateMs : []));
  console.log(
    `${late.length} jobs were due after the move, and ran ${Math.min(...late)} to ${Math.max(...late)} ms late`,
  );
  expect(await traces()).toEqual(before);
}, 900_000);

// On a slow machine, all of the 10,000 jobs above are due before the sessions have moved.
test("jobs that are copied before their time wait for it", async () => {
  const { connection, url } = await startRedis();
  const { aspen, env } = await startInstances(3);
  const timestamp = Date.now();
  const delays = Array.from({ length: 500 }, (_, at) => 40_000 + at * 20);
  const old = closedLater(new Queue("mail", { connection }));
  await old.addBulk(delays.map((delay) => ({ name: "remind", data: timestamp + delay, opts: { delay, timestamp } })));
  expect(await copy({ ...env, REDIS_URL: url })).toMatchObject({ status: 0 });
  const mail = aspen.queue<{ data: number }>("mail");
  const late: number[] = [];
  mail.work(({ data }) => void late.push(Date.now() - data), { concurrency: 50 });
  await mail.untilEmpty();
  console.log(`the jobs ran ${Math.min(...late)} to ${Math.max(...late)} ms late`);
  expect(late).toHaveLength(delays.length);
  expect(Math.min(...late)).toBeGreaterThan(-CLOCK_ERROR_MS);
}, 300_000);
