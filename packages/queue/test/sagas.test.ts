/** Compensations, fallbacks, time limits and changes of code. */
import { describe, expect, test } from "vitest";
import { sleep as wait } from "./queue-world.ts";
import { LONG_MS, withJob } from "./sleep-world.ts";

const never = () => new Promise(() => undefined);
const leftOut = (errors) => errors.flatMap((message) => /steps or sleeps (.*?);/.exec(message)?.[1] ?? []);

/** `service(name, n)` is a function for a step, whose first `n` calls fail. `effects` has the calls that succeeded. */
async function withServices(options) {
  const job = await withJob(options);
  const [effects, calls] = [[], {}];
  const service =
    (name, failures = 0) =>
    () => {
      calls[name] = (calls[name] ?? 0) + 1;
      if (calls[name] <= failures) throw new Error(`${name} is down`);
      effects.push(name);
    };
  return { ...job, effects, calls, service, retry: () => job.world.settle(job.queue.dead.retry("a")) };
}

describe("a failure is not retried once the handler has acted on it (QW6)", () => {
  test.for([[{ attempts: 1 }], []])("stays when a later step fails, with the options %j", async (options) => {
    const { work, result, service, effects, errors } = await withServices();
    work(async ({ step }) => {
      await step("ship", service("ship", 1), ...options).catch(() => step("refund", service("refund", 1)));
      await step("mail", service("mail", 1));
    });
    await result();
    expect([effects, leftOut(errors)]).toEqual([["refund", "mail"], []]);
  });

  test("stays when the handler throws another error, when a run stops early, and after dead.retry", async () => {
    const { work, result, service, effects, retry, errors } = await withServices();
    work(async ({ step, attempt }) => {
      await step("ship", service("ship", 1)).catch(async () => {
        if (attempt !== 2) await step("refund", service("refund"));
        throw new Error("given up");
      });
    });
    await expect(result()).rejects.toThrow("given up");
    await retry();
    await expect(result()).rejects.toThrow("given up");
    expect([effects, leftOut(errors)]).toEqual([["refund"], []]);
  });

  test.for([1_000, LONG_MS])("stays inside a step that is retried after %i ms", async (delayMs) => {
    const { work, result, service, effects, errors } = await withServices();
    work(({ step }) => {
      const pay = async () => {
        await step("first", service("first", 1)).catch(() => step("second", service("second")));
        await step("mail", service("mail", 2));
      };
      return step("pay", pay, { attempts: 3, backoff: { delayMs } });
    });
    await result();
    expect([effects, leftOut(errors)]).toEqual([["second", "mail"], []]);
  });

  test("stays when a later step snoozes, which repeats only the failure inside that step", async () => {
    const { work, result, service, effects } = await withServices();
    work(async ({ step, snooze }) => {
      await step("first", service("first", 1)).catch(() => step("second", service("second")));
      await step("approval", () => step("ask", service("ask", 1)).catch(() => snooze(1_000)));
    });
    await result();
    expect(effects).toEqual(["second", "ask"]);
  });

  test("does not include a second failure that Promise.all has hidden from the handler", async () => {
    const { work, result, service, effects } = await withServices({ attempts: 2 });
    work(({ step, sleep }) =>
      Promise.all(["a", "b", "c"].map((name) => step(name, service(name, 1)))).catch(async (error) => {
        for (const name of ["first", "second"]) await sleep(name, 1);
        throw error;
      }),
    );
    await result();
    expect(effects).toEqual(["a", "b", "c"]);
  });

  test.for(["attempts", "fail"])(
    "and that is final by %s is never repeated, at whichever write the worker dies",
    async (how) => {
      for (let fatalWrite = 1; fatalWrite <= 9; fatalWrite += 1) {
        const { world, work, workApart, result } = await withServices();
        const effects = [];
        const handle = ({ step, fail }) => {
          const ship = () => (effects.push("ship"), how === "fail" ? fail("no") : Promise.reject(new Error("no")));
          return step("ship", ship, ...(how === "fail" ? [] : [{ attempts: 1 }])).finally(() =>
            step("refund", () => effects.push("refund")),
          );
        };
        const { client, kill } = workApart(handle);
        let writes = 0;
        client.intercept = ({ command }, apply) => (command && ++writes === fatalWrite ? (kill(), never()) : apply());
        await world.advance(100);
        work(handle);
        await expect(result()).rejects.toThrow("the job is dead: no");
        expect(effects.join()).toMatch(/^(ship,)+(refund,?)+$/);
      }
    },
  );
});

describe("a step that still runs when its handler throws", () => {
  test.for(["another failure", "a sleep in Promise.all", "an unawaited sleep"])(
    "is stored, also after %s",
    async (after) => {
      const { world, work, result, service, effects } = await withServices();
      work(({ step, sleep }) => {
        const pause = after !== "another failure" && sleep("s", 1_000);
        return Promise.all([
          step("charge", () => wait(world, 14_000).then(service("charge"))),
          step("reserve", () => wait(world, 9_000).then(service("reserve", 1))),
          after === "a sleep in Promise.all" && pause,
        ]);
      });
      await result();
      expect(effects).toEqual(["charge", "reserve"]);
    },
  );

  test("is reported if it has lost against a sleep, and ignores its signal", async () => {
    const { world, work, pass, errors } = await withJob({ attempts: 1 });
    work(({ step, sleep, fail }) =>
      Promise.race([step("charge", () => wait(world, 9_000)), sleep("s", 1_000)]).then(() => fail("slow")),
    );
    await pass(1);
    expect(errors).toEqual(["slow", expect.stringContaining('"charge" has succeeded after')]);
  });
});

describe("a finished step that a later run leaves out (QW8)", () => {
  test("is not reported while untracked work still leads to the step", async () => {
    const { world, work, result, errors } = await withJob();
    work(({ step, sleep, attempt }) => {
      const other = async () =>
        void (await (attempt === 1
          ? wait(world, 20_000).then(() => Promise.reject(new Error("no")))
          : sleep("s", LONG_MS)));
      return Promise.all([wait(world, 15_000).then(() => step("a", () => 1)), other()]);
    });
    await result();
    expect(leftOut(errors)).toEqual([]);
  });

  const before = async ({ step, sleep }) => {
    await step("charge", () => step("inner", () => 1));
    await sleep("trial", LONG_MS);
  };
  const DEPLOYS = {
    "changes nothing": [before, []],
    "inserts a sleep": [(context) => context.sleep("new", 1).then(() => before(context)), []],
    "fails once before its steps": [
      (context) => (context.attempt === 1 ? Promise.reject(new Error("no")) : before(context)),
      [],
    ],
    "removes a step": [({ sleep }) => sleep("trial", 1), ['"charge"']],
    "renames a sleep": [
      ({ step, sleep }) => step("charge", () => 1).then(() => sleep("test", 10 * LONG_MS)),
      ['"trial"'],
    ],
    "removes everything": [() => 1, ['"charge", "trial"']],
    "gives up at once": [({ fail }) => fail("no"), ['"charge", "trial"']],
  };

  test.for(Object.keys(DEPLOYS))("is reported after a deploy that %s", async (deploy) => {
    const { world, work, pass, errors } = await withJob();
    const old = work(before);
    await pass(1);
    await world.settle(old.close());
    work(DEPLOYS[deploy][0]);
    await pass(3);
    expect(leftOut(errors)).toEqual(DEPLOYS[deploy][1]);
  });

  test.for(["the handler", "a step"])("of %s after a failure is reported with a code and the names", async (scope) => {
    const { work, result, service } = await withServices();
    const reports = [];
    const mail = service("mail", 1);
    let runCount = 0;
    const ship = async ({ step }) => {
      if (++runCount === 1) await step("refund", () => 1);
      await step("mail", mail);
    };
    work((context) => (scope === "a step" ? context.step("outer", () => ship(context), {}) : ship(context)), {
      onError: (error, failure) => failure ?? reports.push(error),
    });
    await result();
    expect(reports).toMatchObject([{ code: "conflict", details: { id: "a", leftOut: '"refund"' } }]);
  });
});

describe("a time limit", () => {
  test("ends each attempt of its step, and aborts the signal of that attempt alone", async () => {
    const { world, work, result, errors } = await withJob({ backoff: { delayMs: 0 } });
    const signals = [];
    work(async (context) => {
      const run = ({ signal }) => (signals.push(signal) < 3 ? never() : context.signal === signal);
      return [await context.step("call", run, { timeoutMs: 500 }), context.signal.aborted];
    });
    expect([await result(), world.clock.nowMs()]).toEqual([[true, false], 1_000]);
    await world.advance(1_000);
    expect(signals.map(({ reason }) => reason?.code)).toEqual(["timeout", "timeout", undefined]);
    expect(errors).toEqual(Array(2).fill('the step "call" took longer than 500 ms'));
  });

  test("keeps a function that outlasts it from running further steps", async () => {
    const { world, work, result, service, effects } = await withServices();
    work(async ({ step }) => {
      const slow = () => wait(world, 900).then(() => step("late", service("late")));
      await step("call", slow, { timeoutMs: 500, attempts: 1 }).catch(() => wait(world, 1_000));
    });
    await result();
    expect(effects).toEqual([]);
  });

  test("passes a cancellation on to the signal of its step", async () => {
    const { world, queue, work } = await withJob();
    let given;
    work(({ step }) => step("call", ({ signal }) => ((given = signal), never()), { timeoutMs: 5_000 }));
    await world.advance(100);
    await world.settle(queue.cancel("a"));
    await world.advance(100);
    expect(given.reason.code).toBe("conflict");
  });

  const tooSlow = () => Promise.reject(new Error("too slow"));
  const RACES = {
    around: ({ step, sleep }, call) => Promise.race([step("call", call), sleep("limit", 3_000).then(tooSlow)]),
    inside: ({ step, sleep }, call) =>
      step("call", () => Promise.race([call(), sleep("limit", 3_000).then(tooSlow)]), {}),
    wrapped: ({ step, sleep }, call) =>
      Promise.race([step("call", call), (async () => tooSlow(await sleep("limit", 3_000)))()]),
  };

  test.for([
    ["around", "hangs", 2],
    ["around", "fails", 2],
    ["inside", "hangs", 2],
    ["inside", "fails", 2],
    ["wrapped", "hangs", 2],
    ["wrapped", "fails", 3],
  ])("made with Promise.race (%s) restarts when a step that %s is retried (QW9)", async ([race, first, callCount]) => {
    const { world, work, result } = await withJob({ backoff: { delayMs: LONG_MS } });
    let calls = 0;
    const call = () => (++calls > 1 ? wait(world, 300) : first === "hangs" ? never() : tooSlow());
    work((context) => RACES[race](context, call));
    await result();
    expect(calls).toBe(callCount);
  });

  test("made with Promise.race restarts even if the job was in the wait queue for that sleep (QW9)", async () => {
    const { world, work, result } = await withJob();
    let calls = 0;
    const retry = { backoff: { delayMs: 1.5 * LONG_MS, delayMsMax: 1.5 * LONG_MS } };
    work(({ step, sleep }) =>
      Promise.race([step("call", () => ++calls === 1 && tooSlow(), retry), sleep("limit", LONG_MS).then(tooSlow)]),
    );
    await result();
    expect(world.clock.nowMs()).toBe(1.5 * LONG_MS);
  });

  test("made with Promise.race does not restart once a fallback step has begun (QW9)", async () => {
    const { work, result, service, effects } = await withServices();
    work(async (context) => {
      const call = () => context.attempt > 1 || never();
      await RACES.around(context, call).catch(() => context.step("fallback", service("fallback", 1)));
    });
    await result();
    expect(effects).toEqual(["fallback"]);
  });
});

describe("after fail (QW10)", () => {
  test("the steps, retries and sleeps in catch and finally run, and the failed step does not", async () => {
    const { work, result, service, effects } = await withServices();
    work(async ({ step, sleep, fail }) => {
      const ship = () => step("ship", () => (effects.push("try"), fail("no address")), { attempts: 5 });
      try {
        await ship().catch(ship);
      } catch {
        await sleep("grace", LONG_MS);
        await step("refund", service("refund", 1), {});
      } finally {
        await step("close", service("close"));
      }
    });
    await expect(result()).rejects.toThrow("the job is dead: no address");
    expect(effects).toEqual(["try", "refund", "close"]);
  });

  test("a refund that fails is reported, and dead.retry repeats only the refund", async () => {
    const { work, result, service, effects, errors, retry } = await withServices();
    work(({ step, fail }) =>
      step("ship", () => (effects.push("try"), fail("no address"))).catch(() => step("refund", service("refund", 1))),
    );
    await expect(result()).rejects.toThrow("no address");
    await retry();
    await expect(result()).rejects.toThrow("no address");
    expect([effects, errors]).toEqual([
      ["try", "refund"],
      ["refund is down", "no address", "no address"],
    ]);
  });
});

test("a result without a JSON form is rejected, and neither its step nor a fallback step runs again (QW10)", async () => {
  const { work, result, service, effects, errors, retry } = await withServices();
  work(({ step }) =>
    step("post", () => (effects.push("post"), 1n), { attempts: 3 }).catch(() => step("other", service("other"))),
  );
  await expect(result()).rejects.toThrow(/step "post" cannot be stored.*response\.data/);
  await retry();
  await result();
  expect([effects, errors.at(-1)]).toEqual([["post"], expect.stringContaining("returns undefined")]);
});
