/** What releases from 0.3.0 on have stored through `open`. Their data directories and their backups have the same data. */
import { readFileSync } from "node:fs";
import { text } from "node:stream/consumers";
import { createMemoryDocument } from "@aspenjs/docs-crdt/memory";
import { coordinate, open, syncDocument, type AspenClient, type OpenOptions } from "@aspenjs/embedded";
import { createSystemClock } from "@aspenjs/runtime/system";
import { expect } from "vitest";
import { expectJournals } from "./journals.ts";
import { releasedFile } from "./releases.ts";
import { expectRests } from "./rests.ts";
import { expectSagas } from "./sagas.ts";
import { expectCompactedText } from "./shared-text.ts";
import { expectTraces } from "./traces.ts";

/**
 * The job "trial" began its second sleep at `asleepAtMs`, and the jobs of `journals.ts` ran at `journalsAtMs`. Those of
 * `rests.ts` were waiting at `restsAtMs`, and such a sample also has the jobs of `sagas.ts` and `traces.ts`.
 */
export const SAMPLES = [
  { release: "0.3.0", version: 3, lockToken: 26, nightlyAtMs: 1_798_421_400_000 },
  { release: "0.4.0", version: 3, lockToken: 67, nightlyAtMs: 1_798_594_200_000 },
  { release: "0.5.0", version: 4, lockToken: 88, nightlyAtMs: 1_798_680_600_000, asleepAtMs: 1_798_665_641_350 },
  {
    release: "0.6.0",
    version: 4,
    lockToken: 138,
    nightlyAtMs: 1_798_939_800_000,
    asleepAtMs: 1_798_866_007_605,
    journalsAtMs: 1_798_866_007_931,
  },
  {
    release: "0.7.0",
    version: 5,
    lockToken: 183,
    nightlyAtMs: 1_799_112_600_000,
    asleepAtMs: 1_799_088_296_952,
    journalsAtMs: 1_799_088_297_324,
    restsAtMs: 1_799_088_395_789,
  },
  {
    release: "0.8.0",
    version: 5,
    lockToken: 178,
    nightlyAtMs: 1_799_544_600_000,
    asleepAtMs: 1_799_475_837_171,
    journalsAtMs: 1_799_475_837_361,
    restsAtMs: 1_799_475_910_671,
  },
];
/** `keysFile` lists the keys, if they are not those in the `keys.json` of the release. */
type Sample = (typeof SAMPLES)[number] & { readonly keysFile?: string };

export const CALL_MS_MAX = 60_000;
const LARGE = "0123456789abcdef".repeat(70_000);
/** The keys of the killed worker end within seconds, so `keys.json` leaves them out. */
const WORKER_KEY = /\/(?:workers|turns)\//;
/** The releases gave these keys a lease for their own time to live. They have an `expiry` in its place. */
const OWN_LEASE_KEY = /^(?:(?:batch\/)?expiring |coordination\/(?:queue|rate-limit)\/)/;
/** All lifetimes and delays. */
export const DAY_MS = 86_400_000;
/** From release 0.4.0 on, the age of the files would count as downtime, and end all lifetimes. */
export const WITHOUT_DOWNTIME = { config: { isClockUnreliable: true }, listen: "127.0.0.1:0" };
const NIGHTLY = { id: "nightly", cron: "30 2 * * *", timeZone: "Europe/Berlin" };

/** Returns the client's queues with a wall clock that stands still, so that a result does not depend on today's date. */
function atTime(aspen: AspenClient, wallMs: number): Pick<AspenClient, "queue"> {
  return coordinate(aspen.store, { clock: { ...createSystemClock(), wallMs: () => wallMs } });
}

async function expectContent(aspen: AspenClient, { release, keysFile }: Sample): Promise<void> {
  const { entries } = await aspen.store.scan({ range: { kind: "prefix", prefix: "" }, omitLargeValues: true });
  const rows = entries
    .filter(({ key }) => !WORKER_KEY.test(key))
    .map(({ key, value, createRevision, modRevision, version, expiry, leaseId = expiry ? "own" : 0 }) =>
      [key, Buffer.from(value).toString("base64"), createRevision, modRevision, version, leaseId].join(" "),
    );
  const recorded = JSON.parse(readFileSync(keysFile ?? releasedFile(release, "keys.json"), "utf8")) as string[];
  expect(rows).toEqual(recorded.map((row) => (OWN_LEASE_KEY.test(row) ? row.replace(/ [1-9]\d*$/, " own") : row)));
  expect((await aspen.get("large")) === LARGE).toBe(true);
  expect(((await aspen.ttl("expiring")) ?? 0) / DAY_MS).toBeCloseTo(1);
  const tag = await aspen.blobs.tags.get("kept");
  expect(await text(await aspen.blobs.get(tag?.hash ?? ""))).toBe("a tagged blob");
  const notes = aspen.documents.open("notes");
  expect(new TextDecoder().decode((await notes.get("title"))?.value)).toBe("Trees");
  await notes.put("title", "Forests");
}

async function expectPrimitives(aspen: AspenClient, { lockToken }: Sample): Promise<void> {
  expect(await aspen.counter("visits").add()).toBe(43);
  expect(await aspen.sequence("orders").next()).toBe(11);
  expect(await aspen.rateLimit("logins", { limit: 3, perMs: DAY_MS }).take("ada")).toMatchObject({ ok: false });
  expect((await aspen.inspectLock("invoices")).holders).toMatchObject([{ label: "writer", token: lockToken }]);
  expect(await aspen.tryLock("invoices")).toBeUndefined();
  const pool = aspen.semaphore("pool", { limit: 3 });
  expect(await pool.tryAcquire({ permits: 2 })).toBeUndefined();
  expect(await pool.tryAcquire()).toBeDefined();
  expect(await aspen.election("chief").leader()).toMatchObject({ value: "ada" });
  await using instances = await aspen.service("api").instances();
  expect(instances.get("one")).toEqual({ port: 80 });
}

async function workOn(aspen: Pick<AspenClient, "queue">, queue: string, jobCount: number): Promise<unknown[]> {
  const jobs: unknown[] = [];
  const done = Promise.withResolvers<void>();
  const worker = aspen.queue(queue).work((job) => {
    if (jobs.push(job) === jobCount) done.resolve();
  });
  await done.promise;
  await worker.close();
  return jobs;
}

async function expectQueues(aspen: AspenClient, { nightlyAtMs }: Sample): Promise<void> {
  const mail = aspen.queue("mail");
  expect(await mail.counts()).toEqual({ waiting: 3, delayed: 1, active: 0, dead: 1 });
  expect(await mail.add({}, { id: "later" })).toMatchObject({ isAdded: false });
  expect(await workOn(aspen, "mail", 3)).toEqual([{ to: "urgent" }, { to: "first" }, { to: "second" }]);
  expect(await mail.dead.list()).toMatchObject([{ id: "dead", attempts: 1, error: "no such mailbox" }]);
  await mail.dead.retry("dead");
  expect(await workOn(aspen, "mail", 1)).toEqual([{ to: "dead" }]);
  expect(await mail.counts()).toEqual({ waiting: 0, delayed: 1, active: 0, dead: 0 });

  expect(await aspen.queue("reports").schedules()).toMatchObject([{ ...NIGHTLY, nextAtMs: nightlyAtMs }]);
  const atNight = atTime(aspen, nightlyAtMs);
  expect(await workOn(atNight, "reports", 1)).toEqual([{ kind: "sales" }]);
  expect(await workOn(atNight, "ticks", 1)).toEqual([{ kind: "tick" }]);
}

async function expectKeptJobs(aspen: AspenClient): Promise<void> {
  const sums = aspen.queue("sums");
  expect(await sums.get("six")).toMatchObject({ state: "completed", job: [1, 2, 3], progress: "adding", result: 6 });
  expect((await sums.result("large")) === LARGE).toBe(true);
  expect((await sums.list("completed")).jobs.map(({ id }) => id)).toEqual(["large", "six"]);
  expect((await sums.list("cancelled")).jobs).toMatchObject([{ id: "withdrawn", job: [4] }]);
  const error = { name: "RangeError", message: "below zero" };
  expect((await sums.list("dead")).jobs).toMatchObject([{ id: "negative", attempts: 1, progress: "adding", error }]);
  // The workers of release 0.4.0 did not store their `keep`, so the producer must have one for `once`.
  const keeping = aspen.queue("sums", { keep: { completed: { ageMs: DAY_MS } } });
  expect(await keeping.add([], { id: "six", once: true })).toMatchObject({ isAdded: false });
}

/** Each job has finished two steps. One is snoozed, one is dead, and one was running when its process was killed. */
async function expectStoredSteps(aspen: AspenClient): Promise<void> {
  const orders = aspen.queue<string>("orders");
  expect(await orders.counts()).toEqual({ waiting: 0, delayed: 1, active: 1, dead: 1 });
  await orders.wake("snoozed");
  await orders.dead.retry("dead");
  const results: Record<string, unknown> = {};
  const worker = orders.work(async (order, { step }) => {
    const run = (name: string) => step(name, () => "ran now");
    results[order] = [await run("charge"), await run("pack"), await run("ship")];
  });
  await orders.untilEmpty();
  await worker.close();
  const stepsOf = (order: string) => [order, [`receipt for ${order}`, { parcels: 2 }, "ran now"]];
  expect(results).toEqual(Object.fromEntries(["books", "plants", "tools"].map(stepsOf)));
}

async function expectPausedQueue(aspen: AspenClient): Promise<void> {
  const held = aspen.queue("held");
  const jobs: unknown[] = [];
  const worker = held.work((job) => void jobs.push(job));
  await expect.poll(() => held.workers(), { timeout: CALL_MS_MAX }).toHaveLength(1);
  expect([await held.isPaused(), await held.count("waiting"), jobs]).toEqual([true, 2, []]);
  await held.resume();
  await held.untilEmpty();
  await worker.close();
  expect(jobs).toEqual(["first", "second"]);
}

/** The worker that stored the limit of two completed jobs is gone, and neither this client nor its worker has one. */
async function expectStoredKeep(aspen: AspenClient): Promise<void> {
  const recent = aspen.queue<string>("recent");
  expect(await recent.result("first")).toBe("FIRST");
  const worker = recent.work((job) => job.toUpperCase());
  for (const id of ["second", "third"]) await recent.add(id, { id });
  const results = async () => (await recent.list("completed")).jobs.map(({ result }) => result);
  await expect.poll(results, { timeout: CALL_MS_MAX }).toEqual(["THIRD", "SECOND"]);
  await worker.close();
}

/** The job has slept once, and is in its second sleep. A job from `replace: "next"` waits for its id. */
async function expectSleepingJob(aspen: AspenClient, asleepAtMs: number): Promise<void> {
  const trials = aspen.queue<string>("trials");
  expect(await trials.counts()).toMatchObject({ delayed: 1 });
  expect(await atTime(aspen, asleepAtMs).queue("trials").get("trial")).toMatchObject({
    state: "delayed",
    job: "ada",
    waitsFor: { kind: "snooze", untilMs: asleepAtMs + DAY_MS },
    steps: [{ name: "welcome" }, { name: "first day" }, { name: "remind" }],
  });
  await trials.wake("trial", { sleep: "last day" });
  const runs: string[][] = [];
  const worker = trials.work(async (name, { step, sleep }) => {
    const run = (stepName: string) => step(stepName, () => "ran now");
    const welcome = await run("welcome");
    if (name !== "ada") return void runs.push([name, welcome]);
    await sleep("first day", DAY_MS);
    const reminder = await run("remind");
    await sleep("last day", DAY_MS);
    runs.push([name, welcome, reminder, await run("bill")]);
  });
  await expect
    .poll(() => runs, { timeout: CALL_MS_MAX })
    .toEqual([
      ["ada", "welcomed ada", "reminded ada", "ran now"],
      ["grace", "ran now"],
    ]);
  await worker.close();
}

async function expectTextInCluster(aspen: AspenClient): Promise<void> {
  const copy = createMemoryDocument({ ticket: await aspen.documents.open("notes").createTicket() });
  const sync = await syncDocument(copy);
  await sync.whenSynced();
  await sync.close();
  await expectCompactedText(copy);
}

/** Opens the directory, checks all that the release has stored, and runs its jobs. */
export async function expectAllData(directory: string, sample: Sample, more: Partial<OpenOptions> = {}): Promise<void> {
  const options = sample.release === "0.3.0" ? {} : WITHOUT_DOWNTIME;
  const tracing = sample.restsAtMs !== undefined;
  await using aspen = await open({ directory, callDeadlineMs: CALL_MS_MAX, tracing, ...options, ...more });
  await expectContent(aspen, sample);
  if (sample.restsAtMs !== undefined) {
    // The short waits of these jobs end within a minute, so they come first.
    const atKill = atTime(aspen, sample.restsAtMs);
    await Promise.all([expectRests(atKill), expectSagas(atKill), expectTraces(aspen)]);
  }
  await expectPrimitives(aspen, sample);
  await expectQueues(aspen, sample);
  if (sample.release === "0.3.0") return;
  await expectKeptJobs(aspen);
  await expectStoredSteps(aspen);
  await expectPausedQueue(aspen);
  await expectTextInCluster(aspen);
  if (sample.asleepAtMs === undefined) return;
  await expectStoredKeep(aspen);
  await expectSleepingJob(aspen, sample.asleepAtMs);
  if (sample.journalsAtMs === undefined) return;
  await expectJournals(atTime(aspen, sample.journalsAtMs), sample.journalsAtMs, sample.release);
}
