/** Sleeping jobs during a deploy from release 0.5.0 or later. In 0.5.0, `sleep` throws and stores no deadline. */
import { mkdtemp, rm } from "node:fs/promises";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as current from "@aspenjs/embedded";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { freePorts } from "../../workspace/free-ports.ts";
import { hasRelease, installRelease, type EarlierRelease } from "../src/earlier-release.ts";

type Queue = ReturnType<typeof queueOf>;
type JobContext = Parameters<Parameters<Queue["work"]>[0]>[1];

const DAY_MS = 86_400_000;
const SHORT_MS = 1_000;
const OPTIONS = { attempts: 1, keep: { completed: { count: 10_000 } } };
const DEPLOYS = [
  ["old", "new"],
  ["new", "old"],
] as const;

function queueOf(client: Pick<Awaited<ReturnType<typeof current.connect>>, "queue">, name: string) {
  return client.queue<number>(name, OPTIONS);
}

/** Returns a handler as it was written for 0.5.0, which lets the error of its sleep through. */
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
  const worker = queue.work(handler, { onStart: started.resolve });
  await started.promise;
  await worker.close();
}

export async function describeSleepUpgrade(release: EarlierRelease, resultCount = 300): Promise<void> {
  describe.skipIf(!(await hasRelease(release)))(`sleeps beside release ${release.version}`, () => {
    testSleeps(release, resultCount);
  });
}

function testSleeps(earlierRelease: EarlierRelease, resultCount: number): void {
  const resources = new AsyncDisposableStack();
  let queuesOf: (name: string) => Record<"old" | "new", Queue>;

  beforeAll(async () => {
    const earlier = createRequire(import.meta.url)((await installRelease(earlierRelease)).embedded) as typeof current;
    const directory = await mkdtemp(join(tmpdir(), "aspen-sleep-upgrade-"));
    resources.defer(() => rm(directory, { recursive: true }));
    const node = resources.use(await earlier.open({ directory, listen: `127.0.0.1:${(await freePorts(1))[0]}` }));
    const aspen = resources.use(await current.connect(await node.issueTicket({ access: "write" })));
    queuesOf = (name) => ({ old: queueOf(node, name), new: queueOf(aspen, name) });
  }, 900_000);
  afterAll(() => resources.disposeAsync());

  test.for(DEPLOYS)("a sleep that the %s release has begun ends at its time under the %s one", async ([from, to]) => {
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
  });

  test.for(
    [...DEPLOYS, ["new", "new"] as const].flatMap((pair) =>
      (["old", "new", "naming"] as const).map((by) => [...pair, by] as const),
    ),
  )(
    "a sleep of the %s release is listed, and ends under the %s one at a wake of the %s client",
    async ([from, to, by]) => {
      const queues = queuesOf(`woken ${from} ${to} ${by}`);
      const effects: string[] = [];
      const handle = (job: number, context: JobContext) =>
        orderHandler(effects)(job, context).then(() => context.sleep("next", DAY_MS));
      const addedMs = Date.now();
      await queues[from].add(DAY_MS, { id: "a" });
      await runOnce(queues[from], handle);
      expect([await queues.new.wake("a", { sleep: "next" }), await queues.new.wake("a", { sleep: false })]).toEqual([
        false,
        true,
      ]);
      const job = await queues.new.get("a");
      expect(job).toMatchObject({ state: "delayed", sleeps: [{ name: "cool-off" }] });
      expect(job?.sleeps?.[0]?.untilMs).toBeGreaterThanOrEqual(addedMs + DAY_MS);
      expect(job?.sleeps?.[0]?.untilMs).toBeLessThanOrEqual(Date.now() + DAY_MS);

      const wakeByName = () => queues.new.wake("a", { sleep: "cool-off" });
      expect(await (by === "naming" ? wakeByName() : queues[by].wake("a"))).toBe(true);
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
