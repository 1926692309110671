import { expect, test } from "vitest";
import { scheduleOf } from "../src/schedules/stored-schedule.ts";
import { storedValue } from "../src/stored-job.ts";
import { QUIET, setUp, sleep } from "./queue-world.ts";

const KEY = "coordination/queue/q/schedules/s";

async function scheduled(options = {}) {
  const subject = setUp();
  const { world, queue } = subject;
  const define = (job = 1) => world.settle(queue.schedule("s", { everyMs: 10_000, ...options }, job));
  const reader = world.client().co.queue("q");
  const read = async () => (await reader.schedules())[0];
  await define();
  const firstMs = (await read()).nextAtMs;
  /** Lets time pass until this long after the first occurrence. */
  const reach = (ms) => world.advance(firstMs + ms - world.clock.wallMs());
  const rewrite = async (change) => {
    const { header, payload } = scheduleOf((await world.store.get({ key: KEY })).entry.value);
    await world.store.write({
      kind: "set",
      key: KEY,
      value: storedValue({ header: { ...header, ...change }, payload }),
    });
  };
  return { ...subject, define, read, firstMs, reach, rewrite };
}

test.each([{}, { group: "g" }, { overlap: false }])("a schedule with %o names its last run", async (options) => {
  const { world, queue, define, read, reach } = await scheduled(options);
  const runs = [];
  queue.work((_, { id, scheduledAtMs }) => runs.push({ atMs: scheduledAtMs, jobId: id }));
  expect(await read()).not.toHaveProperty("lastRun");
  await reach(25_000);
  expect(runs).toHaveLength(3);
  expect((await read()).lastRun).toEqual(runs[2]);
  expect(await read()).not.toHaveProperty("heldUp");
  const { entry } = await world.store.get({ key: KEY });
  await define();
  expect((await world.store.get({ key: KEY })).entry).toEqual(entry);
  await define(2);
  expect((await read()).lastRun).toEqual(runs[2]);
});

test("an occurrence that overlap: false skips is not listed as a run, and the job that blocks it is named", async () => {
  const { world, queue, read, reach, firstMs } = await scheduled({ overlap: false, backoff: { delayMs: 3_600_000 } });
  queue.work(() => sleep(world, 12_000).then(() => Promise.reject(new Error("no"))), QUIET);
  await reach(11_000);
  const { id: jobId } = await world.settle(queue.get("schedule:s"));
  expect((await read()).heldUp).toEqual({ kind: "overlap", jobId, state: "active" });
  await reach(25_000);
  expect((await read()).heldUp).toMatchObject({ kind: "overlap", state: "delayed", waitsFor: { kind: "backoff" } });
  await world.settle(queue.remove("schedule:s"));
  expect((await read()).lastRun).toEqual({ atMs: firstMs, jobId });
  expect(await read()).not.toHaveProperty("heldUp");
});

test("a schedule is held up without a worker, without a scheduler, by a wrong clock and by a pause", async () => {
  const { world, client, read, reach, rewrite, firstMs } = await scheduled();
  await reach(100_000);
  expect((await read()).heldUp).toEqual({ kind: "noWorker" });
  await world.settle(client.co.close());
  await reach(200_000);
  expect((await read()).heldUp).toEqual({ kind: "overdue" });
  await rewrite({ last: firstMs + 900_000, next: firstMs + 910_000 });
  expect((await read()).heldUp).toEqual({ kind: "wrongClock" });
  await world.settle(world.client().co.queue("q").pause());
  expect((await read()).heldUp).toEqual({ kind: "paused" });
});

test("a stored run without a record of its own is not given the id of an earlier job", async () => {
  const { read, reach, rewrite, firstMs } = await scheduled();
  await reach(1_000);
  await rewrite({ last: firstMs + 10_000, next: firstMs + 20_000 });
  expect((await read()).lastRun).toEqual({ atMs: firstMs + 10_000 });
});
