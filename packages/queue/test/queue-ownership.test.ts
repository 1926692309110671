/** Who has a job after a pause, an outage, a crash or a timeout. */
import { addsData } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { track } from "@aspenjs/test-world";
import { describe, expect, test } from "vitest";
import { QUIET, setUp, sleep } from "./queue-world.ts";

const hang = () => new Promise(() => undefined);

describe("a worker's outcome is recorded unless another worker has taken the job (QS2)", () => {
  test.each([
    ["pause", "resume"],
    ["cutOff", "reconnect"],
  ])("after a %s of many leases, with two workers in the process", async (begin, end) => {
    const { world, client, queue } = setUp({ attempts: 1 });
    await world.settle(queue.addMany([1, 2, 3]));
    const runs = [];
    const handle = (job, { signal }) => sleep(world, 90_000).then(() => runs.push([job, signal.aborted]));
    const workers = [1, 2].map(() => queue.work(handle, { concurrency: 2 }));
    await world.advance();
    client[begin]();
    await world.advance(60_000);
    client[end]();
    await world.settle(queue.untilEmpty());
    await world.settle(Promise.all(workers.map((worker) => worker.close())));
    expect(runs).toEqual([1, 2, 3].map((job) => [job, false]));
    await world.expectClean();
  });

  test("after a busy worker has returned it to the wait queue", async () => {
    const { world, client, queue } = setUp();
    await world.settle(queue.addMany([5_000, 60_000]));
    const runs = [];
    const handle = (job) => (runs.push(job), sleep(world, job));
    queue.work(handle, { ttlMs: 1_000 });
    await world.advance();
    world.client().co.queue("q").work(handle);
    client.pause();
    await world.advance(2_000);
    expect(await world.keys("coordination/queue/q/jobs/waiting")).toHaveLength(1);
    client.resume();
    await world.settle(queue.untilEmpty());
    expect(runs).toEqual([5_000, 60_000]);
  });

  describe.each(["arrives", "is lost"])("if the response to taking it back %s", (response) => {
    test.each([
      ["the same worker", [{ attempt: 1, isAborted: false }]],
      [
        "another worker",
        [
          { attempt: 1, isAborted: true },
          { attempt: 2, isAborted: false },
        ],
      ],
    ])("and the job is in the wait queue again after %s has claimed it", async (claimant, expected) => {
      const { world, client, queue } = setUp();
      const [waiting, active] = ["waiting", "active"].map((state) => `coordination/queue/q/jobs/${state}/`);
      const move = (from, to) =>
        world.store.write({
          kind: "transaction",
          compares: [],
          success: [{ kind: "move", from, to, limit: 1 }],
          failure: [],
        });
      const runs = [];
      let own;
      await world.settle(queue.add(1));
      const worker = queue.work(
        (_, { attempt, signal }) => sleep(world, 60_000).then(() => runs.push({ attempt, isAborted: signal.aborted })),
        { onStart: (job) => void (own = `${active}${job.worker}/`) },
      );
      await world.advance();
      client.pause();
      await world.advance(30_000);
      // The test makes the moves of the other workers, which rescue and claim the job, so that it controls their order.
      await move(own, waiting);
      client.intercept = async ({ command }, apply) => {
        if (!command?.success?.[0]?.success?.[0]?.from?.startsWith(waiting)) return apply();
        client.intercept = undefined;
        const holder = claimant === "another worker" ? `${active}other/` : own;
        if (holder !== own) await move(waiting, holder);
        const result = await apply();
        await move(holder, waiting);
        if (response === "is lost") throw new AspenError("timeout", "the response is lost");
        return result;
      };
      client.resume();
      await world.settle(queue.untilEmpty());
      await world.settle(worker.close());
      expect(client.intercept).toBeUndefined();
      expect(runs).toEqual(expected);
      await world.expectClean();
    });
  });

  test("and then its signal aborts, and it starts no further step", async () => {
    const { world, queue, drain } = setUp();
    await world.settle(queue.add(1));
    const [late, events] = [world.client(), []];
    const worker = late.co.queue("q").work(async (_, { step, signal }) => {
      await sleep(world, 20_000);
      await step("charge", () => events.push("late")).catch(() => events.push(signal.reason.code));
    });
    await world.advance();
    late.cutOff();
    await drain((_, { step }) => step("charge", () => events.push("charged")));
    await world.advance(20_000);
    late.reconnect();
    await world.settle(worker.close());
    expect(events).toEqual(["charged", "conflict"]);
    await world.expectClean();
  });
});

test.each([false, true])("a worker closes cleanly before it has started, cut off: %s", async (isCutOff) => {
  const { world, client, queue } = setUp();
  if (isCutOff) client.cutOff();
  const worker = queue.work(hang);
  if (isCutOff) await world.advance(100);
  await world.settle(Promise.all([worker.close(), worker.closed]));
  await world.expectClean();
});

test("handlers start in separate turns of the event loop, also handlers of different queues", async () => {
  const { world, client } = setUp();
  const events = [];
  for (const queue of ["a", "b"].map((name) => client.co.queue(name))) await world.settle(queue.addMany([1, 2]));
  const handle = () => (events.push("start"), queueMicrotask(() => events.push("turn")));
  for (const name of ["a", "b"]) client.co.queue(name).work(handle, { concurrency: 2 });
  await world.advance();
  expect(events.join(" ")).toBe("start turn ".repeat(4).trim());
});

describe("after a crash", () => {
  test.each([
    [1, 0],
    [1, 30_000],
    [3, 0],
    [3, 20],
    [3, 30_000],
  ])(
    "only the jobs that cause crashes become dead, with %i attempts and a crash after %i ms (QA1)",
    async (attempts, crashMs) => {
      const { world, client } = setUp();
      const [a, b] = ["a", "b"].map((name) => client.co.queue(name, { attempts }));
      await world.settle(Promise.all([a.addMany([1, "bad", 2, 3, 4, "bad", 5]), b.addMany([6, 7])]));
      const empty = track(Promise.all([a.untilEmpty(), b.untilEmpty()]));
      let isDown = true;
      for (let round = 0; round < 200 && empty.state === "pending"; round += 1) {
        if (isDown) {
          const process = world.client();
          const crash = () => process.clock.setTimer(crashMs, () => ((isDown = true), process.pause()));
          const handle = (job) => (job === "bad" ? (crash(), hang()) : sleep(world, 2 * crashMs + 50));
          for (const name of ["a", "b"]) {
            process.co.queue(name).work(handle, { ...QUIET, concurrency: crashMs > 20 ? 7 : 4 });
          }
        }
        isDown = false;
        await world.advance(11_000);
      }
      expect([empty.state, ...(await a.dead.list()), ...(await b.dead.list())]).toMatchObject([
        "resolved",
        { job: "bad", attempts },
        { job: "bad", attempts },
      ]);
    },
  );

  test("a possible poison job that runs for ever delays the next such job by a tenth of a lease", async () => {
    const { world, queue } = setUp();
    await world.settle(queue.addMany([1, 2]));
    for (const _ of [1, 2]) {
      const killed = world.client();
      killed.co.queue("q").work(hang, { concurrency: 2 });
      await world.advance(100);
      killed.pause();
      await world.advance(11_000);
    }
    const [startsMs, startMs] = [[], world.clock.nowMs()];
    queue.work(() => (startsMs.push(world.clock.nowMs() - startMs), hang()), { concurrency: 2 });
    await world.advance(60_000);
    expect(startsMs).toEqual([100, 1_100]);
  });
});

describe("a handler that ignores its timeout", () => {
  test.each([1, 6])("keeps its slot and its job, with %i jobs (QS3, QA2)", async (count) => {
    const { world, queue, drain } = setUp();
    await world.settle(queue.addMany(Array(count).fill(0)));
    let [running, most, runs] = [0, 0, 0];
    const handle = async () => {
      [most, runs] = [Math.max(most, ++running), runs + 1];
      await sleep(world, 4_000);
      running -= 1;
    };
    await drain(handle, { concurrency: 2, timeoutMs: 300 });
    expect([most, runs]).toEqual([Math.min(count, 2), 3 * count]);
  });

  test("is reported when it blocks the worker", async () => {
    const { world, queue } = setUp();
    await world.settle(queue.add(1));
    const errors = [];
    queue.work(hang, { timeoutMs: 300, onError: ({ message }) => errors.push(message) });
    await world.advance(60_000);
    expect(errors).toEqual([expect.stringContaining("300 ms"), expect.stringContaining("takes no jobs")]);
  });
});

test("400 idle workers share watches and a lease, and still get their jobs", async () => {
  const { world, client } = setUp();
  const seen = [];
  const queues = Array.from({ length: 400 }, (_, number) => client.co.queue(`q${number}`));
  for (const queue of queues) queue.work((job) => seen.push(job));
  await world.advance(5_000);
  client.calls.length = 0;
  await world.advance(9_900);
  expect(client.calls.filter(({ method }) => method !== "keepLeaseAlive")).toEqual([]);
  expect([client.calls.length <= 6, client.watches.size < 400]).toEqual([true, true]);
  await world.settle(queues[399].add("last"));
  await world.advance();
  expect(seen).toEqual(["last"]);
});

test.each([
  ["watch", "resource_exhausted"],
  ["keepLeaseAlive", "unauthorized"],
] as const)("a worker whose %s is refused with %s stops and says so", async (refused, code) => {
  const { world, client, queue } = setUp();
  client.intercept = ({ method }, apply) =>
    method === refused ? Promise.reject(new AspenError(code, "no", { retryable: false })) : apply();
  await expect(world.settle(queue.work(hang, QUIET).closed)).rejects.toMatchObject({ code });
  await world.expectClean();
});

test("failing jobs do not block a queue whose cluster has no room at all", async () => {
  const { world, client, queue } = setUp({ keep: { completed: { count: 5 } } });
  await world.settle(queue.addMany(["dies", "once", "good"], { delayMs: 100 }));
  const runs = [];
  const worker = queue.work((job, { attempt }) => {
    runs.push(`${String(job)} ${attempt}`);
    if (job === "dies" || (job === "once" && attempt === 1)) throw new Error("no");
  }, QUIET);
  await world.advance();
  const full = new AspenError("resource_exhausted", "no room", { details: { limit: "disk" }, retryable: false });
  client.intercept = ({ command }, apply) => (command && addsData(command) ? Promise.reject(full) : apply());
  await world.settle(queue.untilEmpty());
  await world.settle(worker.close());
  expect([runs.slice(0, 3), runs.length]).toEqual([["dies 1", "once 1", "good 1"], 6]);
  expect(await queue.dead.list()).toMatchObject([{ job: "dies", error: expect.stringContaining("full") }]);
  await world.expectClean(/dead|settings/);
});

describe("a job whose key is lost", () => {
  const lose = async (world, folder) =>
    world.store.write({ kind: "delete", key: (await world.keys(`coordination/queue/q/jobs/${folder}`))[0] });

  test.each([
    ["waiting", "a", "bc"],
    ["blocked", "b", "ac"],
  ])("under %s/ becomes a dead letter, and its group goes on in order", async (folder, lost, others) => {
    const { world, queue, drain } = setUp();
    await world.settle(queue.addMany(["a", "b", "c"], (id) => ({ id, group: "g" })));
    await lose(world, folder);
    const done = await drain((job) => sleep(world, job === "c" ? 0 : 2_000).then(() => job), { concurrency: 2 });
    expect([done.join(""), await queue.dead.list()]).toMatchObject([others, [{ id: lost, job: undefined }]]);
    expect(await queue.dead.retryAll()).toBe(0);
    await world.expectClean(/dead/);
  });

  test("can be added again", async () => {
    const { world, queue, drain } = setUp();
    await world.settle(queue.add(1, { id: "a", group: "g" }));
    await lose(world, "waiting");
    await world.settle(queue.add(2, { id: "a", group: "g" }));
    expect(await drain()).toEqual([2]);
  });
});
