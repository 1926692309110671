import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { describe, expect, test } from "vitest";
import { sleep as wait } from "./queue-world.ts";
import { KEEP, MINUTE_MS, withJob } from "./sleep-world.ts";

const never = () => new Promise(() => undefined);

describe("a suspension (QW2)", () => {
  test("triggers neither catch, finally nor the signal, and takes no slot and no time of the attempt", async () => {
    const { queue, work, note, events, pass, result, world } = await withJob();
    await world.settle(queue.add("other"));
    const handle = async ({ step, sleep, signal }, job) => {
      if (job === "other") return note("other");
      signal.addEventListener("abort", () => note("abort"));
      try {
        await step("charge", () => note("charge"));
        await sleep("cool-off", 5 * MINUTE_MS);
        await step("ship", () => note("ship"));
      } catch {
        note("refund");
      } finally {
        note("finally");
      }
    };
    work(handle, { timeoutMs: 1_000 });
    await pass(1);
    const sleeps = [{ name: "cool-off", untilMs: world.clock.wallMs() + 4 * MINUTE_MS }];
    expect((await queue.list("delayed")).jobs).toMatchObject([{ attempts: 0, waitsFor: { kind: "snooze" }, sleeps }]);
    await result();
    expect(events).toEqual(["charge at 0", "other at 0", "ship at 5", "finally at 5"]);
  });

  test("leaves nothing in memory, even if a timer of the handler lives on", async () => {
    setFlagsFromString("--expose-gc");
    const { work, pass } = await withJob();
    let held, timer;
    work(async ({ sleep }) => {
      const data = { size: 1 };
      held = new WeakRef(data);
      timer = setInterval(Number, MINUTE_MS);
      await sleep("long", 60 * MINUTE_MS);
      return data.size;
    });
    await pass(1);
    runInNewContext("gc")();
    clearInterval(timer);
    expect(held.deref()).toBeUndefined();
  });

  test("is not caused by an unawaited sleep, and an invalid unawaited sleep is only reported", async () => {
    const { world, work, result, errors } = await withJob();
    let runs = 0;
    const worker = work(async ({ sleep }) => {
      runs += 1;
      void sleep("aside", MINUTE_MS);
      void sleep("wrong", Number.NaN);
      await wait(world, 1_000);
    });
    await result();
    expect([runs, world.clock.nowMs(), errors]).toEqual([1, 1_000, [expect.stringContaining("the time of sleep")]]);
    await world.settle(worker.close());
    await world.expectClean(/settings|completed|ended-ids/);
  });

  test.for(["cancel", "deploy"])(
    "waits until a lock is released, which a %s does without waking the handler",
    async (end) => {
      const { world, client, queue, work, note, events, pass } = await withJob();
      const handle = ({ sleep }) =>
        client.co.withLock("l", () => sleep("held", 5 * MINUTE_MS)).finally(() => note("end"));
      const worker = work(handle);
      await pass(1);
      expect(await queue.get("a")).toMatchObject({ state: "active", sleeps: [{ name: "held" }] });
      await world.settle(end === "cancel" ? queue.cancel("a") : worker.close({ timeoutMs: 0 }));
      work(handle);
      await pass(5);
      expect([events, await world.keys("coordination/lock")]).toEqual([end === "cancel" ? [] : ["end at 5"], []]);
      await world.settle(client.co.close(), 0);
    },
  );
});

describe("deadlines (QW1)", () => {
  test("a sleep is not shorter because the worker has read the response to its first claim late", async () => {
    const { world, client, work, result } = await withJob();
    let reachedMs;
    client.intercept = (_, apply) => apply().finally(() => reachedMs ?? wait(world, 300));
    work(({ sleep }) => ((reachedMs ??= world.clock.nowMs()), sleep("s", 1_000)));
    await result();
    expect(world.clock.nowMs() - reachedMs).toBe(1_000);
  });

  test("a deploy that adds a sleep, or changes its time, does not restart another", async () => {
    const { world, work, pass, result } = await withJob();
    const old = work(({ sleep }) => sleep("long", 5 * MINUTE_MS));
    await pass(2);
    await world.settle(old.close());
    work(({ sleep }) => sleep("added", MINUTE_MS).then(() => sleep("long", 50 * MINUTE_MS)));
    await result();
    expect(world.clock.nowMs()).toBe(6 * MINUTE_MS);
  });

  test("a step that fails beside a sleep is retried at once, and the sleep keeps its end", async () => {
    const { work, note, events, result } = await withJob();
    work(async ({ sleep, step, attempt }) => {
      await Promise.all([
        sleep("s", 5 * MINUTE_MS),
        step("t", () => (attempt === 1 ? Promise.reject(new Error("no")) : note("step"))),
      ]);
      note("end");
    });
    await result();
    expect(events).toEqual(["step at 0", "end at 5"]);
  });
});

describe("a race (QW3)", () => {
  test("against a step that hangs ends at the deadline, and aborts the step", async () => {
    const { work, result, note, events } = await withJob();
    work(({ sleep, step, signal }) => {
      signal.addEventListener("abort", () => note("abort"));
      return Promise.race([step("hangs", never), sleep("limit", MINUTE_MS).then(() => "too late")]);
    });
    expect([await result(), events]).toEqual(["too late", ["abort at 1"]]);
  });

  test.for([
    [2, "child"],
    [4, "limit"],
  ])("with a result of minute %i is won by the %s, although no worker ran at either time", async ([minute, winner]) => {
    const { world, client, work, pass, result } = await withJob();
    const children = client.co.queue("children", KEEP);
    children.work(() => "child");
    await world.settle(children.add(1, { id: "c", delayMs: minute * MINUTE_MS }));
    const handle = ({ sleep }) =>
      Promise.race([sleep("limit", 3 * MINUTE_MS).then(() => "limit"), children.result("c")]);
    const first = work(handle);
    await pass(1);
    await world.settle(first.close(), 0);
    await pass(5);
    work(handle);
    expect(await result()).toBe(winner);
  });

  test("between results keeps its winner in a retry, and a result outlasts its job", async () => {
    const { world, client, work, result } = await withJob();
    const children = client.co.queue("children", { keep: { completed: { ageMs: MINUTE_MS } } });
    children.work((job) => job);
    await world.settle(children.addMany([200, 100], (delayMs) => ({ id: String(delayMs), delayMs })));
    const winners = [];
    work(async ({ sleep, attempt }) => {
      winners.push(await Promise.race([children.result("200"), children.result("100")]));
      if (attempt === 1) throw new Error("once");
      await sleep("s", 5 * MINUTE_MS);
    });
    await result();
    expect(winners).toEqual([100, 100, 100]);
  });
});

describe("untracked work beside a sleep (QW4)", () => {
  test.for([0, 500])("that takes %i ms after a race is done once, and at once", async (workMs) => {
    const { world, work, note, events, result, errors } = await withJob();
    const worker = work(async ({ sleep, step, tx }) => {
      await Promise.race([step("quick", () => 1), sleep("limit", 60 * MINUTE_MS)]);
      tx.add("sum", 1);
      await wait(world, workMs);
      note("mail");
    });
    await result();
    expect([events, errors, await world.keys("sum")]).toEqual([["mail at 0"], [], ["sum"]]);
    expect(world.clock.nowMs()).toBeLessThan(workMs + 100);
    await world.settle(worker.close());
    await world.expectClean(/settings|completed|ended-ids/);
  });

  test("under a lock is told when the end of its attempt releases that lock", async () => {
    const { world, client, queue, work, pass } = await withJob();
    let signal;
    work(async ({ sleep, step }) => {
      await Promise.race([step("quick", () => 1), (async () => sleep("limit", 60 * MINUTE_MS))()]);
      ({ signal } = await client.co.lock("l"));
      await never();
    });
    await pass(1);
    expect(signal.aborted).toBe(false);
    await world.settle(queue.cancel("a"));
    await pass(1);
    expect([signal.reason?.details, await world.keys("coordination/lock")]).toEqual([{ isLost: true }, []]);
  });

  test("wins a race in every run", async () => {
    const { world, work, result } = await withJob();
    const winners = new Set();
    work(async ({ sleep }) => {
      winners.add(await Promise.race([wait(world, 500).then(() => "work"), sleep("limit", MINUTE_MS)]));
      await sleep("later", 5 * MINUTE_MS);
    });
    await result();
    expect([...winners]).toEqual(["work"]);
  });

  test("does not miss an approval that comes just before its snooze", async () => {
    const { world, work, wake, result } = await withJob();
    let isApproved = false;
    work(async ({ sleep, step, snooze }) => {
      await Promise.race([step("quick", () => 1), (async () => sleep("limit", 60 * MINUTE_MS))()]);
      const wasApproved = isApproved;
      await wait(world, 500);
      if (!wasApproved) snooze(60 * MINUTE_MS);
    });
    await world.advance(100);
    isApproved = true;
    await wake({ sleep: false });
    await result();
    expect(world.clock.nowMs()).toBeLessThan(1_100);
  });
});

describe("a wake (QW5)", () => {
  test("that comes early ends a snooze of the run, and no later sleep", async () => {
    const { world, work, wake, note, events, result } = await withJob();
    work(async ({ sleep, step }) => {
      await step("charge", () => wait(world, 1_000));
      await sleep("cool-off", 5 * MINUTE_MS);
      note("paid");
    });
    await world.advance(100);
    expect([await wake(), await wake({ sleep: "cool-off" })]).toEqual([true, false]);
    await result();
    expect(events).toEqual(["paid at 5"]);
  });

  test.for(["delayed", "active"])(
    "by name ends only that sleep of a job that is %s, however often it comes",
    async (state) => {
      const { world, queue, work, wake, note, events, pass, result } = await withJob();
      work(({ sleep, step }) => {
        const nap = (name, minutes) =>
          sleep(name, minutes * MINUTE_MS).then(() => step(`after ${name}`, () => note(name)));
        const busy = state === "active" && step("busy", () => wait(world, 3 * MINUTE_MS));
        return Promise.all([busy, nap("first", 4), nap("a/b%", 9).then(() => nap("next", 5))]);
      });
      await pass(1);
      expect([(await queue.get("a")).state, await wake({ sleep: false }), await wake({ sleep: "a/b%" })]).toEqual([
        state,
        true,
        true,
      ]);
      await pass(1);
      expect(await wake({ sleep: "a/b%" })).toBe(false);
      await result();
      expect(events).toEqual(["a/b% at 1", "first at 4", "next at 6"]);
    },
  );

  test("of a snoozed job spares the sleep that runs beside it", async () => {
    const { world, work, wake, pass, result } = await withJob();
    work(async ({ sleep, step, snooze }) => {
      const coolOff = sleep("cool-off", 5 * MINUTE_MS);
      await step("approval", () => world.clock.nowMs() > 0 || snooze(60 * MINUTE_MS));
      await coolOff;
    });
    await pass(1);
    await wake();
    await result();
    expect(world.clock.nowMs()).toBe(5 * MINUTE_MS);
  });

  test("ends the backoffs of 1,000 parallel steps", async () => {
    const { world, work, wake, pass, result } = await withJob({ backoff: { delayMs: 9 * MINUTE_MS } });
    const call = () => world.clock.nowMs() > 0 || Promise.reject(new Error("no"));
    work(({ step }) =>
      Promise.all(Array.from({ length: 1_000 }, (_, each) => step(`${each}`, call, {}))).then(() => 1),
    );
    await pass(1);
    await wake();
    await result();
    expect(world.clock.nowMs()).toBe(MINUTE_MS);
  });

  test.for([30_000, 3 * MINUTE_MS])(
    "that repeats an approval does not end the cool-off of %i ms",
    async (coolOffMs) => {
      const { world, work, wake, result } = await withJob();
      work(async ({ sleep, step, snooze }) => {
        await step("approval", () => world.clock.nowMs() > 0 || snooze(60 * MINUTE_MS));
        await sleep("cool-off", coolOffMs);
      });
      for (const _click of [1, 2, 3]) {
        await world.advance(1_000);
        await wake();
      }
      await result();
      expect(world.clock.nowMs()).toBe(1_000 + coolOffMs);
    },
  );
});

describe("a job that is suspended in memory (QW7)", () => {
  const loop =
    (rounds, counts) =>
    async ({ step, sleep }) => {
      for (let round = 0; round < rounds; round += 1) {
        counts.calls += 1;
        await step(`step ${round}`, () => (counts.effects += 1));
        await sleep(`sleep ${round}`, 1_000);
      }
    };

  test("runs a loop of 1,000 steps and sleeps at a cost that is linear in their number", async () => {
    const { world, work, result } = await withJob();
    const counts = { calls: 0, effects: 0 };
    for (const _ of [1, 2, 3]) work(loop(1_000, counts), { timeoutMs: 500 });
    await result();
    expect([counts.effects, world.clock.nowMs()]).toEqual([1_000, 1_000_000]);
    expect(counts.calls).toBe(1_000);
  });

  test("obeys a pause, and does not hold up a deploy", async () => {
    const { world, queue, work, pass, result } = await withJob({ attempts: 1 });
    const counts = { calls: 0, effects: 0 };
    const worker = work(loop(200, counts));
    await pass(1);
    await world.settle(queue.pause());
    await pass(1);
    expect(counts.effects).toBe(61);
    await world.settle(queue.resume());
    await pass(1);
    await world.settle(worker.close(), 0);
    work(loop(200, counts));
    await result();
    expect(counts.effects).toBe(200);
  });

  test("sleeps inside a step without repeating it, and leaves its slot to the child that it awaits", async () => {
    const { queue, work, note, events, result } = await withJob();
    work(async ({ step, sleep }, job) => {
      if (job === "child") return "from the child";
      await step("outer", () => (note("charge"), sleep("inner", 2 * MINUTE_MS)));
      await step("add", () => queue.add("child", { id: "c" }));
      return Promise.race([queue.result("c"), sleep("limit", 60 * MINUTE_MS)]);
    });
    expect([await result(), events]).toEqual(["from the child", ["charge at 0"]]);
  });
});
