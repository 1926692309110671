import { createNamespace } from "@aspenjs/store-kit";
import { describe, expect, test } from "vitest";
import { createQueues } from "../src/index.ts";
import { QUIET, setUp } from "./queue-world.ts";

const MINUTE_MS = 60_000;
const DERIVED_ID = /^[0-9a-f]{32}$/;

/**
 * Runs `backup` in two new stores, which are then equal, like a cluster and its restored backup. The second one goes on
 * later, and with other revisions.
 * @returns what `goOn` has returned in each
 */
async function beforeAndAfterRestore(backup, goOn) {
  const results = [];
  for (const isRestored of [false, true]) {
    const setting = setUp();
    const { world, client } = setting;
    await world.settle(backup(setting));
    if (isRestored) {
      await world.advance(1_234);
      await world.store.write({ kind: "set", key: "restored", value: new Uint8Array() });
    }
    results.push(await goOn({ ...setting, children: client.co.queue("children"), isRestored }));
  }
  return results;
}

/** Returns the ids of the jobs in the wait queue, by their data. */
async function idsOf(world, queue) {
  const pages = await world.settle(
    Promise.all(["waiting", "delayed"].map((state) => queue.list(state, { limit: 1_000 }))),
  );
  return Object.fromEntries(pages.flatMap(({ jobs }) => jobs.map(({ job, id }) => [job, id])));
}

function expectSameAndDistinct([before, after], count: number): void {
  expect(after).toEqual(before);
  expect(new Set(Object.values(before)).size).toBe(count);
}

describe("a job that a handler adds has the same id after a restore (QI2, QI3)", () => {
  test.each([{}, { priority: 3 }, { delayMs: MINUTE_MS }, { runAt: 2e12 }, { group: "g" }])(
    "with the options %j",
    async (options) => {
      const results = await beforeAndAfterRestore(
        ({ queue }) => queue.addMany(["a", "b"]),
        async ({ world, drain, children }) => {
          await drain((job, { tx }) => [1, 2].forEach((number) => tx.enqueue(children, job + number, options)));
          const ids = await idsOf(world, children);
          for (const [job, id] of Object.entries(ids)) {
            expect(await world.settle(children.get(id))).toMatchObject({ id, job });
            expect(await world.settle(children.cancel(id))).toBe(true);
          }
          expect(await world.keys("coordination/queue/children/job")).toEqual([]);
          return ids;
        },
      );
      expectSameAndDistinct(results, 4);
    },
  );

  const detours = {
    "a retry": ({ attempt }) => {
      if (attempt === 1) throw new Error("once");
    },
    "a snooze": ({ snooze }, runCount) => runCount === 1 && snooze(10),
    "a long sleep": ({ sleep }) => sleep("long", 2 * MINUTE_MS),
    "dead.retry": ({ fail }, runCount) => runCount === 1 && fail(new Error("once")),
    "a conflict": async ({ tx }, runCount, { store }) => {
      await tx.get("read");
      if (runCount === 1) await store.write({ kind: "set", key: "read", value: new Uint8Array() });
    },
    wake: () => undefined,
  };
  describe.each([{}, { id: "own" }, { group: "g" }])("of a parent with %j (QI1)", (options) => {
    test.each(Object.keys(detours))("that has gone through %s only before the restore", async (detour) => {
      let id;
      const results = await beforeAndAfterRestore(
        async ({ queue }) => ({ id } = await queue.add("parent", { ...options, delayMs: 5_000 })),
        async ({ world, queue, children, isRestored }) => {
          let runCount = 0;
          if (detour === "wake" && !isRestored) expect(await world.settle(queue.wake(id))).toBe(true);
          queue.work(async (_, context) => {
            context.tx.enqueue(children, "child");
            if (!isRestored) await detours[detour](context, ++runCount, world);
          }, QUIET);
          await world.advance(3 * MINUTE_MS);
          expect(await world.settle(queue.dead.retry(id))).toBe(detour === "dead.retry" && !isRestored);
          await world.advance(1_000);
          return idsOf(world, children);
        },
      );
      expectSameAndDistinct(results, 1);
    });
  });

  test("also if dead.retry finds a stored dead letter that has no identity", async () => {
    const value = new TextEncoder().encode('{"at":1,"used":3}\n"parent"');
    const results = await beforeAndAfterRestore(
      ({ world }) =>
        world.store.write({
          kind: "transaction",
          compares: [],
          failure: [],
          success: [{ kind: "append", prefix: "coordination/queue/q/dead/old/", value }],
        }),
      async ({ world, queue, drain, children }) => {
        await world.settle(queue.dead.retry("old"));
        await drain((_, { tx }) => tx.enqueue(children, "child"));
        return idsOf(world, children);
      },
    );
    expectSameAndDistinct(results, 1);
  });

  test.each([
    ["generated ids", () => ({})],
    ["the id of their parent", (id) => ({ id })],
    ["one id, as successors", () => ({ id: "own", replace: "next" })],
  ])("in a chain of parents with %s", async (_, optionsOf) => {
    const results = await beforeAndAfterRestore(
      ({ queue }) => queue.add(20),
      async ({ world, drain, children }) => {
        await drain((left, { id, tx }) => {
          tx.enqueue(children, left);
          if (left > 1) tx.enqueue(world.clients[0].co.queue("q"), left - 1, optionsOf(id));
        });
        return idsOf(world, children);
      },
    );
    expectSameAndDistinct(results, 20);
    for (const id of Object.values(results[0])) expect(id).toMatch(DERIVED_ID);
  });

  test.each([{}, { delayMs: MINUTE_MS }, { runAt: 2e12 }, { runAt: 1e12 }])(
    "if it is one of 985 with the options %j (QI4)",
    async (options) => {
      const results = await beforeAndAfterRestore(
        ({ queue }) => queue.add("parent"),
        async ({ world, drain, children }) => {
          await drain((_, { tx }) => {
            for (let number = 0; number < 985; number += 1) tx.enqueue(children, number, options);
          });
          const ids = await idsOf(world, children);
          for (const job of [0, 984]) expect(await world.settle(children.get(ids[job]))).toMatchObject({ job });
          return ids;
        },
      );
      expectSameAndDistinct(results, 985);
    },
  );

  test("whatever the handler adds to other queues", async () => {
    const results = await beforeAndAfterRestore(
      ({ queue }) => queue.add("parent"),
      async ({ world, client, drain, children, isRestored }) => {
        await drain((_, { tx }) => {
          if (isRestored) tx.enqueue(client.co.queue("mails"), "sorry");
          tx.enqueue(children, "child");
        });
        return idsOf(world, children);
      },
    );
    expectSameAndDistinct(results, 1);
  });
});

describe("different jobs that a handler adds on the two sides of a restore have different ids (QI2)", () => {
  test.each([
    ["their data", (tx, children, name) => tx.enqueue(children, name)],
    ["their group", (tx, children, name) => tx.enqueue(children, "charge", { group: name })],
  ])("if they differ in %s, and a job on both sides keeps its id although its position changes", async (_, add) => {
    const [before, after] = await beforeAndAfterRestore(
      ({ queue }) => queue.add("parent"),
      async ({ world, drain, children, isRestored }) => {
        await drain((_job, { tx }) =>
          (isRestored ? ["b", "c"] : ["a", "b"]).forEach((name) => add(tx, children, name)),
        );
        return (await world.settle(children.list("waiting"))).jobs.map(({ id }) => id);
      },
    );
    expect(after[0]).toBe(before[1]);
    expect(new Set([...before, ...after]).size).toBe(3);
  });
});

test("equal jobs that one handler adds have different ids, which a restore keeps", async () => {
  const results = await beforeAndAfterRestore(
    ({ queue }) => queue.add("parent"),
    async ({ world, drain, children }) => {
      await drain((_, { tx }) => [1, 2, 3].forEach(() => tx.enqueue(children, "child")));
      return (await world.settle(children.list("waiting"))).jobs.map(({ id }) => id);
    },
  );
  expectSameAndDistinct(results, 3);
});

test("parents with one id, added in the same millisecond, give different ids to their jobs in each queue", async () => {
  const { world, client, queue, drain } = setUp();
  const targets = ["a", "b"].map((name) => client.co.queue(name));
  for (const parent of ["first", "second"]) {
    await world.settle(queue.add(parent, { id: "own" }));
    await drain((job, { tx }) => targets.forEach((target) => tx.enqueue(target, job)));
  }
  const ids = [...Object.values(await idsOf(world, targets[0])), ...Object.values(await idsOf(world, targets[1]))];
  expect(new Set(ids).size).toBe(4);
});

describe("the job of a schedule", () => {
  test.each([{}, { group: "g" }, { overlap: false }])(
    "with %j, and the job that it adds, keep their ids",
    async (options) => {
      const results = await beforeAndAfterRestore(
        ({ queue }) => Promise.all(["a", "b"].map((id) => queue.schedule(id, { cron: "* * * * *", ...options }, id))),
        async ({ world, queue, children }) => {
          const own = {};
          queue.work((job, { id, scheduledAtMs, tx }) => {
            own[`parent ${job} ${scheduledAtMs}`] = id;
            tx.enqueue(children, `${job} ${scheduledAtMs}`);
          });
          await world.advance(3 * MINUTE_MS + 5_000);
          return { ...own, ...(await idsOf(world, children)) };
        },
      );
      expectSameAndDistinct(results, 12);
    },
  );

  test("has the same id if it was missed, and if the schedule was defined anew with other data", async () => {
    const define = (queue, job) => queue.schedule("s", { cron: "* * * * *" }, job);
    const results = await beforeAndAfterRestore(
      ({ queue }) => define(queue, "old"),
      async ({ world, client, queue, isRestored }) => {
        if (isRestored) await world.settle(client.co.close());
        else await world.settle(queue.unschedule("s").then(() => define(queue, "new")));
        await world.advance(3 * MINUTE_MS + 5_000);
        const ids = {};
        world
          .client()
          .co.queue("q")
          .work((_, { id, scheduledAtMs }) => void (ids[scheduledAtMs] = id));
        await world.advance(1_000);
        return ids;
      },
    );
    expectSameAndDistinct(results, 3);
  });

  test.each([
    ["is left out while the first waits", false, 1],
    ["runs again after the first, and so do the jobs that both add", true, 2],
  ])("for an occurrence that a wrong clock has reached early %s", async (_, hasFirstEnded, count) => {
    const { world, client, queue, drain } = setUp();
    const children = client.co.queue("children");
    const runs = [];
    const work = () => drain((job, { id, tx }) => void (runs.push(id), tx.enqueue(children, job)));
    for (const isEarly of [true, false]) {
      client.wallOffsetMs = isEarly ? 0 : -MINUTE_MS;
      await world.settle(queue.schedule("s", { cron: "* * * * *" }, "job"));
      await world.advance(MINUTE_MS);
      await world.settle(queue.unschedule("s"));
      if (hasFirstEnded || !isEarly) await work();
    }
    const childRuns = [];
    const worker = children.work((_job, { id }) => void childRuns.push(id));
    await world.settle(children.untilEmpty().then(() => worker.close()));
    expect([runs, childRuns]).toEqual([Array(count).fill(runs[0]), Array(count).fill(childRuns[0])]);
    await world.expectClean();
  });

  test("has another id in each queue and namespace", async () => {
    const { world, client, queue } = setUp();
    const queues = [queue, client.co.queue("other"), createQueues(createNamespace(client.store, "tenant")).queue("q")];
    for (const each of queues) await world.settle(each.schedule("s", { cron: "* * * * *" }, "job"));
    await world.advance(MINUTE_MS);
    const ids = [];
    for (const each of queues) ids.push((await idsOf(world, each)).job);
    for (const id of ids) expect(id).toMatch(DERIVED_ID);
    expect(new Set(ids).size).toBe(3);
  });
});

test("later releases derive the same ids (QI2)", async () => {
  const { world, client, queue } = setUp();
  const ids = [];
  await world.settle(queue.schedule("s", { cron: "0 0 1 1 *" }, "parent"));
  queue.work((job, { id, scheduledAtMs, tx }) => {
    ids.push([scheduledAtMs, id]);
    if (job === "parent") tx.enqueue(queue, "child");
  });
  const [{ nextAtMs }] = await world.settle(queue.schedules());
  world.suspendedMs = nextAtMs - client.clock.wallMs();
  await world.advance(11 * MINUTE_MS);
  expect(ids).toEqual([
    [Date.parse("2024-01-01T00:00Z"), "b54e00a856b0e092cba4423991a077da"],
    [undefined, "8ef8ef79ec9e9945bc8b93df9a9b5b40"],
  ]);
});
