import { describe, expect, test } from "vitest";
import { LONG_MS, MINUTE_MS, withJob } from "./sleep-world.ts";

const EACH_MINUTE = { backoff: { delayMs: MINUTE_MS, delayMsMax: MINUTE_MS } };
const fail = () => Promise.reject(new Error("no"));

class Declined extends Error {
  status = 402;
  request = { error: this };
}

/** Renames the class in the stored failure, as if another process had thrown it. */
async function forgetClass(world) {
  await world.advance(1);
  const key = (await world.keys()).find((each) => each.includes("/notes/"));
  const note = Buffer.from((await world.store.get({ key })).entry.value).toString();
  await world.store.write({ kind: "set", key, value: Buffer.from(note.replaceAll("Declined", "Unknown")) });
}

describe("a step with its own attempts", () => {
  test("lets ten parts fail once each, and uses no attempt of the job", async () => {
    const { world, queue, work, result, errors } = await withJob(EACH_MINUTE);
    let calls = 0;
    work(async ({ step, attempt }) => {
      for (let part = 0; part < 10; part += 1) {
        await step(`part ${part}`, () => ++calls % 2 === 1 && fail(), { attempts: 2 });
      }
      return attempt;
    });
    await world.advance(1);
    const job = await queue.get("a");
    expect([job.state, job.waitsFor.kind, job.error.message, job.sleeps]).toEqual([
      "delayed",
      "backoff",
      "no",
      undefined,
    ]);
    expect([await result(), calls, errors.length, world.clock.nowMs()]).toEqual([1, 20, 10, 10 * MINUTE_MS]);
  });

  test("makes the job dead after its last attempt, and dead.retry gives it new ones", async () => {
    const { world, queue, work, result } = await withJob();
    let calls = 0;
    work(({ step }) => step("s", () => (++calls < 8 ? fail() : calls), { attempts: 4 }));
    await expect(result()).rejects.toThrow("the job is dead: no");
    expect(calls).toBe(4);
    await world.settle(queue.dead.retry("a"));
    expect(await result()).toBe(8);
  });

  test("has its backoff ended by a wake, which does not end the sleep beside it", async () => {
    const { work, wake, note, events, pass, result } = await withJob({ backoff: { delayMs: 9 * MINUTE_MS } });
    work(async ({ step, sleep }) => {
      await Promise.all([sleep("s", 5 * MINUTE_MS), step("t", () => (note("try"), events.length === 1 && fail()), {})]);
      note("end");
    });
    await pass(1);
    await wake({ sleep: false });
    await result();
    expect(events).toEqual(["try at 0", "try at 1", "end at 5"]);
  });
});

describe("a caught failure (QW6)", () => {
  test.for(["one name", "ten names"])(
    "is not repeated after a sleep: ten tries under %s make ten calls",
    async (names) => {
      const { work, result } = await withJob();
      let calls = 0;
      work(async ({ step, sleep }) => {
        for (let round = 0; ; round += 1) {
          try {
            const charge = () => (++calls < 10 ? Promise.reject(new Declined("no", { cause: 7 })) : round);
            return await step(names === "one name" ? "try" : `try ${round}`, charge);
          } catch (error) {
            if (!(error instanceof Declined && error.status === 402 && error.cause === 7)) return "another error";
            await sleep(`wait ${round}`, LONG_MS);
          }
        }
      });
      expect([await result(), calls]).toEqual([9, 10]);
    },
  );

  test("stays when a later step fails the attempt", async () => {
    const { work, note, events, result } = await withJob();
    work(async ({ step, sleep, attempt }) => {
      await step("card", () => (note("card"), fail())).catch(() => step("invoice", () => note("invoice")));
      await sleep("s", LONG_MS);
      await step("ship", () => (note("ship"), attempt === 1 && fail()));
    });
    await result();
    expect(events).toEqual(["card at 0", "invoice at 0", "ship at 3", "ship at 3"]);
  });

  const REACTIONS = {
    "throws another error": fail,
    "throws it as a cause": (_, cause) => Promise.reject(new Error("outer", { cause })),
    "throws it among others": (_, error) => Promise.reject(new AggregateError([error])),
    snoozes: ({ snooze }) => snooze(MINUTE_MS),
    "sleeps and rethrows": ({ sleep }, error) => sleep("s", LONG_MS).then(() => Promise.reject(error)),
  };

  test.for(Object.keys(REACTIONS))("is tried again if the handler then %s", async (reaction) => {
    const { work, result } = await withJob();
    let calls = 0;
    work(async (context) => {
      await context.step("t", () => ++calls > 1 || fail()).catch((error) => REACTIONS[reaction](context, error));
      return context.step("next", () => calls);
    });
    expect(await result()).toBe(2);
  });

  test.for(Object.keys(REACTIONS))("is final if the handler begins another step and %s", async (reaction) => {
    const { work, pass, errors } = await withJob();
    let calls = 0;
    work((context) =>
      context
        .step("t", () => ++calls > 1 || fail())
        .catch((error) => context.step("log", () => 1).then(() => REACTIONS[reaction](context, error))),
    );
    await pass(10);
    expect([calls, errors.join()]).toEqual([1, expect.stringMatching(/step "t".*repeatFailedSteps/)]);
  });

  test("whose class the next process does not know costs no attempt when it is rethrown", async () => {
    const { world, work, result, errors } = await withJob({ attempts: 1 });
    let calls = 0;
    work(({ step, sleep }) =>
      step("t", () => (calls++, Promise.reject(new Declined("no")))).catch((error) =>
        error instanceof Declined ? sleep("s", LONG_MS) : Promise.reject(error),
      ),
    );
    await forgetClass(world);
    await result();
    expect([calls, errors, world.clock.nowMs()]).toEqual([2, [expect.stringContaining("another path")], LONG_MS]);
  });

  test.for(["it", "its cause"])(
    "of an unknown class is final if the handler undoes its work and throws %s",
    async (what) => {
      const { world, queue, work, pass } = await withJob();
      let calls = 0;
      const charge = () => (calls++, Promise.reject(new Declined("no", { cause: new Declined("inner") })));
      work(({ step, sleep }) =>
        step("charge", charge, { attempts: 1 }).catch(async (error) => {
          await sleep("grace", LONG_MS);
          await step("undo", () => 1);
          const thrown: Error = what === "it" ? error : error.cause;
          throw thrown;
        }),
      );
      await forgetClass(world);
      await pass(4);
      expect([calls, (await queue.get("a")).state]).toEqual([1, "dead"]);
    },
  );

  test("keeps the values of getters, and the members of an AggregateError", async () => {
    class Refused extends Error {
      #status = 402;
      get status() {
        return this.#status;
      }
    }
    const { work, result, errors } = await withJob();
    work(async ({ step, sleep }) => {
      const error = await step("t", () => Promise.reject(new AggregateError([new Refused("no")]))).catch(
        (thrown) => thrown,
      );
      await sleep("s", LONG_MS);
      return error.errors.map(({ message, status }) => [message, status]);
    });
    expect([await result(), errors]).toEqual([[["no", 402]], []]);
  });
});
