/** The rows about failed attempts, and about keeping finished jobs. */
import { setTimeout } from "node:timers/promises";
import { fail, HOUR_MS, outcomeOf, type Scenario } from "./scenario.ts";
import type { Row } from "./rows.ts";
import type { Side } from "./side.ts";

/** Returns the waits of a job that always fails, in hours. Each wait is read and then cut short. */
async function hoursOfBackoff(side: Side, row: Row, count: number): Promise<number[]> {
  await side.open();
  const id = await side.add("a", side.use("attempts", { attempts: count + 1 }), side.use(row, { delay: HOUR_MS }));
  await side.work(fail);
  const hours = [];
  for (let index = 0; index < count; index += 1) {
    await side.untilRuns(index + 1);
    await side.untilState(id, "delayed");
    const waitMs = Number((await side.view(id))?.dueAtMs) - Number(side.starts[index]?.atMs);
    hours.push(Math.round((100 * waitMs) / HOUR_MS) / 100);
    await side.useOnJob("promote", id);
  }
  await side.untilState(id, "failed");
  return hours;
}

const addWithId = (side: Side, name: string, jobId = name) => side.add(name, side.use("jobId", { jobId }));

/** Runs three jobs in a queue that keeps two, and adds their ids again. */
async function runsAfterTrimming(side: Side, handler: () => void): Promise<string[]> {
  await side.work(handler);
  for (const name of ["a", "b", "c"]) await addWithId(side, name);
  await side.untilIdle();
  await side.untilState("a", undefined);
  // An age in the wrong unit would be over after this time.
  await setTimeout(1_500);
  for (const id of ["c", "b", "a"]) await addWithId(side, `${id} again`, id);
  return side.untilIdle();
}

export const RETRIES: Scenario[] = [
  {
    row: "queue",
    title: "a job has one attempt, and finished jobs are kept",
    async run(side) {
      await side.open();
      const ids = [await side.add("good"), await side.add("bad")];
      await side.work(({ name }) => name === "bad" && fail());
      const runs = await side.untilIdle();
      return { runs, states: await Promise.all(ids.map(async (id) => (await side.view(id))?.state)) };
    },
    both: { runs: ["good", "bad"], states: ["completed", "failed"] },
  },
  {
    row: "attempts",
    title: "without a backoff, a retry is due at once, behind the jobs that wait",
    async run(side) {
      await side.open();
      // A backoff of only a second would add up to days.
      await side.add("bad", side.use("attempts", { attempts: 20 }));
      await side.add("good");
      await side.work(({ name }) => name === "bad" && fail());
      return side.untilIdle();
    },
    both: ["bad", "good", ...Array.from({ length: 19 }, () => "bad")],
  },
  {
    row: "defaultJobOptions",
    title: "the queue's attempts apply unless a job has its own",
    async run(side) {
      await side.open(await side.use("defaultJobOptions", { attempts: 4 }));
      await side.add("default");
      await side.add("own", side.use("attempts", { attempts: 2 }));
      await side.work(fail);
      return (await side.untilIdle()).sort();
    },
    both: ["default", "default", "default", "default", "own", "own"],
  },
  {
    row: "fixedBackoff",
    title: "each retry waits the same time",
    run: (side) => hoursOfBackoff(side, "fixedBackoff", 4),
    both: [1, 1, 1, 1],
  },
  {
    row: "exponentialBackoff",
    title: "the wait doubles, also beyond an hour",
    run: async (side) =>
      (await hoursOfBackoff(side, "exponentialBackoff", 8)).map((each) => Math.floor(Math.log2(each))),
    both: [0, 1, 2, 3, 4, 5, 6, 7],
  },
  {
    row: "exponentialBackoff",
    difference: "A backoff is exponential.",
    async run(side) {
      const factors = (await hoursOfBackoff(side, "exponentialBackoff", 8)).map((hours, index) => hours / 2 ** index);
      return { isExact: factors.every((each) => each === 1), isInQuarter: factors.every((each) => each <= 1.25) };
    },
    bullmq: { isExact: true, isInQuarter: true },
    aspen: { isExact: false, isInQuarter: true },
  },
  {
    row: "removeAllOnComplete",
    title: "the id of a completed job is free at once",
    async run(side) {
      await side.open(await side.use("removeAllOnComplete"));
      await side.work();
      for (const name of ["first", "second"]) {
        // The guide says to leave out `once` in such a queue.
        await (side.system === "aspen" ? side.add(name, { id: "x" }) : addWithId(side, name, "x"));
        await side.untilIdle();
      }
      return side.runs;
    },
    both: ["first", "second"],
  },
  {
    row: "removeOnComplete",
    title: "the newest completed jobs keep their ids",
    async run(side) {
      await side.open(await side.use("removeOnComplete", { age: 600, count: 2 }));
      return runsAfterTrimming(side, () => {});
    },
    both: ["a", "b", "c", "a again"],
  },
  {
    row: "removeOnFail",
    title: "the newest failed jobs keep their ids",
    async run(side) {
      await side.open(await side.use("removeOnFail", { age: 600, count: 2, completed: { count: 100 } }));
      return runsAfterTrimming(side, fail);
    },
    both: ["a", "b", "c", "a again"],
  },
  {
    row: "removeOnComplete",
    difference: "A finished job exceeds the limits for keeping it.",
    async run(side) {
      await side.open(await side.use("removeOnComplete", { age: 1, count: 100 }));
      await side.work();
      for (const name of ["first", "after its age", "other", "after another job"]) {
        await addWithId(side, name, name === "other" ? "y" : "x");
        await side.untilIdle();
        await setTimeout(2_500);
      }
      return side.runs;
    },
    bullmq: ["first", "other", "after another job"],
    aspen: ["first", "after its age", "other", "after another job"],
  },
  {
    row: "removeOnFail",
    difference: "A finished job exceeds the limits for keeping it.",
    async run(side) {
      await side.open(await side.use("removeOnFail", { age: 600, count: 0, completed: { count: 100 } }));
      await side.work(fail);
      for (let round = 0; round < 10; round += 1) {
        await addWithId(side, "a");
        await side.untilIdle();
      }
      await side.untilState("a", undefined);
      return { isAlwaysFree: side.runs.length === 10 };
    },
    bullmq: { isAlwaysFree: true },
    aspen: { isAlwaysFree: false },
  },
  {
    row: "removeAllOnComplete",
    difference: "Jobs of one queue have different `removeOnComplete` or `removeOnFail`.",
    async run(side) {
      await side.open();
      const options = await side.use<{ defaultJobOptions?: object }>("removeAllOnComplete");
      const ids = [await side.add("kept")];
      const adding = side.add("removed", { ...(options.defaultJobOptions ?? options) });
      if ((await outcomeOf(adding)) === "refused") return "refused";
      ids.push(await adding);
      await side.work();
      await side.untilIdle();
      return Promise.all(ids.map(async (id) => (await side.view(id))?.state));
    },
    bullmq: ["completed", undefined],
    aspen: "refused",
  },
];
