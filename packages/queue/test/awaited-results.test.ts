/** Handlers that await the results of other jobs (QS5). */
import { describe, expect, test } from "vitest";
import { QUIET, setUp, sleep } from "./queue-world.ts";
import { KEEP, MINUTE_MS } from "./sleep-world.ts";

const add = async (queue) => (await queue.add("child")).id;

/** Each returns a handler that calls `child` or else `after`, once a child that it has added to the queue has ended. */
const PARENTS = {
  "takes only the job": (queue, child, after) => async (job) =>
    job === "child" ? child() : after(await queue.result(await add(queue))),
  "returns the result": (queue, child) => async (job) => (job === "child" ? child() : queue.result(await add(queue))),
  "awaits it between steps":
    (queue, child, after) =>
    async (job, { step }) =>
      job === "child" ? child() : after(await queue.result(await step("add", () => add(queue)))),
  "awaits it inside a step":
    (queue, child, after) =>
    async (job, { step }) =>
      job === "child" ? child() : after(await step("both", async () => queue.result(await add(queue)))),
  "awaits several in Promise.all":
    (queue, child, after) =>
    async (job, { step }) => {
      if (job === "child") return child();
      const ids = await step("add", () => Promise.all([add(queue), add(queue)]));
      return after(await Promise.all(ids.map((id) => queue.result(id))));
    },
  "awaits it after a step that ran beside it":
    (queue, child, after) =>
    async (job, { step }) => {
      if (job === "child") return child();
      const result = queue.result(await step("add", () => add(queue)));
      await step("other", () => add(queue));
      return after(await result);
    },
  "races it against a sleep":
    (queue, child, after) =>
    async (job, { step, sleep: pause }) => {
      if (job === "child") return child();
      const id = await step("add", () => add(queue));
      return after(await Promise.race([queue.result(id), pause("limit", 10 * MINUTE_MS)]));
    },
};

describe.for(Object.keys(PARENTS))("a parent that %s", (kind) => {
  test("lets its children run, and no more handlers work at once than the concurrency allows", async () => {
    const { world, queue } = setUp(KEEP);
    const errors = [];
    let [busyCount, busyMax] = [0, 0];
    const work = async () => {
      busyMax = Math.max(busyMax, ++busyCount);
      await sleep(world, 100);
      return busyCount--;
    };
    const added = await world.settle(queue.addMany(Array(5).fill("parent")));
    queue.work(PARENTS[kind](queue, work, work), { onError: (error) => errors.push(error) });
    await world.settle(queue.untilEmpty(), 10_000);
    const parents = await world.settle(Promise.all(added.map(({ id }) => queue.get(id))));
    expect(parents).toMatchObject(Array(5).fill({ state: "completed", attempts: 1 }));
    expect([busyMax, errors]).toEqual([1, []]);
  });

  test.for(["worker", "client"])("does not delay the close of its %s, and never goes on there", async (closed) => {
    const { world, client, queue } = setUp();
    const children = client.co.queue("children", KEEP);
    const events = [];
    const worker = queue.work(PARENTS[kind](children, null, () => events.push("went on")));
    const { id } = await world.settle(queue.add("parent"));
    await world.advance(100);
    await world.settle((closed === "worker" ? worker : client.co).close(), 100);
    const other = world.client().co;
    other.queue("children").work(() => "done");
    await world.advance(1_000);
    expect(await world.settle(other.queue("q").get(id))).toMatchObject({ state: "waiting", attempts: 0 });
    expect(events).toEqual([]);
  });
});

describe("a handler keeps its slot", () => {
  const BUSY = {
    "while it has not begun to await the result": async (result, work) => {
      const pending = result();
      await work();
      await pending;
    },
    "if it has only attached a callback to the result": (result, work) => (void result().then(String), work()),
    "while a step runs beside the result": (result, work, step) => Promise.all([result(), step("work", work)]),
  };

  test.for(Object.keys(BUSY))("%s", async (kind) => {
    const { world, client, queue } = setUp();
    const children = client.co.queue("children", KEEP);
    const id = await world.settle(add(children));
    const starts = [];
    await world.settle(queue.addMany(["parent", "next"]));
    queue.work((job, { step }) => {
      starts.push(Math.floor(world.clock.nowMs() / 1_000));
      return (
        job === "next" ||
        BUSY[kind](
          () => children.result(id),
          () => sleep(world, 5_000),
          step,
        )
      );
    });
    await world.advance(6_000);
    expect(starts).toEqual([0, 5]);
  });

  test("for the result of a job that has ended, so a closing worker lets it finish", async () => {
    const { world, queue, drain } = setUp(KEEP);
    const child = await world.settle(add(queue));
    await drain();
    const { id } = await world.settle(queue.add("parent"));
    const worker = queue.work(() => sleep(world, 1_000).then(() => queue.result(child)));
    await world.advance(100);
    await world.settle(worker.close());
    expect((await world.settle(queue.get(id))).state).toBe("completed");
  });
});

describe("while a handler awaits a result,", () => {
  async function withParent(handler, options = {}) {
    const { world, client, queue } = setUp({ ...KEEP, attempts: 1 });
    const children = client.co.queue("children", KEEP);
    const child = await world.settle(add(children));
    const events = [];
    await world.settle(queue.add("parent", { id: "a" }));
    const hooks = { onStart: () => events.push("start"), onEnd: (_, outcome) => events.push(outcome) };
    const result = () => children.result(child);
    queue.work((job, context) => handler({ ...context, job, result, world, events }), {
      ...QUIET,
      ...hooks,
      ...options,
    });
    await world.advance(100);
    return { world, queue, children, events };
  }

  test("its job stays active, and the hooks see one run", async () => {
    const { world, queue, children, events } = await withParent(({ result }) => result());
    expect((await world.settle(queue.get("a"))).state).toBe("active");
    children.work(() => "page");
    expect([await world.settle(queue.result("a")), events]).toEqual(["page", ["start", "completed"]]);
  });

  test.for([
    ["timeoutMs", "timeout", "dead"],
    ["cancel", "conflict", "cancelled"],
  ])("%s ends the job, and rejects the wait", async ([cause, code, state]) => {
    const { world, queue, events } = await withParent(
      ({ result, events: seen }) => result().catch((error) => seen.push(error.code)),
      cause === "timeoutMs" ? { timeoutMs: 1_000 } : {},
    );
    if (cause === "cancel") await world.settle(queue.cancel("a"));
    await world.advance(2_000);
    expect((await world.settle(queue.get("a"))).state).toBe(state);
    expect(events).toContain(code);
  });

  test("a step that it begins after a race against a timer waits for a slot", async () => {
    const { world, queue, events } = await withParent(async ({ job, result, step, world: own, events: seen }) => {
      if (job === "next") return sleep(own, 5_000).then(() => seen.push("next has ended"));
      await Promise.race([result(), sleep(own, 1_000)]);
      await step("late", () => seen.push("step"));
    });
    await world.settle(queue.add("next").then(() => queue.untilEmpty()));
    expect(events.filter((event) => /next|step/.test(event))).toEqual(["next has ended", "step"]);
  });
});
