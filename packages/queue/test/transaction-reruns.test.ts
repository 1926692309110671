import { describe, expect, test } from "vitest";
import { QUIET, setUp, sleep } from "./queue-world.ts";

const COUNT = 40;
const NUMBERS = Array.from({ length: COUNT }, (_, number) => number);
const LATER = { id: "x", delayMs: 60_000 };
const enqueue = (options) => (tx, other) => tx.enqueue(other, "job", options);
const CHANGES = {
  'replace: "waiting"': enqueue({ ...LATER, replace: "waiting" }),
  'replace: "next"': enqueue({ ...LATER, replace: "next" }),
  'replace: "always"': enqueue({ ...LATER, replace: "always" }),
  "replace in a group": enqueue({ ...LATER, replace: "always", group: "g" }),
  "replace with a date": (tx, other, runAt) => tx.enqueue(other, 1, { id: "x", replace: "always", group: "g", runAt }),
  "an id": enqueue(LATER),
  once: enqueue({ ...LATER, once: true }),
  "a group": enqueue({ group: "g" }),
  "a time to live": (tx) => tx.put("key", "value", { ttlMs: 5_000 }),
  "a kept lifetime": (tx) => tx.put("key", "value", { keepLifetime: true }),
  "a deletion": (tx) => tx.delete("key"),
};

const total = (world, client) => world.settle(client.co.transact((tx) => tx.get("total")));
const writesOf = (client) => client.calls.filter(({ method }) => method === "write").length;
const isCommit = ({ command }) => JSON.stringify(command ?? "").includes('"total"');

/** Lets `interfere` run just before each of the client's next `count` commits. */
function beforeCommits(client, count, interfere) {
  let leftCount = count;
  client.intercept = async (call, apply) => {
    if (isCommit(call) && leftCount-- > 0) await interfere();
    return apply();
  };
}

const RUNNERS = {
  transact: async ({ world, client }, numbers, run) => {
    const { guard } = await world.settle(client.co.lock("guard"));
    await world.settle(Promise.all(numbers.map(() => client.co.transact(run, { guard }))));
  },
  "a handler": async ({ world, queue, drain }, numbers, run) => {
    await world.settle(queue.addMany(numbers));
    await drain((_, { tx }) => run(tx), { concurrency: COUNT, timeoutMs: 1_000 });
  },
};

describe.for(Object.entries(RUNNERS))("QT7: %s", ([, runAll]) => {
  test.for(Object.entries(CHANGES))("runs once beside others that use %s", async ([name, change]) => {
    const setup = setUp();
    const { world, client } = setup;
    const other = client.co.queue("other", { keep: { completed: { count: 1 } } });
    let runCount = 0;
    await runAll(setup, NUMBERS, async (tx) => {
      runCount += 1;
      await tx.get("unchanged");
      tx.add("total", 1);
      change(tx, other, world.clock.wallMs() + 60_000);
    });
    expect([runCount, await total(world, client)]).toEqual([COUNT, String(COUNT)]);
    expect(writesOf(client)).toBeLessThan(7 * COUNT);
    if (name.startsWith("replace")) expect(await other.counts()).toMatchObject({ waiting: 0, delayed: 1 });
  });

  test("runs again if its read changes while its plan is made again", async () => {
    const setup = setUp();
    const { world, client } = setup;
    const { co } = world.client();
    const rivals = [() => co.queue("other").add("rival", LATER), () => co.transact((tx) => tx.put("read", "new"))];
    beforeCommits(client, 2, () => rivals.shift()());
    const seen = [];
    await runAll(setup, [1], async (tx) => {
      seen.push((await tx.get("read")) ?? "old");
      tx.add("total", 1);
      tx.enqueue(client.co.queue("other"), seen.at(-1), { ...LATER, replace: "next" });
    });
    expect([seen, await total(world, client)]).toEqual([["old", "new"], "1"]);
    expect(await co.queue("other").get("x")).toMatchObject({ job: "new" });
  });

  test('adds with "waiting" if the started job has ended before the commit', async () => {
    const setup = setUp();
    const { world, client } = setup;
    const other = world.client().co.queue("other");
    other.work((_, { snooze }) => snooze(60_000));
    await world.settle(other.add("old", { id: "x" }));
    await world.advance(100);
    beforeCommits(client, 1, () => other.cancel("x"));
    await runAll(setup, [1], (tx) => {
      tx.add("total", 1);
      tx.enqueue(client.co.queue("other"), "new", { ...LATER, replace: "waiting" });
    });
    expect(await other.get("x")).toMatchObject({ job: "new" });
  });
});

test.for([
  ["list/a", 2],
  ["list/b", 2],
  ["list/c", 1],
  ["list/d", 1],
])("QT7: a scan that ends at its limit with list/b, and a change of %s, make %i runs", async ([key, expected]) => {
  const { world, client } = setUp();
  const put = (name) => world.store.write({ kind: "set", key: name, value: new Uint8Array() });
  await Promise.all(["list/b", "list/c"].map(put));
  beforeCommits(client, 1, () => put(key));
  let runCount = 0;
  const run = async (tx) => {
    runCount += 1;
    tx.put("list/z", "own");
    await tx.scan("list/", { limit: 1 });
    tx.add("total", 1);
  };
  await world.settle(client.co.transact(run));
  expect(runCount).toBe(expected);
});

describe("a plan that is stale again and again", () => {
  function setUpRival(count) {
    const setup = setUp();
    const { world, client } = setup;
    const rival = world.client().co.queue("other");
    const options = { ...LATER, replace: "next" };
    beforeCommits(client, count, () => Promise.all([sleep(world, 100), rival.add("rival", options)]));
    const runs = [];
    const run = (tx) => {
      runs.push("run");
      tx.add("total", 1);
      tx.enqueue(client.co.queue("other"), "own", options);
    };
    return { ...setup, run, runs };
  }

  test("fails transact at its deadline", async () => {
    const { world, client, run, runs } = setUpRival(100);
    await expect(world.settle(client.co.transact(run, { deadlineMs: 500 }))).rejects.toMatchObject({
      code: "conflict",
      details: { outcome: "not_applied" },
    });
    expect([runs.length, await total(world, client)]).toEqual([1, undefined]);
  });

  test("delays no other job, and outlasts the handler's time limit and a close", async () => {
    const { world, client, queue, run, runs } = setUpRival(10);
    const completed = [];
    await world.settle(queue.addMany(["stale", "a", "b"]));
    const options = { ...QUIET, concurrency: 2, timeoutMs: 200, onComplete: ({ job }) => completed.push(job) };
    const worker = queue.work((job, { tx }) => job === "stale" && run(tx), options);
    await world.advance(700);
    await world.settle(worker.close());
    expect([completed, runs.length, await total(world, client)]).toEqual([["a", "b", "stale"], 1, "1"]);
  });
});
