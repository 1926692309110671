/** The ids of the jobs of a schedule with `overlap: false` (QI5). */
import { expect, test } from "vitest";
import { QUIET, setUp, sleep } from "./queue-world.ts";
import { KEEP, MINUTE_MS } from "./sleep-world.ts";

/** Runs three occurrences. `ids` has the id of each run. */
async function afterThree(handler, options = {}) {
  const setting = setUp({ ...KEEP, attempts: 1 });
  const { world, queue } = setting;
  const ids = [];
  await world.settle(queue.schedule("s", { everyMs: MINUTE_MS, overlap: false }, "job"));
  const run = (_, context) => handler({ ...context, world, number: ids.push(context.id) });
  const worker = queue.work(run, { ...QUIET, ...options });
  for (let second = 0; second < 180 && ids.length < 3; second += 1) await world.advance(1_000);
  expect(new Set(ids).size).toBe(3);
  return { ...setting, ids, worker };
}

test("get, result, list, the hooks and lastRun know each job by the id that its handler got", async () => {
  const completed = [];
  const { world, queue, ids } = await afterThree(({ number }) => number, {
    onComplete: ({ id }) => completed.push(id),
  });
  for (const [position, id] of ids.entries()) {
    expect(await world.settle(queue.get(id))).toMatchObject({ id, state: "completed" });
    expect(await world.settle(queue.result(id))).toBe(position + 1);
  }
  expect((await world.settle(queue.list("completed"))).jobs.map(({ id }) => id)).toEqual(ids.toReversed());
  expect(completed).toEqual(ids);
  expect((await world.settle(queue.schedules()))[0].lastRun.jobId).toBe(ids[2]);
  expect((await world.settle(queue.get("schedule:s"))).id).toBe(ids[2]);
  expect(await world.settle(queue.get(`schedule:s:${"0".repeat(32)}`))).toBeUndefined();
});

test.for(["its own id", "schedule:s"])("%s cancels the current job, and an earlier job's id does not", async (by) => {
  const { world, queue, ids } = await afterThree(({ number, world: own }) => number < 3 || sleep(own, MINUTE_MS));
  const id = by === "its own id" ? ids[2] : by;
  expect(await world.settle(queue.cancel(ids[1]))).toBe(false);
  expect(await world.settle(queue.get(id))).toMatchObject({ id: ids[2], state: "active" });
  expect(await world.settle(queue.cancel(id))).toBe(true);
  expect(await world.settle(queue.get(id))).toMatchObject({ id: ids[2], state: "cancelled" });
});

test("a job keeps its id through a snooze, which wake ends by that id", async () => {
  const { world, queue, ids } = await afterThree(({ number, snooze }) => number === 3 && snooze(10 * MINUTE_MS));
  expect(await world.settle(queue.wake(ids[2]))).toBe(true);
  await world.settle(queue.result(ids[2]), 1_000);
  expect(ids[3]).toBe(ids[2]);
});

test("dead jobs are reported, listed, retried and removed by their own ids", async () => {
  const failed = [];
  const { world, queue, ids } = await afterThree(({ number, fail }) => number > 3 || fail(new Error("no")), {
    onError: (_, { id }) => failed.push(id),
  });
  const deadIds = async (options) => (await world.settle(queue.dead.list(options))).map(({ id }) => id);
  expect([failed, await deadIds({ limit: 1 }), await deadIds({ after: ids[2] })]).toEqual([ids, ids, []]);
  expect(await world.settle(queue.get(ids[0]))).toMatchObject({ id: ids[0], state: "dead" });
  expect(await world.settle(queue.dead.remove(ids[1]))).toBe(true);
  expect(await world.settle(queue.dead.retry(ids[1]))).toBe(false);
  expect(await world.settle(queue.dead.retry(ids[0]))).toBe(true);
  await world.settle(queue.untilEmpty());
  expect([ids[3], await deadIds()]).toEqual([ids[0], [ids[2]]]);
});

test("a job that is added to another queue with such an id is found by it", async () => {
  const { world, client, ids } = await afterThree(() => undefined);
  const [mails, id] = [client.co.queue("mails", KEEP), ids[0]];
  await world.settle(mails.add("mail", { id }));
  mails.work(() => "sent");
  expect(await world.settle(mails.result(id))).toBe("sent");
});

test("a stored job without a public id keeps the shared id, which it may have used as an idempotency key", async () => {
  const { world, drain } = setUp();
  const header = { at: 1, id: "schedule:s", identity: "a".repeat(32), scheduledAt: 1 };
  const value = new TextEncoder().encode(`${JSON.stringify(header)}\n"job"`);
  const success = [{ kind: "append", prefix: "coordination/queue/q/jobs/waiting/1000/", value }];
  await world.store.write({ kind: "transaction", compares: [], failure: [], success });
  expect(await drain((_, { id }) => id)).toEqual(["schedule:s"]);
});
