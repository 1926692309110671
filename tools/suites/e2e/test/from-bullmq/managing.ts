/** The rows that read and change jobs from outside, and the row for flows. */
import { setTimeout } from "node:timers/promises";
import { fail, HOUR_MS, type Scenario } from "./scenario.ts";
import type { Handler, Options, Side } from "./side.ts";

const addWithId = (side: Side, jobId: string, options: Options | Promise<Options> = {}) =>
  side.add(jobId, side.use("jobId", { jobId }), options);
const inAnHour = (side: Side) => side.use("delay", { delay: HOUR_MS });
const failIfBad = ({ name }: { name: string }) => (name.startsWith("bad") ? fail() : name);

/** Gives each state one job. No id is the name of a state, because BullMQ would mistake it for its own key. */
async function fillStates(side: Side): Promise<() => void> {
  await side.open();
  for (const id of ["good", "bad"]) await addWithId(side, id);
  const worker = await side.work(failIfBad);
  await side.untilIdle();
  await worker.close();
  await addWithId(side, "runs");
  const { release } = await side.workHeld();
  await side.untilRuns(3);
  await addWithId(side, "waits");
  await addWithId(side, "later", inAnHour(side));
  return release;
}

function statesOf(side: Side): Promise<unknown[]> {
  const ids = ["waits", "later", "runs", "good", "bad"];
  return Promise.all(ids.map(async (id) => (await side.view(id))?.state));
}

async function idsIn(side: Side, state: string, limit = 10): Promise<string[]> {
  return (await side.use<{ id: string }[]>("getJobs", { state, limit })).map(({ id }) => id);
}

/** Runs a parent with these children, and returns its id. `run` is the work of a child, or of the parent after them. */
async function runFlow(side: Side, names: string[], run: (job: { name: string }) => unknown): Promise<string> {
  await side.open();
  const children = names.map((name) => ({ name, queueName: "mail" }));
  if (side.system === "bullmq") {
    const flow = await side.use<{ job: { id: string } }>("flow", { name: "parent", queueName: "mail", children });
    await side.work(run);
    return flow.job.id;
  }
  const parent: Handler = async (job, use) => {
    await use("flow", { children, run });
    return run(job);
  };
  await side.work(parent);
  return side.add("parent");
}

export const MANAGING: Scenario[] = [
  {
    row: "getJob",
    title: "a job is found in each state",
    async run(side) {
      await fillStates(side);
      return [...(await statesOf(side)), await side.view("unknown")];
    },
    both: ["waiting", "delayed", "active", "completed", "failed", undefined],
  },
  {
    row: "getJobs",
    title: "each state lists its jobs, and waiting jobs come in their order",
    async run(side) {
      await fillStates(side);
      for (const id of ["second", "third"]) await addWithId(side, id);
      return Promise.all(["waiting", "delayed", "active", "completed", "failed"].map((state) => idsIn(side, state, 2)));
    },
    both: [["waits", "second"], ["later"], ["runs"], ["good"], ["bad"]],
  },
  {
    row: "getJobs",
    difference: "Completed or failed jobs are listed.",
    async run(side) {
      await side.open();
      await side.work(failIfBad);
      for (const id of ["b", "c", "a", "bad-b", "bad-c", "bad-a"]) {
        await addWithId(side, id);
        await side.untilIdle();
        // BullMQ sorts the jobs that have ended in the same millisecond by their ids.
        await setTimeout(5);
      }
      return [...(await idsIn(side, "completed")), ...(await idsIn(side, "failed"))];
    },
    bullmq: ["b", "c", "a", "bad-b", "bad-c", "bad-a"],
    aspen: ["a", "c", "b", "bad-a", "bad-b", "bad-c"],
  },
  {
    row: "getWaitingCount",
    title: "delayed, running and finished jobs do not count",
    async run(side) {
      await fillStates(side);
      return side.use("getWaitingCount");
    },
    both: 1,
  },
  {
    row: "getWaitingCount",
    difference: "Waiting jobs have a priority.",
    async run(side) {
      await side.open();
      await addWithId(side, "a", side.use("priority", { priority: 1 }));
      return [await side.use("getWaitingCount"), await idsIn(side, "waiting"), (await side.view("a"))?.state];
    },
    bullmq: [0, [], "prioritized"],
    aspen: [1, ["a"], "waiting"],
  },
  {
    row: "waitUntilFinished",
    title: "it returns the result, or rejects after the last attempt, also if the job has ended before",
    async run(side) {
      await side.open();
      for (const id of ["good", "bad"]) await addWithId(side, id, side.use("attempts", { attempts: 2 }));
      const wait = (id: string) =>
        side
          .useOnJob("waitUntilFinished", id)
          .catch((error: Error) => [error.message.endsWith("no"), side.runs.length]);
      const early = Promise.all(["good", "bad"].map(wait));
      await side.work(failIfBad);
      return [...(await early), await wait("good"), await wait("bad")];
    },
    both: ["good", [true, 3], "good", [true, 3]],
  },
  {
    row: "waitUntilFinished",
    difference: "The result of a job is awaited, and completed jobs are not kept.",
    async run(side) {
      await side.open(await side.use("removeAllOnComplete"));
      const result = side.useOnJob("waitUntilFinished", await side.add("a")).catch((error) => error.code);
      // The wait must have begun before the job is gone.
      await setTimeout(2_000);
      await side.work(() => "sent");
      return result;
    },
    bullmq: "sent",
    aspen: "not_found",
  },
  {
    row: "promote",
    title: "a delayed job runs now, behind the jobs that wait",
    async run(side) {
      await side.open();
      const id = await side.add("delayed", inAnHour(side));
      await side.add("waiting");
      await side.useOnJob("promote", id);
      await side.work();
      return side.untilIdle();
    },
    both: ["waiting", "delayed"],
  },
  {
    row: "remove",
    title: "a waiting, delayed or failed job is deleted and its id is free, and a running job stays",
    async run(side) {
      const release = await fillStates(side);
      for (const id of ["waits", "later", "bad"]) await side.useOnJob("remove", id);
      // BullMQ throws where Aspen returns false.
      const isRemoved = await side.useOnJob("remove", "runs").catch(() => false);
      const states = await statesOf(side);
      for (const id of ["later", "bad"]) await addWithId(side, id);
      release();
      return { isRemoved, states, laterRuns: (await side.untilIdle()).slice(3) };
    },
    both: {
      isRemoved: false,
      states: [undefined, undefined, "active", "completed", undefined],
      laterRuns: ["later", "bad"],
    },
  },
  {
    row: "remove",
    difference: "A completed job is removed.",
    async run(side) {
      await side.open();
      await side.work();
      await side.untilState(await addWithId(side, "a"), "completed");
      await side.useOnJob("remove", "a");
      await side.add("with once", side.use("jobId", { jobId: "a" }));
      await side.untilIdle();
      if (side.system === "aspen") await side.add("without once", { id: "a" });
      return side.untilIdle();
    },
    bullmq: ["a", "with once"],
    aspen: ["a", "without once"],
  },
  {
    row: "retry",
    title: "a failed job runs again",
    async run(side) {
      await side.open();
      await side.work(() => side.runs.length === 1 && fail());
      await side.untilState(await addWithId(side, "a"), "failed");
      await side.useOnJob("retry", "a");
      await side.untilState("a", "completed");
      return side.runs;
    },
    both: ["a", "a"],
  },
  {
    row: "retry",
    difference: "A failed job is retried by hand.",
    async run(side) {
      await side.open();
      await side.work(fail);
      await side.untilState(await addWithId(side, "a", side.use("attempts", { attempts: 3 })), "failed");
      await side.useOnJob("retry", "a");
      return (await side.untilIdle()).length;
    },
    bullmq: 4,
    aspen: 6,
  },
  {
    row: "drain",
    title: "waiting and delayed jobs are deleted, and all others stay",
    async run(side) {
      await fillStates(side);
      await side.use("drain");
      return statesOf(side);
    },
    both: [undefined, undefined, "active", "completed", "failed"],
  },
  {
    row: "flow",
    title: "each child runs once, and the parent's work follows",
    async run(side) {
      const ends: string[] = [];
      const id = await runFlow(side, ["a", "b"], async ({ name }) => {
        if (name !== "parent") await setTimeout(200);
        ends.push(name);
      });
      await side.untilState(id, "completed");
      return ends;
    },
    both: ["a", "b", "parent"],
  },
  {
    row: "flow",
    difference: "A flow has several children.",
    async run(side) {
      const events: string[] = [];
      const id = await runFlow(side, ["good", "bad"], async (job) => {
        events.push(`${job.name} starts`);
        await setTimeout(200);
        events.push(`${job.name} ends`);
        failIfBad(job);
      });
      await side.untilIdle();
      return { events, parent: (await side.view(id))?.state };
    },
    bullmq: { events: ["good starts", "good ends", "bad starts", "bad ends"], parent: "waiting-children" },
    aspen: { events: ["good starts", "bad starts", "good ends", "bad ends"], parent: "failed" },
  },
];
