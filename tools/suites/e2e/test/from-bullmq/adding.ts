/** The rows that add jobs: their ids, order and duplicates. */
import { setTimeout } from "node:timers/promises";
import { fail, HOUR_MS, outcomeOf, type Scenario } from "./scenario.ts";
import { type Side, until } from "./side.ts";

const withId = (side: Side, jobId: string) => side.use("jobId", { jobId });

export const ADDING: Scenario[] = [
  {
    row: "add",
    title: "jobs run once, in their order, with their name and data",
    async run(side) {
      await side.open();
      for (const name of ["b", "a", "b"]) await side.add(name);
      const jobs: unknown[] = [];
      await side.work(({ name, data }) => void jobs.push({ name, data }));
      await side.untilIdle();
      return jobs;
    },
    both: ["b", "a", "b"].map((name) => ({ name, data: { to: name } })),
  },
  {
    row: "addBulk",
    title: "each job has its own options, and the first of two with one id runs",
    async run(side) {
      await side.open();
      const jobs = ["last", "first", "duplicate", "second"].map((name) => ({ name, data: {} }));
      const options = [side.use("priority", { priority: 1 }), withId(side, "x"), withId(side, "x"), withId(side, "y")];
      await side.use("addBulk", { jobs, options: await Promise.all(options) });
      await side.work();
      return side.untilIdle();
    },
    both: ["first", "second", "last"],
  },
  {
    row: "jobId",
    title: "an id runs once, whether its job waits, runs, has completed or has failed",
    async run(side) {
      await side.open();
      await side.add("good", withId(side, "good"));
      await side.add("bad", withId(side, "bad"));
      await Promise.all(Array.from({ length: 20 }, () => side.add("while it waits", withId(side, "good"))));
      const worker = await side.work(async ({ name }) => {
        await side.add("while it runs", withId(side, name));
        if (name === "bad") fail();
      });
      await side.untilIdle();
      await worker.close();
      await side.add("after it has completed", withId(side, "good"));
      await side.add("after it has failed", withId(side, "bad"));
      await side.add("other", withId(side, "other"));
      await side.work();
      return side.untilIdle();
    },
    both: ["good", "bad", "other"],
  },
  {
    row: "removedJobId",
    title: "an id is taken while its job waits, and is free as soon as that has completed or failed",
    async run(side) {
      await side.open();
      const add = (name: string) => side.add(name, side.use("removedJobId", { jobId: "x" }));
      for (const name of ["completes", "while it waits"]) await add(name);
      await side.work(({ name }) => name === "fails" && fail());
      for (const name of ["fails", "last"]) {
        await side.untilIdle();
        await add(name);
      }
      return side.untilIdle();
    },
    both: ["completes", "fails", "last"],
  },
  {
    row: "delay",
    title: "a job does not start before its delay has passed",
    async run(side) {
      await side.open();
      await side.add("later", side.use("delay", { delay: HOUR_MS }));
      await side.add("at once", side.use("delay", { delay: 0 }));
      const addedAtMs = Date.now();
      await side.add("soon", side.use("delay", { delay: 1_500 }));
      await side.work();
      await side.untilRuns(2);
      return { runs: side.runs, hasWaited: Number(side.starts[1]?.atMs) - addedAtMs >= 1_400 };
    },
    both: { runs: ["at once", "soon"], hasWaited: true },
  },
  {
    row: "delay",
    difference: "A delay ends while all workers are busy.",
    async run(side) {
      await side.open();
      await side.add("slow");
      const { release } = await side.workHeld();
      await side.untilRuns(1);
      await side.add("delayed", side.use("delay", { delay: 200 }));
      await setTimeout(1_000);
      await side.add("added after that delay");
      release();
      return side.untilIdle();
    },
    bullmq: ["slow", "added after that delay", "delayed"],
    aspen: ["slow", "delayed", "added after that delay"],
  },
  {
    row: "priority",
    title: "jobs without a priority start first, and then those with the lowest number",
    async run(side) {
      await side.open();
      for (const [index, priority] of [5, 1_000, undefined, 1, 0, 5].entries()) {
        await side.add(`${index}: ${priority}`, priority === undefined ? {} : side.use("priority", { priority }));
      }
      await side.work();
      return side.untilIdle();
    },
    both: ["2: undefined", "4: 0", "3: 1", "0: 5", "5: 5", "1: 1000"],
  },
  {
    row: "priority",
    difference: "A priority is above 1,000.",
    async run(side) {
      await side.open();
      return outcomeOf(side.add("a", side.use("priority", { priority: 1_001 })));
    },
    bullmq: "accepted",
    aspen: "refused",
  },
  {
    row: "deduplication",
    title: "an id is taken while its job waits or runs, and is free when that has completed or failed",
    async run(side) {
      await side.open();
      const add = (name: string) => side.add(name, side.use("deduplication", { id: "x" }));
      await add("completes");
      await add("while it waits");
      await side.work(async ({ name }) => {
        if (name === "completes") await add("while it runs");
        if (name === "fails") fail();
      });
      for (const name of ["fails", "last"]) {
        await side.untilIdle();
        await add(name);
      }
      return side.untilIdle();
    },
    both: ["completes", "fails", "last"],
  },
  {
    row: "keepLastIfActive",
    title: "the last job that was added during a run follows it",
    async run(side) {
      await side.open();
      const add = (name: string) => side.add(name, side.use("keepLastIfActive", { id: "x" }));
      await add("first");
      const { release } = await side.workHeld({ concurrency: 2 });
      await side.untilRuns(1);
      for (const name of ["second", "third"]) await add(name);
      await side.add("other");
      await side.untilRuns(2);
      release();
      return side.untilIdle();
    },
    both: ["first", "other", "third"],
  },
  {
    row: "debounce",
    title: "each job replaces the delayed one, and a job that is added during a run is not lost",
    async run(side) {
      await side.open();
      const add = (name: string, ttl: number) => side.add(name, side.use("debounce", { id: "x", ttl }));
      const { release } = await side.workHeld();
      for (const name of ["first", "second"]) await add(name, HOUR_MS);
      await add("third", 500);
      await side.untilRuns(1);
      // BullMQ's key for the id expires a moment after the job's delay.
      await setTimeout(500);
      const addedAtMs = Date.now();
      await add("during the run", 1_500);
      release();
      return { runs: await side.untilIdle(), hasWaited: Number(side.starts[1]?.atMs) - addedAtMs >= 1_400 };
    },
    both: { runs: ["third", "during the run"], hasWaited: true },
  },
  {
    row: "debounce",
    difference: "A debounced job, or one with `keepLastIfActive`, is due but has not started when the next is added.",
    async run(side) {
      await side.open();
      for (const age of ["old", "new"]) {
        await side.add(`${age} debounced`, side.use("debounce", { id: "x", ttl: 200 }));
        await side.add(`${age} kept`, side.use("keepLastIfActive", { id: "y" }));
        await setTimeout(1_000);
      }
      await side.work();
      return (await side.untilIdle()).sort();
    },
    bullmq: ["new debounced", "old debounced", "old kept"],
    aspen: ["new debounced", "new kept"],
  },
  {
    row: "throttle",
    title: "an id is taken for its time, whether or not its job has run",
    async run(side) {
      await side.open();
      const add = (name: string, id: string, ttl: number) =>
        side.use("throttle", { name, data: {}, id, key: `throttled/${id}`, ttl });
      await Promise.all(Array.from({ length: 5 }, () => add("long", "x", HOUR_MS)));
      await add("short", "y", 200);
      await setTimeout(1_500);
      await add("short again", "y", 200);
      await side.work();
      await until(() => side.runs.includes("short again"));
      await add("long again", "x", HOUR_MS);
      return side.untilIdle();
    },
    both: ["long", "short", "short again"],
  },
];
