/** What workers cost before many jobs or schedules. The tests count keys and calls, and not time. */
import { AspenError } from "@aspenjs/runtime";
import { transaction } from "@aspenjs/store-kit/internal/primitives";
import { describe, expect, test } from "vitest";
import { storeSuccessor } from "../src/jobs/job-steps.ts";
import { QueueKeys } from "../src/queue-keys.ts";
import { sharedOccurrences } from "../src/schedules/occurrences.ts";
import { Timetable } from "../src/schedules/timetable.ts";
import { storedValue } from "../src/stored-job.ts";
import { QUIET, setUp } from "./queue-world.ts";

const KEYS = new QueueKeys("coordination/queue/q/");
const LATER = { delayMs: 86_400_000 };
const numbers = (length) => Array.from({ length }, (_, number) => number);
const stored = (header) => ({ header: { at: 1, ...header }, payload: new TextEncoder().encode("1") });

/** Starts each worker in a client of its own, and counts the keys that their scans return, and those that they visit. */
function startWorkers(world, count, queueOptions = {}) {
  const seen = { returned: 0, visited: 0, done: [], errors: [] };
  const workers = numbers(count).map(() => {
    const client = world.client();
    client.intercept = async ({ method }, apply) => {
      const result = await apply();
      if (method !== "scan") return result;
      seen.returned += result.entries.length;
      seen.visited += result.count;
      return result;
    };
    const onError = ({ code }) => seen.errors.push(code);
    return client.co
      .queue("q", queueOptions)
      .work((_, { id }) => void seen.done.push(id), { onError, concurrency: 50 });
  });
  return Object.assign(seen, { close: () => world.settle(Promise.all(workers.map((worker) => worker.close()))) });
}

/** Delayed jobs, of which the first `idCount` have ids, and a group whose second job is due but blocked. */
async function backlog(count, idCount) {
  const { world, queue } = setUp();
  await world.settle(queue.addMany(numbers(count), (job) => ({ ...LATER, ...(job < idCount && { id: String(job) }) })));
  await world.settle(queue.add(0, { id: "first", group: "g", priority: 1, ...LATER }));
  await world.settle(queue.add(0, { id: "second", group: "g" }));
  const loseFirst = async () => world.store.write({ kind: "delete", key: (await world.keys(KEYS.waiting))[0] });
  return { world, queue, loseFirst };
}

describe("a large queue with a blocked group", () => {
  test("costs starting workers the same reads at twice the size, and then one page at a time for all", async () => {
    const visited = [];
    for (const count of [12_000, 24_000]) {
      const { world } = await backlog(count, count / 3);
      const workers = startWorkers(world, 3);
      await world.advance(5_000);
      visited.push(workers.visited);
      workers.visited = 0;
      await world.advance(30_000);
      // A page has 1,000 ids, and the job of each is looked up.
      expect(Math.round(workers.visited / 1_000)).toBe(2);
    }
    expect(visited[1]).toBe(visited[0]);
    expect(visited[0]).toBeLessThan(36_000);
  });

  test("with few ids is repaired when a worker starts", async () => {
    const { world, loseFirst } = await backlog(10_100, 0);
    await loseFirst();
    const workers = startWorkers(world, 2);
    await world.advance(5_000);
    expect(workers).toMatchObject({ done: ["second"], errors: ["corrupt"] });
  });

  test("with many ids is repaired by workers that each live for only one page", async () => {
    const { world, queue, loseFirst } = await backlog(10_100, 2_500);
    await loseFirst();
    for (const done of [[], [], ["second"]]) {
      const workers = startWorkers(world, 1);
      await world.advance(5_000);
      await workers.close();
      expect(workers.done).toEqual(done);
      await world.advance(30_000);
    }
    expect(await queue.dead.list()).toMatchObject([{ id: "first" }]);
    await world.expectClean(/jobs|job-ids|dead/);
  });

  test("is searched after the store was full, and again after a pass although no job ends", async () => {
    const { world, loseFirst } = await backlog(10_100, 1_500);
    const workers = startWorkers(world, 1);
    await world.advance(100);
    const full = new AspenError("resource_exhausted", "full", { retryable: false, details: { limit: 1 } });
    world.clients.at(-1).intercept = ({ method }, apply) => (method === "write" ? Promise.reject(full) : apply());
    await world.advance(5_000);
    world.clients.at(-1).intercept = undefined;
    await world.advance(100_000);
    await loseFirst();
    await world.advance(700_000);
    expect(workers).toMatchObject({ done: ["second"], errors: ["resource_exhausted", "corrupt"] });
  });
});

test("successors that were left behind are all queued, but not all at a worker's start", async () => {
  const { world } = setUp();
  for (const id of numbers(1_200).map(String)) {
    await world.store.write(transaction(storeSuccessor(KEYS, id, stored({ id }))));
  }
  const workers = startWorkers(world, 1);
  await world.advance(5_000);
  expect(workers.done).toHaveLength(1_000);
  await world.advance(30_000);
  expect(workers.done).toHaveLength(1_200);
});

test("dead jobs are not read while within their count limit, and beyond it the oldest are deleted, whatever their ids", async () => {
  const { world, queue } = setUp();
  const idOf = (number) => String((number * 7_919) % 21_000);
  const value = storedValue(stored({}));
  for (const thousand of numbers(21)) {
    const prefixes = numbers(1_000).map((number) => KEYS.deadPrefix(idOf(thousand * 1_000 + number)));
    await world.store.write(transaction(prefixes.map((prefix) => ({ kind: "append", prefix, value }))));
  }
  const workers = startWorkers(world, 1, { keep: { dead: { count: 21_000 } } });
  await world.advance(5_000);
  expect(workers.returned).toBeLessThan(10);
  startWorkers(world, 2, { keep: { dead: { count: 20_700 } } });
  await world.advance(5_000);
  expect(await queue.count("dead")).toBe(20_700);
  for (const number of numbers(300)) expect(await world.keys(KEYS.deadPrefix(idOf(number)))).toEqual([]);
});

describe("schedules that are due at once", () => {
  test("are each read once, share their writes, and each name their own job (QC1)", async () => {
    const { world, client, queue } = setUp();
    await world.settle(Promise.all(numbers(640).map((id) => queue.schedule(String(id), { cron: "* * * * *" }, id))));
    await world.advance();
    client.calls.length = 0;
    await world.advance(60_000);
    const calls = Object.entries(Object.groupBy(client.calls, ({ method }) => method));
    expect(Object.fromEntries(calls.map(([method, all]) => [method, all.length]))).toEqual({ get: 640, write: 7 });
    for (const { id, lastRun } of await queue.schedules()) {
      expect((await queue.get(lastRun.jobId)).job).toBe(Number(id));
    }
  });

  test.each([
    [{ group: "g", missed: "all" }, 750],
    [{ group: "g", overlap: false }, 3],
  ])("catch up with %o within the limits of a transaction", async (options, count) => {
    const { world, client, queue } = setUp();
    await world.settle(queue.pause());
    for (const id of "abc") await queue.schedule(id, { everyMs: 1_000, ...options }, id);
    await world.settle(client.co.close());
    await world.advance(250_000);
    const other = world.client().co.queue("q");
    other.work(() => undefined, QUIET);
    await world.advance();
    expect(await other.count("waiting")).toBe(count);
  });

  test("add their jobs although the store rejects one of them", async () => {
    const { world, client, queue } = setUp();
    const [done, errors] = [[], []];
    queue.work((job) => done.push(job), { onError: ({ code }) => errors.push(code) });
    await world.advance();
    for (const id of "abc") await queue.schedule(id, { cron: "* * * * *" }, id);
    client.intercept = (call, apply) =>
      JSON.stringify(call).includes("schedules/b") ? Promise.reject(new AspenError("invalid_request", "no")) : apply();
    await world.advance(60_000);
    expect({ done, errors }).toEqual({ done: ["a", "c"], errors: ["invalid_request"] });
  });

  test("are not all scanned again each time that one schedule advances", () => {
    let looks = 0;
    const counted = (times) => new Proxy(times, { get: (_, name) => ((looks += 1), times[name]) });
    const table = new Timetable();
    for (const id of numbers(500)) table.set(String(id), counted({ next: 10, last: 0 }));
    const due = [...table.takeDue(10)];
    for (const key of due) {
      table.set(key, counted({ next: 20, last: 10 }));
      expect([...table.takeDue(11), ...table.newlyAhead(11)]).toEqual([]);
    }
    expect([due.length, table.nextMs, looks]).toEqual([500, 20, 5 * 500]);
  });

  test("share the computation of their times only within a time zone", () => {
    const timesOf = sharedOccurrences();
    const [first, second, other] = ["UTC", "UTC", "Asia/Tokyo"].map((timeZone) =>
      timesOf({ cron: "@daily", timeZone }),
    );
    expect(second).toBe(first);
    expect([first(0), first(86_400_000), other(0)].map((ms) => ms / 3_600_000)).toEqual([24, 48, 15]);
  });
});
