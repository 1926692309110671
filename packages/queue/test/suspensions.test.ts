/** Jobs whose handlers wait in the memory of their worker. */
import { describe, expect, test } from "vitest";
import { listJobs } from "../src/job-listing.ts";
import { sleep as wait } from "./queue-world.ts";
import { MINUTE_MS, withJob } from "./sleep-world.ts";

const HOUR_MS = 60 * MINUTE_MS;
const KEPT = /settings|completed|cancelled|ended-ids/;
const nap = ({ sleep, attempt }) => sleep("s", 30_000).then(() => attempt);
const numbers = (length) => Array.from({ length }, (_, number) => number);

describe("a job in a short sleep (QW7)", () => {
  test("is reported as delayed by every read, and its handler is called once among three workers", async () => {
    const { world, queue, workApart, result, note, events } = await withJob();
    for (const _ of numbers(3)) workApart((context) => (note("run"), nap(context).finally(() => note("end"))));
    await world.advance(1_000);
    const untilMs = world.clock.wallMs() + 29_000;
    const info = {
      state: "delayed",
      attempts: 0,
      worker: undefined,
      dueAtMs: untilMs,
      waitsFor: { kind: "snooze", untilMs },
      sleeps: [{ name: "s", untilMs }],
    };
    expect([await queue.get("a"), ...(await queue.list("delayed")).jobs]).toMatchObject([info, info]);
    expect(await world.settle(queue.counts())).toEqual({ waiting: 0, delayed: 1, active: 0, dead: 0 });
    expect([await queue.count("delayed"), await queue.count("active"), (await queue.list("active")).jobs]).toEqual([
      1,
      0,
      [],
    ]);
    expect(await Array.fromAsync(listJobs(world.store, "q"))).toMatchObject([{ state: "delayed", attempts: 0 }]);
    expect(await world.settle(queue.clear({ states: ["active", "waiting"] }))).toBe(0);
    expect([await result(), events]).toEqual([1, ["run at 0", "end at 0"]]);
  });

  const REMOVALS = {
    remove: (queue) => queue.remove("a"),
    cancel: (queue) => queue.cancel("a"),
    clear: (queue) => queue.clear(),
  };

  test.for(Object.keys(REMOVALS))("ends by %s, which leaves the key of its worker alone", async (call) => {
    const { world, queue, work, pass, note, events } = await withJob();
    const worker = work((context) => nap(context).finally(() => note("end")));
    await world.advance(1_000);
    expect(Number(await world.settle(REMOVALS[call](queue)))).toBe(1);
    const [key] = await world.keys("coordination/queue/q/workers/");
    await pass(1);
    expect([(await world.store.get({ key })).entry.version, events]).toEqual([1, []]);
    await world.settle(worker.close());
    await world.expectClean(KEPT);
  });

  test.for([
    ["cancel", "deadline"],
    ["cancel", "close"],
    ["wake", "close"],
  ])("obeys a %s that comes just before its worker's write at the %s", async ([call, end]) => {
    const { world, client, queue, work, note, events } = await withJob();
    const worker = work((context) => nap(context).then(() => note("end")));
    await world.advance(1_000);
    const other = world.client().co.queue("q");
    let called;
    client.intercept = ({ command }, apply) =>
      command?.kind === "transaction"
        ? (called ??= other[call]("a", call === "wake" ? { sleep: "s" } : undefined)).then(apply)
        : apply();
    if (end === "deadline") await world.advance(30_000);
    await world.settle(worker.close());
    expect([await Promise.resolve(called), events, (await queue.get("a")).state]).toEqual([
      true,
      [],
      call === "wake" ? "waiting" : "cancelled",
    ]);
    expect(await world.keys("coordination/queue/q/rests")).toEqual([]);
  });

  test("goes on in memory after a wake, and after a pause", async () => {
    const { world, queue, work, wake, pass, result, note, events } = await withJob();
    work(
      (context) => (
        note("run"),
        nap(context)
          .then(() => (note("woken"), context.sleep("t", 2_000)))
          .then(() => note("end"))
      ),
    );
    await world.advance(1_000);
    await wake({ sleep: "s" });
    await world.advance(1_000);
    await world.settle(queue.pause());
    await pass(2);
    await world.settle(queue.resume());
    await result();
    expect(events).toEqual(["run at 0", "woken at 0", "end at 2"]);
  });

  test.for(["crash", "close"])("keeps its attempt and its deadline through a %s", async (end) => {
    const { world, queue, work, workApart, result } = await withJob();
    const { client, kill } = workApart(nap);
    await world.advance(1_000);
    if (end === "crash") kill();
    else await world.settle(client.co.close(), 0);
    work(nap);
    await world.advance(20_000);
    expect(await queue.get("a")).toMatchObject({ state: "delayed", sleeps: [{ name: "s" }] });
    expect([await result(), world.clock.nowMs(), await world.keys("coordination/queue/q/rests")]).toEqual([
      1,
      30_000,
      [],
    ]);
  });

  test("reads fresh values through tx afterwards, however often it polls", async () => {
    const { world, work, result } = await withJob();
    work(async ({ tx, sleep }) => {
      for (let round = 0; round < 1_100 && (await tx.get("paid")) === undefined; round += 1) {
        await sleep(`${round}`, 10);
      }
      return (await tx.get("paid")) !== undefined;
    });
    await world.advance(10_500);
    await world.store.write({ kind: "set", key: "paid", value: Buffer.from("1") });
    expect(await result()).toBe(true);
  });

  test("that is woken after its worker has died runs when the lease ends", async () => {
    const { world, work, workApart, wake, result } = await withJob();
    const { kill } = workApart(nap);
    await world.advance(1_000);
    kill();
    await wake({ sleep: "s" });
    work(nap);
    expect(await result()).toBe(1);
    expect(world.clock.nowMs()).toBeLessThan(12_000);
  });

  test("does not starve the job for which it polls (QW11)", async () => {
    const { world, queue, work } = await withJob();
    let isDone = false;
    await world.settle(queue.addMany(numbers(5)));
    await world.settle(queue.add("last", { delayMs: 1_000 }));
    work(async ({ step, sleep }, job) => {
      isDone ||= job === "last";
      for (let round = 0; !(await step(`poll ${round}`, () => wait(world, 100).then(() => isDone))); round += 1) {
        await sleep(`${round}`, 1);
      }
    });
    await world.settle(queue.untilEmpty(), 10_000);
    expect(isDone).toBe(true);
  });
});

describe("a handler that may do untracked work beside a sleep (QW4)", () => {
  const SHAPES = {
    "in a race": ({ sleep }, upload) => Promise.race([upload(), sleep("limit", HOUR_MS)]),
    "after a wrapped race": ({ step, sleep }, upload) =>
      Promise.race([step("quick", () => 1), (async () => void (await sleep("limit", HOUR_MS)))()]).then(upload),
  };
  const shapes = Object.keys(SHAPES);

  test.for(
    shapes.flatMap((shape) => [
      [shape, 5_000],
      [shape, 100_000],
    ]),
  )("%s for %i ms does it once, and is reported", async ([shape, workMs]) => {
    const { world, work, result, note, events, errors } = await withJob();
    work((context) => SHAPES[shape](context, () => (note("upload"), wait(world, workMs))));
    await result();
    expect([events, errors]).toEqual([["upload at 0"], [expect.stringContaining("put it into a step")]]);
    expect(world.clock.nowMs()).toBeLessThan(workMs + 1_000);
  });

  test.for(shapes.flatMap((shape) => ["crash", "close", "cancel"].map((end) => [shape, end])))(
    "%s is reached by a %s",
    async ([shape, end]) => {
      const { world, queue, work, workApart, pass } = await withJob();
      let signal;
      const { client, kill } = workApart((context) =>
        SHAPES[shape](context, () => (({ signal } = context), wait(world, 50_000))),
      );
      await world.advance(1_000);
      if (end === "crash") kill();
      else await world.settle(end === "close" ? client.co.close() : queue.cancel("a"), 0);
      work((context) => SHAPES[shape](context, () => context.attempt));
      await pass(0.25);
      expect(signal.aborted).toBe(end !== "crash");
      expect(await queue.get("a")).toMatchObject(end === "cancel" ? { state: "cancelled" } : { result: 1 });
    },
  );

  test.for([
    ["returns its sleep", "delayed"],
    ["races it", "waiting"],
  ])("and %s shows the real deadline after a close, and is later %s", async ([shape, state]) => {
    const { world, queue, work, pass } = await withJob();
    const untilMs = world.clock.wallMs() + HOUR_MS;
    const worker = work(async ({ sleep }) =>
      shape === "races it" ? Promise.race([sleep("s", HOUR_MS), wait(world, HOUR_MS)]) : sleep("s", HOUR_MS),
    );
    await world.advance(1_000);
    await world.settle(worker.close(), 0);
    expect(await queue.get("a")).toMatchObject({ state: "delayed", dueAtMs: untilMs, waitsFor: { untilMs } });
    await pass(2);
    expect((await queue.get("a")).state).toBe(state);
  });

  test("and crashes every worker waits for its deadline after the fourth crash", async () => {
    const { workApart, world, pass, note, events } = await withJob();
    for (const _ of numbers(6)) {
      const { kill } = workApart((context) =>
        SHAPES["in a race"](context, () => (note("upload"), wait(world, HOUR_MS))),
      );
      await pass(0.25);
      kill();
    }
    expect(events).toHaveLength(4);
  });
});
