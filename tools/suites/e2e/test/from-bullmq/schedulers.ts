/** The rows about job schedulers. */
import { setTimeout } from "node:timers/promises";
import { openMemory } from "@aspenjs/embedded";
import { defaultRepeatStrategy } from "bullmq";
import { AspenSide } from "./aspen-side.ts";
import { fail, HOUR_MS, outcomeOf, type Scenario } from "./scenario.ts";
import type { Row } from "./rows.ts";
import { type Options, type Side, until } from "./side.ts";

const YEAR_MS = 365 * 24 * HOUR_MS;
/** The time that a scenario has to define its scheduler before the first occurrence. */
const LEAD_SECONDS = 5;

function define(side: Side, row: Row, variables: Options): Promise<unknown> {
  return side.use(row, { id: "report", name: "report", data: {}, tz: "UTC", ...variables });
}

/**
 * Makes a pattern whose occurrences are these seconds after a start in the near future, and then not for an hour. So
 * the number of occurrences does not depend on how fast the machine is.
 */
async function soon(...offsets: number[]) {
  await until(() => new Date().getUTCSeconds() + LEAD_SECONDS + Math.max(...offsets) < 59);
  const start = new Date((Math.floor(Date.now() / 1_000) + LEAD_SECONDS) * 1_000);
  const seconds = offsets.map((offset) => start.getUTCSeconds() + offset);
  const timesMs = offsets.map((offset) => start.getTime() + offset * 1_000);
  return { pattern: `${seconds.join()} ${start.getUTCMinutes()} * * * *`, timesMs };
}

/** Waits until the occurrences have passed, and Aspen has dealt with them. BullMQ does that only when a job starts. */
async function untilPassed(side: Side, timesMs: number[]): Promise<void> {
  const lastMs = Math.max(...timesMs);
  await until(
    async () => Date.now() > lastMs + 500 && (side.system === "bullmq" || Number(await side.nextMs()) > lastMs),
  );
}

/** Defines a scheduler, and lets these occurrences pass without a worker. */
async function miss(side: Side, ...offsets: number[]): Promise<string> {
  await side.open();
  const { pattern, timesMs } = await soon(...offsets);
  await define(side, "pattern", { pattern });
  await untilPassed(side, timesMs);
  return pattern;
}

/** Returns the runs up to a job that is added last. BullMQ's queue never empties, because it holds the next occurrence. */
async function runsSoFar(side: Side): Promise<string[]> {
  // The priority puts it behind an overdue job, which BullMQ would otherwise queue after it.
  await side.untilState(await side.add("last", side.use("priority", { priority: 1 })), "completed");
  return side.runs.filter((name) => name !== "last");
}

/** Returns the first occurrence after a date. Aspen's store has a clock that stands at that date. */
async function occurrenceAfter(side: Side, date: string, pattern: string, tz: string): Promise<string> {
  await define(side, "pattern", { pattern, tz });
  if (side.system === "bullmq") {
    return new Date(Number(defaultRepeatStrategy(Date.parse(date), { pattern, tz }))).toJSON();
  }
  await using aspen = await openMemory({ wallStartMs: Date.parse(date) });
  const queue = aspen.queue("mail");
  await define(side, "pattern", { pattern, tz, queue });
  return new Date(Number((await queue.schedules())[0]?.nextAtMs)).toJSON();
}

const PATTERNS = {
  "0 3 * * *": "2030-01-01T18:00",
  "15 30 9 * * *": "2030-01-02T00:30",
  "0 9 * feb mon-fri": "2030-02-01T00:00",
  "0 9 * * 7": "2030-01-06T00:00",
  "0 9 13 * 5": "2030-01-04T00:00",
  "0 9 L * *": "2030-01-31T00:00",
  "0 9 * * 1#2": "2030-01-14T00:00",
  "0 9 ? * 5L": "2030-01-25T00:00",
  "5/20 * * * *": "2030-01-01T12:05",
  "@weekly": "2030-01-05T15:00",
};

export const SCHEDULERS: Scenario[] = [
  {
    row: "pattern",
    title: "each occurrence runs once, however many instances define the scheduler",
    async run(side) {
      await side.open();
      await side.work();
      const { pattern, timesMs } = await soon(0, 5);
      await Promise.all(Array.from({ length: 4 }, () => define(side, "pattern", { pattern })));
      await untilPassed(side, timesMs);
      await runsSoFar(side);
      const starts = side.starts.filter(({ name }) => name === "report");
      return starts.map(({ occurrenceMs }) => Number(occurrenceMs) - Number(timesMs[0]));
    },
    both: [0, 5_000],
  },
  {
    row: "pattern",
    title: "one job runs for eight occurrences without a worker",
    async run(side) {
      await miss(side, 0, 1, 2, 3, 4, 5, 6, 7);
      await side.work();
      return runsSoFar(side);
    },
    both: ["report"],
  },
  {
    row: "pattern",
    title: "a failed job has the queue's attempts, and does not stop the scheduler",
    async run(side) {
      await side.open(await side.use("defaultJobOptions", { attempts: 2 }));
      await side.work(({ name }) => name === "report" && fail());
      const { pattern, timesMs } = await soon(0, 5);
      await define(side, "pattern", { pattern });
      await untilPassed(side, timesMs);
      return (await runsSoFar(side)).length;
    },
    both: 4,
  },
  {
    row: "pattern",
    title: "patterns mean the same times",
    async run(side) {
      await side.open();
      const times: Record<string, string> = {};
      for (const pattern of Object.keys(PATTERNS)) {
        times[pattern] = (await occurrenceAfter(side, "2030-01-01T12:00Z", pattern, "Asia/Tokyo")).slice(0, 16);
      }
      return times;
    },
    both: PATTERNS,
  },
  {
    row: "localPattern",
    title: "a pattern without a time zone follows that of the process",
    async run(side) {
      await side.open();
      await define(side, "localPattern", { pattern: "0 3 * * *" });
      return new Date(Number(await side.nextMs())).getUTCHours();
    },
    // The test sets the time zone of Tokyo.
    both: 18,
  },
  {
    row: "pattern",
    difference: "A scheduler's job still runs, or waits for a retry, at the next occurrence.",
    async run(side) {
      await side.open();
      const { release } = await side.workHeld();
      const { pattern, timesMs } = await soon(0, 5);
      await define(side, "pattern", { pattern });
      await untilPassed(side, timesMs);
      release();
      return (await runsSoFar(side)).length;
    },
    bullmq: 2,
    aspen: 1,
  },
  {
    row: "pattern",
    difference: "A scheduler's job still runs, or waits for a retry, at the next occurrence.",
    async run(side) {
      const retries = { attempts: 2, ...(await side.use("fixedBackoff", { delay: HOUR_MS })) };
      await side.open(side.system === "bullmq" ? { defaultJobOptions: retries } : retries);
      await side.work(({ name }) => name === "report" && fail());
      const { pattern, timesMs } = await soon(0, 5);
      await define(side, "pattern", { pattern });
      await untilPassed(side, timesMs);
      return (await runsSoFar(side)).length;
    },
    bullmq: 2,
    aspen: 1,
  },
  {
    row: "pattern",
    difference: "A scheduler's job still runs, or waits for a retry, at the next occurrence.",
    async run(side) {
      await side.open();
      const { pattern, timesMs } = await soon(0, 1, 2);
      await define(side, "pattern", { pattern });
      // This is the guide's alternative, without `overlap: false`.
      if (side instanceof AspenSide) {
        await side.queue.schedule("report", { cron: pattern }, { name: "report", data: {} });
      }
      await untilPassed(side, timesMs);
      await side.work();
      return (await runsSoFar(side)).length;
    },
    bullmq: 1,
    aspen: 3,
  },
  {
    row: "pattern",
    difference: "A scheduler with a `pattern` is defined again while its job is overdue.",
    async run(side) {
      await define(side, "pattern", { pattern: await miss(side, 0), name: "new report" });
      await side.work();
      return runsSoFar(side);
    },
    bullmq: [],
    aspen: ["report"],
  },
  {
    row: "pattern",
    difference: "Daylight saving time begins or ends.",
    async run(side) {
      await side.open();
      const next = async (date: string, pattern: string) =>
        (await occurrenceAfter(side, date, pattern, "Europe/Berlin")).slice(11, 16);
      // The times are in UTC. Berlin's clocks change at 01:00 on these days.
      return [
        await next("2030-03-31T00:10Z", "30 2 * * *"),
        await next("2030-03-31T00:10Z", "0 */2 * * *"),
        await next("2030-10-27T00:10Z", "0 */2 * * *"),
      ];
    },
    bullmq: ["01:30", "01:00", "03:00"],
    aspen: ["01:00", "02:00", "01:00"],
  },
  {
    row: "pattern",
    difference: "A pattern has `H`, `@weekdays`, `@minutely` or four fields.",
    async run(side) {
      await side.open();
      const patterns = ["H 3 * * *", "@weekdays", "@minutely", "0 3 * *"];
      return Promise.all(
        patterns.map((pattern, index) => outcomeOf(define(side, "pattern", { pattern, id: `s${index}` }))),
      );
    },
    bullmq: ["accepted", "accepted", "accepted", "accepted"],
    aspen: ["refused", "refused", "refused", "refused"],
  },
  {
    row: "every",
    title: "one job waits after eight intervals without a worker, and the next ones keep the interval",
    async run(side) {
      await side.open();
      await define(side, "every", { every: 500 });
      await untilPassed(side, [Date.now() + 4_000]);
      const backlog = await side.pendingCount();
      await side.work();
      await side.untilRuns(4);
      const timesMs = side.starts.map(({ occurrenceMs }) => Number(occurrenceMs));
      const offsetsMs = new Set(timesMs.map((timeMs) => timeMs % 500));
      return { backlog, offsetCount: offsetsMs.size, hasRepeats: new Set(timesMs).size < timesMs.length };
    },
    both: { backlog: 1, offsetCount: 1, hasRepeats: false },
  },
  {
    row: "every",
    difference: "A scheduler with `every` is new.",
    async run(side) {
      await side.open();
      await define(side, "every", { every: 5 * YEAR_MS });
      await side.work();
      return { runs: await runsSoFar(side), isAtMultiple: Number(await side.nextMs()) % (5 * YEAR_MS) === 0 };
    },
    bullmq: { runs: ["report"], isAtMultiple: false },
    aspen: { runs: [], isAtMultiple: true },
  },
  {
    row: "every",
    title: "with the guide's further add, a new scheduler runs at once, and a restart does not run it again",
    async run(side) {
      await side.open();
      await side.work();
      for (let start = 0; start < 3; start += 1) {
        await define(side, "every", { every: 5 * YEAR_MS });
        if (side.system === "aspen") await side.add("report", { id: "schedule:report", once: true });
        await runsSoFar(side);
      }
      return runsSoFar(side);
    },
    both: ["report"],
  },
  {
    row: "removeScheduler",
    title: "nothing runs after the removal, not even an overdue job",
    async run(side) {
      await side.open();
      const { pattern, timesMs } = await soon(0, 3);
      await define(side, "pattern", { pattern });
      await untilPassed(side, timesMs.slice(0, 1));
      await side.use("removeScheduler", { id: "report" });
      await side.work();
      await setTimeout(4_000);
      return { runs: await side.untilIdle(), nextMs: await side.nextMs() };
    },
    both: { runs: [], nextMs: undefined },
  },
  {
    row: "removeScheduler",
    title: "a scheduler that is removed and defined again runs",
    async run(side) {
      await side.open();
      await side.work();
      for (const name of ["old", "new"]) {
        await define(side, "every", { every: 500, name });
        await until(() => side.runs.includes(name));
        await side.use("removeScheduler", { id: "report" });
      }
      return [...new Set(await side.untilIdle())];
    },
    both: ["old", "new"],
  },
  {
    row: "removeScheduler",
    difference: "A scheduler is removed while its job is `waiting`.",
    async run(side) {
      await side.open();
      await define(side, "every", { every: 500 });
      await until(async () => (await side.use<number>("getWaitingCount")) === 1);
      await side.use("removeScheduler", { id: "report" });
      await side.work();
      return side.untilIdle();
    },
    bullmq: ["report"],
    aspen: [],
  },
  {
    row: "drain",
    difference: "The queue is drained while a scheduler's job waits.",
    async run(side) {
      await miss(side, 0);
      await side.use("drain");
      await side.work();
      return runsSoFar(side);
    },
    bullmq: ["report"],
    aspen: [],
  },
];
