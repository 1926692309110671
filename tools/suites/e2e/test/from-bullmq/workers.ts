/** The rows about workers and their handlers. */
import { setTimeout } from "node:timers/promises";
import type { Row } from "./rows.ts";
import { fail, HOUR_MS, type Scenario } from "./scenario.ts";
import { type Options, type Side, until } from "./side.ts";

/** With a limit of 3, the last start of a period is due 8 s before its end, which leaves time for a busy machine. */
const PERIOD_MS = 24_000;

async function addJobs(side: Side, count: number): Promise<void> {
  await side.open();
  for (let index = 0; index < count; index += 1) await side.add(String(index));
}

/** Runs a job that completes and one that fails twice, and returns what the row's listener gets. */
async function eventsOf(side: Side, row: Row, count: number): Promise<unknown[]> {
  await side.open();
  await side.add("good", side.use("jobId", { jobId: "good" }));
  await side.add("bad", side.use("jobId", { jobId: "bad" }), side.use("attempts", { attempts: 2 }));
  const events: unknown[] = [];
  const log = (id: string, value: unknown) => void events.push([id, value instanceof Error ? value.message : value]);
  const handler = ({ name }: { name: string }) => (name === "bad" ? fail() : { sent: 1 });
  if (side.system === "aspen") await side.work(handler, await side.use(row, { log }));
  else await side.use(row, { log, worker: await side.work(handler) });
  await side.untilIdle();
  await until(() => events.length >= count);
  return events;
}

/** BullMQ looks for the jobs of dead workers only every 30 s by default, which would hide when their locks end. */
function promptly(side: Side): Options {
  return side.system === "bullmq" ? { stalledInterval: 500 } : {};
}

/** Lets a worker die with a job, and returns the time after which another worker starts that job. */
async function takeOverMs(side: Side, options: Options): Promise<number> {
  await addJobs(side, 1);
  const crashedAtMs = await side.workUntilCrash({ ...options, ...promptly(side) });
  await side.work(undefined, promptly(side));
  await side.untilIdle();
  return Number(side.starts[0]?.atMs) - Number(crashedAtMs);
}

/** Returns how many of eight jobs start in the limiter's first period. */
async function startsInPeriod(side: Side, limiter: Options): Promise<number> {
  await addJobs(side, 8);
  // The period cannot begin before this time, however long the first start takes.
  const endMs = Date.now() + PERIOD_MS - 100;
  await side.work(undefined, limiter);
  await until(() => Date.now() > endMs);
  return side.starts.filter(({ atMs }) => atMs < endMs).length;
}

export const WORKERS: Scenario[] = [
  {
    row: "worker",
    title: "as many jobs run at once as the concurrency allows",
    async run(side) {
      await addJobs(side, 5);
      const { release } = await side.workHeld({ concurrency: 3 });
      await side.untilRuns(3);
      await setTimeout(1_000);
      const atOnce = side.runs;
      release();
      return { atOnce, count: (await side.untilIdle()).length };
    },
    both: { atOnce: ["0", "1", "2"], count: 5 },
  },
  {
    row: "worker",
    title: "a silent worker keeps its job for more than 15 s, and the job then runs again although it has one attempt",
    run: async (side) => ({ hasWaited: (await takeOverMs(side, {})) > 15_000, runs: side.runs }),
    both: { hasWaited: true, runs: ["0"] },
  },
  {
    row: "lockDuration",
    title: "a silent worker keeps its job for that time",
    run: async (side) => (await takeOverMs(side, await side.use("lockDuration", { lockDuration: 45_000 }))) > 32_000,
    both: true,
  },
  {
    row: "lockDuration",
    difference: "A job with one attempt always kills its process.",
    async run(side) {
      await addJobs(side, 1);
      const options = { ...(await side.use("lockDuration", { lockDuration: 4_000 })), ...promptly(side) };
      let crashCount = 0;
      while (crashCount < 6 && (await side.workUntilCrash(options)) !== undefined) crashCount += 1;
      return crashCount;
    },
    bullmq: 2,
    aspen: 3,
  },
  {
    row: "limiter",
    title: "up to max jobs start without a wait, counted over all workers",
    async run(side) {
      await addJobs(side, 30);
      const limiter = await side.use("limiter", { max: 20, duration: 24 * HOUR_MS });
      for (const concurrency of [1, 5]) await side.work(undefined, { ...limiter, concurrency });
      await side.untilRuns(20);
      await setTimeout(1_500);
      return side.runs.length;
    },
    both: 20,
  },
  {
    row: "limiter",
    title: "a retry counts as a start",
    async run(side) {
      await side.open();
      await side.add("bad", side.use("attempts", { attempts: 5 }));
      await side.work(fail, await side.use("limiter", { max: 3, duration: 24 * HOUR_MS }));
      await side.untilRuns(3);
      await setTimeout(1_500);
      return side.runs.length;
    },
    both: 3,
  },
  {
    row: "limiter",
    title: "the jobs beyond the limit start later, in their order and at that rate",
    async run(side) {
      await addJobs(side, 8);
      const startMs = Date.now();
      await side.work(undefined, await side.use("limiter", { max: 2, duration: 1_000 }));
      return { runs: (await side.untilIdle()).join(""), hasWaited: Date.now() - startMs >= 2_900 };
    },
    both: { runs: "01234567", hasWaited: true },
  },
  {
    row: "limiter",
    difference: "More than `max` jobs wait for a limiter.",
    run: async (side) => startsInPeriod(side, await side.use("limiter", { max: 3, duration: PERIOD_MS })),
    bullmq: 3,
    aspen: 5,
  },
  {
    row: "limiter",
    title: "with burst: 1, no more than max jobs start in one duration",
    async run(side) {
      const options = await side.use<{ rateLimit?: { burst: number } }>("limiter", { max: 3, duration: PERIOD_MS });
      if (options.rateLimit !== undefined) options.rateLimit.burst = 1;
      return startsInPeriod(side, options);
    },
    both: 3,
  },
  {
    row: "onCompleted",
    title: "the listener gets the id and the result",
    run: (side) => eventsOf(side, "onCompleted", 1),
    both: [["good", { sent: 1 }]],
  },
  {
    row: "onFailed",
    title: "the listener gets each failed attempt",
    run: (side) => eventsOf(side, "onFailed", 2),
    both: [
      ["bad", "no"],
      ["bad", "no"],
    ],
  },
  {
    row: "id",
    title: "a handler gets the id that add has returned",
    async run(side) {
      await side.open();
      const added = [await side.add("a"), await side.add("b", side.use("jobId", { jobId: "own" }))];
      const seen: unknown[] = [];
      await side.work(async (_job, use) => void seen.push(await use("id")));
      await side.untilIdle();
      return [seen[0] === added[0], seen[1], added[1]];
    },
    both: [true, "own", "own"],
  },
  {
    row: "attemptsMade",
    title: "the count starts at 0",
    async run(side) {
      await side.open();
      await side.add("a", side.use("attempts", { attempts: 3 }));
      const seen: unknown[] = [];
      await side.work(async (_job, use) => {
        seen.push(await use("attemptsMade"));
        fail();
      });
      await side.untilIdle();
      return seen;
    },
    both: [0, 1, 2],
  },
  {
    row: "updateProgress",
    title: "others see the progress while the job runs, and after it",
    async run(side) {
      await side.open();
      const id = await side.add("a");
      const seen: unknown[] = [];
      await side.work(async (_job, use) => {
        for (const value of [50, { page: 2 }]) {
          await use("updateProgress", { value });
          seen.push((await side.view(id))?.progress);
        }
      });
      await side.untilIdle();
      return [...seen, (await side.view(id))?.progress];
    },
    both: [50, { page: 2 }, { page: 2 }],
  },
  {
    row: "unrecoverable",
    title: "the job fails without a retry",
    async run(side) {
      await side.open();
      const id = await side.add("a", side.use("attempts", { attempts: 3 }));
      await side.work((_job, use) => use("unrecoverable", { message: "gone" }));
      const runs = await side.untilIdle();
      const { state, error } = (await side.view(id)) ?? {};
      return { runs, state, error };
    },
    both: { runs: ["a"], state: "failed", error: "gone" },
  },
  {
    row: "moveToDelayed",
    title: "the job runs again at that time, without using an attempt",
    async run(side) {
      await side.open();
      const id = await side.add("a");
      const seen: unknown[] = [];
      await side.work(async (_job, use) => {
        if (seen.push(await use("attemptsMade")) === 1) await use("moveToDelayed", { timestamp: Date.now() + 1_500 });
      });
      await side.untilState(id, "completed");
      return { seen, hasWaited: Number(side.starts[1]?.atMs) - Number(side.starts[0]?.atMs) >= 1_400 };
    },
    both: { seen: [0, 0], hasWaited: true },
  },
];
