/** Sleeping jobs during a deploy from the last release. */
import { mkdtemp, rm } from "node:fs/promises";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import * as current from "@aspenjs/embedded";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { freePorts } from "../../../support/helpers/free-ports.ts";
import { hasRelease, installRelease, type EarlierRelease } from "../src/earlier-release.ts";
import { InstanceProcess } from "../src/instance-process.ts";
import type { SleepingWorker } from "./programs/sleeping-worker.ts";

type Queue = ReturnType<typeof queueOf>;
type JobContext = Parameters<Parameters<Queue["work"]>[0]>[1];

interface Cluster {
  readonly queuesOf: (name: string) => Record<"old" | "new", Queue>;
  readonly ticket: () => string;
}

const DAY_MS = 86_400_000;
const SHORT_MS = 1_000;
/** A worker keeps a handler in memory during a sleep of this length, and no test waits for its end. */
const KEPT_MS = 55_000;
const POLLING = { timeout: 30_000 };
const RETRIES = { attempts: 2, backoff: { delayMs: SHORT_MS, delayMsMax: SHORT_MS } };
const OPTIONS = { attempts: 1, keep: { completed: { count: 10_000 } } };
const DEPLOYS = [
  ["old", "new"],
  ["new", "old"],
] as const;
const ALL_PAIRS = [...DEPLOYS, ["new", "new"] as const];

function queueOf(client: Pick<Awaited<ReturnType<typeof current.connect>>, "queue">, name: string) {
  return client.queue<number>(name, OPTIONS);
}

/** Returns a handler that lets the error of its sleep through. */
function orderHandler(effects: string[]) {
  return async (delayMs: number, { id, step, sleep }: JobContext): Promise<number> => {
    await step("charge", () => effects.push(`charge ${id}`));
    try {
      await sleep("cool-off", delayMs);
    } catch (error) {
      if (!current.AspenError.isCode(error, "conflict")) effects.push(`refund ${id}`);
      throw error;
    }
    await step("ship", () => effects.push(`ship ${id}`));
    return Date.now();
  };
}

/** Lets a worker take one job, and closes it as soon as that has started. */
async function runOnce(queue: Queue, handler: (job: number, context: JobContext) => unknown): Promise<void> {
  const started = Promise.withResolvers<unknown>();
  const worker = queue.work(handler, { onStart: started.resolve, onError: () => undefined });
  await started.promise;
  await worker.close();
}

function untilDelayed(queue: Queue, delayed: number): Promise<void> {
  return vi.waitFor(
    async () => expect(await queue.counts()).toEqual({ waiting: 0, delayed, active: 0, dead: 0 }),
    POLLING,
  );
}

export async function describeSleepUpgrade(release: EarlierRelease, resultCount = 300): Promise<void> {
  describe.skipIf(!(await hasRelease(release)))(`sleeps beside release ${release.version}`, () => {
    const cluster = useCluster(release);
    testSleeps(cluster, resultCount);
    testHandlersWithPlainSteps(cluster);
    testHandlersWithStoredWaits(cluster);
    testKeptSleepers(cluster);
    testSagas(cluster);
  });
}

/** Runs a node of the earlier release during the tests, with a client of each release. */
function useCluster(earlierRelease: EarlierRelease): Cluster {
  const resources = new AsyncDisposableStack();
  let queuesOf: Cluster["queuesOf"];
  let ticket: string;

  beforeAll(async () => {
    const earlier = createRequire(import.meta.url)((await installRelease(earlierRelease)).embedded) as typeof current;
    const directory = await mkdtemp(join(tmpdir(), "aspen-sleep-upgrade-"));
    resources.defer(() => rm(directory, { recursive: true }));
    const node = resources.use(await earlier.open({ directory, listen: `127.0.0.1:${(await freePorts(1))[0]}` }));
    ticket = await node.issueTicket({ access: "write" });
    const aspen = resources.use(await current.connect(ticket));
    queuesOf = (name) => ({ old: queueOf(node, name), new: queueOf(aspen, name) });
  }, 900_000);
  afterAll(() => resources.disposeAsync());
  return { queuesOf: (name) => queuesOf(name), ticket: () => ticket };
}

function testSleeps({ queuesOf }: Cluster, resultCount: number): void {
  test.concurrent.for(DEPLOYS)(
    "a sleep that the %s release has begun ends at its time under the %s one",
    async ([from, to]) => {
      const queues = queuesOf(`timed ${from}`);
      const effects: string[] = [];
      const addedMs = Date.now();
      await queues[from].add(SHORT_MS, { id: "a" });
      await runOnce(queues[from], orderHandler(effects));
      expect(effects).toEqual(["charge a"]);
      // If the second worker began the sleep again, it would last a day.
      await using _worker = queues[to].work((_, context) => orderHandler(effects)(DAY_MS, context));
      expect(await queues[to].result("a")).toBeGreaterThanOrEqual(addedMs + SHORT_MS);
      expect(effects).toEqual(["charge a", "ship a"]);
    },
  );

  test.for(ALL_PAIRS.flatMap((pair) => (["old", "new"] as const).map((by) => [...pair, by] as const)))(
    "a sleep of the %s release is listed, and ends under the %s one at a wake of the %s client",
    async ([from, to, by]) => {
      const queues = queuesOf(`woken ${from} ${to} ${by}`);
      const effects: string[] = [];
      const handle = (job: number, context: JobContext) =>
        orderHandler(effects)(job, context).then(() => context.sleep("next", DAY_MS));
      const addedMs = Date.now();
      await queues[from].add(DAY_MS, { id: "a" });
      await runOnce(queues[from], handle);
      expect([await queues.new.wake("a", { sleep: "next" }), await queues.new.wake("a")]).toEqual([false, true]);
      const job = await queues.new.get("a");
      expect(job).toMatchObject({ state: "delayed", sleeps: [{ name: "cool-off" }] });
      expect(job?.sleeps?.[0]?.untilMs).toBeGreaterThanOrEqual(addedMs + DAY_MS);
      expect(job?.sleeps?.[0]?.untilMs).toBeLessThanOrEqual(Date.now() + DAY_MS);

      const wakeByName = () => queues.new.wake("a", { sleep: "cool-off" });
      expect(await (by === "new" ? wakeByName() : queues.old.wake("a"))).toBe(true);
      await runOnce(queues[to], handle);
      expect([effects, await wakeByName()]).toEqual([["charge a", "ship a"], false]);
      expect(await queues.new.get("a")).toMatchObject({ state: "delayed", sleeps: [{ name: "next" }] });
    },
  );

  test("workers of both releases share jobs that sleep, and that snooze inside a step", async () => {
    const queues = queuesOf("shared");
    const effects: string[] = [];
    const snoozed = new Set<string>();
    const starts = { old: Promise.withResolvers<void>(), new: Promise.withResolvers<void>() };
    const work = (release: "old" | "new") =>
      queues[release].work(
        async (job, context) => {
          const { id, step, sleep, snooze } = context;
          starts[release].resolve();
          await Promise.all([starts.old.promise, starts.new.promise]);
          await sleep("first", job);
          await step("approval", () => snoozed.has(id) || (snoozed.add(id), snooze(job)));
          await orderHandler(effects)(job, context);
        },
        { concurrency: 3 },
      );
    const ids = (await queues.old.addMany(Array.from({ length: 30 }, (_, job) => job))).map(({ id }) => id);
    await using _old = work("old");
    await using _new = work("new");
    await queues.new.untilEmpty();
    expect(effects.toSorted()).toEqual(ids.flatMap((id) => [`charge ${id}`, `ship ${id}`]).toSorted());
  });

  test("a handler still awaits the results of many jobs", async () => {
    const [parents, children] = [queuesOf("parents").new, queuesOf("children").new];
    await using _children = children.work((job) => job, { concurrency: 500 });
    await using _parents = parents.work(async (length, { step }) => {
      const added = await step("add", () => children.addMany(Array.from({ length }, () => 1)));
      const results = await Promise.all(added.map(({ id }) => children.result(id)));
      return step("count", () => results.filter((result) => result === 1).length);
    });
    expect(await parents.result((await parents.add(resultCount)).id)).toBe(resultCount);
  });
}

function testHandlersWithPlainSteps({ queuesOf }: Cluster): void {
  test.concurrent.for(DEPLOYS)(
    "a job in a backoff of the %s release repeats only its failed step under the %s one",
    async ([from, to]) => {
      const queues = queuesOf(`backoff ${from}`);
      const effects: string[] = [];
      const handle = async (_: number, { step }: JobContext) => {
        await step("charge", () => effects.push("charge"));
        return step("ship", () => (effects.push("ship") === 2 ? Promise.reject(new Error("busy")) : "shipped"));
      };
      await queues[from].add(0, { id: "a", ...RETRIES });
      await runOnce(queues[from], handle);
      await using _worker = queues[to].work(handle, { onError: (error) => effects.push(String(error)) });
      expect([await queues[to].result("a"), effects]).toEqual(["shipped", ["charge", "ship", "ship"]]);
    },
  );

  test.for(ALL_PAIRS)(
    "the approval of the earlier guides goes from the %s release to the %s one",
    async ([from, to]) => {
      const queues = queuesOf(`approval ${from} ${to}`);
      const effects: string[] = [];
      let isApproved = false;
      const handle = async (order: number, { step, snooze }: JobContext) => {
        const receipt = await step("charge", () => (effects.push("charge"), `receipt for ${order}`));
        if (!(await setImmediate(isApproved))) snooze(DAY_MS);
        await step("ship", () => void effects.push(`shipping with ${receipt}`));
      };
      await queues[from].add(7, { id: "a" });
      await runOnce(queues[from], handle);
      expect(effects).toEqual(["charge"]);
      isApproved = true;
      await using _worker = queues[to].work(handle, { onError: (error) => effects.push(String(error)) });
      await queues[to].wake("a");
      await queues[to].result("a");
      expect(effects).toEqual(["charge", "shipping with receipt for 7"]);
    },
  );
}

/** Handlers with parallel sleeps or steps with attempts of their own. */
function testHandlersWithStoredWaits({ queuesOf }: Cluster): void {
  test.concurrent.for(DEPLOYS)(
    "a step in a backoff of the %s release has one attempt left under the %s one",
    async ([from, to]) => {
      const queues = queuesOf(`step backoff ${from}`);
      let calls = 0;
      const handle = (_: number, { step }: JobContext) =>
        step("charge", () => Promise.reject(new Error(`call ${(calls += 1)}`)), RETRIES).catch(String);
      await queues[from].add(0, { id: "a" });
      await runOnce(queues[from], handle);
      expect(calls).toBe(1);
      await using _worker = queues[to].work(handle);
      expect(await queues[to].result("a")).toBe("Error: call 2");
    },
  );

  test.for(ALL_PAIRS)("the trial of the earlier guide goes from the %s release to the %s one", async ([from, to]) => {
    const queues = queuesOf(`trial ${from} ${to}`);
    const effects: string[] = [];
    const handle = async (_: number, { step, sleep }: JobContext) => {
      await Promise.all([
        sleep("reminder", 11 * DAY_MS).then(() => step("remind", () => void effects.push("remind"))),
        sleep("trial", 14 * DAY_MS),
      ]);
      await step("charge", () => void effects.push("charge"), { attempts: 5, backoff: { delayMs: 60_000 } });
    };
    const state = async () => [(await queues[to].get("a"))?.sleeps?.map(({ name }) => name), effects];
    await queues[from].add(0, { id: "a" });
    await runOnce(queues[from], handle);
    expect(await state()).toEqual([["reminder", "trial"], []]);
    await using _worker = queues[to].work(handle, { onError: (error) => effects.push(String(error)) });
    await queues[from].wake("a", { sleep: "reminder" });
    await expect.poll(state, POLLING).toEqual([["trial"], ["remind"]]);
    await queues[from].wake("a", { sleep: "trial" });
    await queues[to].result("a");
    expect(effects).toEqual(["remind", "charge"]);
  });
}

/** Journals in which a run has left out a step, or has acted on a failure. */
function testSagas({ queuesOf }: Cluster): void {
  test.concurrent.for(["old", "new"] as const)(
    "a job of the old release dies of a renamed step, and the %s one finishes it after dead.retry",
    async (to) => {
      const queues = queuesOf(`renamed ${to}`);
      const effects: string[] = [];
      const handlerOf =
        (name: string) =>
        async (_: number, { step, sleep }: JobContext) => {
          await step(name, () => effects.push(name));
          await sleep("cool-off", DAY_MS);
        };
      await queues.old.add(0, { id: "a" });
      await runOnce(queues.old, handlerOf("charge"));
      await queues.new.wake("a", { sleep: "cool-off" });
      await runOnce(queues.new, handlerOf("pay"));
      expect([effects, await queues.old.dead.retry("a")]).toEqual([["charge"], true]);
      await runOnce(queues[to], handlerOf("pay"));
      expect([effects, (await queues[to].get("a"))?.state]).toEqual([["charge", "pay"], "completed"]);
    },
  );

  test.concurrent("a job that the old release has retried after a step in its catch finishes its sleep", async () => {
    const queues = queuesOf("logged");
    const effects: string[] = [];
    const ship = () => effects.push("ship") > 1 || Promise.reject(new Error("busy"));
    const handle = async (_: number, { step, sleep }: JobContext) => {
      await step("ship", ship).catch((error: Error) => step("log", () => 1).then(() => Promise.reject(error)));
      await sleep("cool-off", DAY_MS);
      await step("notify", () => effects.push("notify"));
    };
    await queues.old.add(0, { id: "a", attempts: 2, backoff: { delayMs: DAY_MS, delayMsMax: DAY_MS } });
    for (const release of ["old", "old", "new"] as const) {
      await runOnce(queues[release], handle);
      await queues.old.wake("a");
    }
    expect([effects, (await queues.new.get("a"))?.state]).toEqual([["ship", "ship", "notify"], "completed"]);
  });
}

/** A new worker keeps the handlers of short sleeps in memory. */
function testKeptSleepers({ queuesOf, ticket }: Cluster): void {
  test.concurrent.for(["killed", "closed"])(
    "an old worker finishes the short sleepers of a new one that was %s",
    async (end) => {
      const queue = queuesOf(end).old;
      const effects: string[] = [];
      await using child = new InstanceProcess<SleepingWorker>(
        new URL("programs/sleeping-worker.ts", import.meta.url),
        [],
      );
      await child.call("work", ticket(), end);
      const addedMs = Date.now();
      // The kill must not end a job that has only one attempt.
      await queue.add(KEPT_MS, { id: "woken" });
      await queue.add(3 * SHORT_MS, { id: "timed" });
      await untilDelayed(queuesOf(end).new, 2);
      await (end === "killed" ? child.stop() : child.call("close"));
      await using _worker = queue.work(orderHandler(effects));
      expect(await queue.result("timed")).toBeGreaterThanOrEqual(addedMs + 3 * SHORT_MS);
      expect(await queue.wake("woken")).toBe(true);
      expect(await queue.result("woken")).toBeLessThan(addedMs + KEPT_MS);
      expect(effects).toEqual(["ship timed", "ship woken"]);
    },
  );

  test.concurrent("an old client lists, cancels and wakes the short sleepers of a new worker", async () => {
    const queues = queuesOf("kept");
    const effects: string[] = [];
    await using _worker = queues.new.work(orderHandler(effects));
    const addedMs = Date.now();
    for (const id of ["all", "named"]) await queues.old.add(KEPT_MS, { id });
    await queues.old.add(3 * SHORT_MS, { id: "cancelled" });
    await untilDelayed(queues.new, 3);
    expect(await queues.old.cancel("cancelled")).toBe(true);
    // This job ends after the time at which the cancelled one would have shipped.
    await queues.old.add(3 * SHORT_MS, { id: "timed" });
    expect(await queues.old.get("all")).toMatchObject({ state: "delayed", sleeps: [{ name: "cool-off" }] });
    expect([await queues.old.wake("all"), await queues.old.wake("named", { sleep: "cool-off" })]).toEqual([true, true]);
    const ids = ["all", "named", "timed"];
    for (const id of ids) expect(await queues.old.result(id)).toBeLessThan(addedMs + KEPT_MS);
    const expected = ["charge cancelled", ...ids.flatMap((id) => [`charge ${id}`, `ship ${id}`])];
    expect(effects.toSorted()).toEqual(expected.toSorted());
    await untilDelayed(queues.old, 0);
  });
}
