/** Which failed steps `dead.retry` repeats. */
import { describe, expect, test } from "vitest";
import { sleep as wait } from "./queue-world.ts";
import { KEEP, withJob } from "./sleep-world.ts";

const REPEAT = { repeatFailedSteps: true };

/**
 * A job whose `carrier` rejects every parcel until the job is dead. `retry` returns the state in which the job ends.
 */
async function withDeadJob(handlerOf, queueOptions = {}) {
  const job = await withJob({ attempts: 1, ...queueOptions });
  const { world, queue } = job;
  const effects = [];
  let isAccepted = false;
  const carrier = (name, refuse) => () => (isAccepted ? void effects.push(name) : refuse(new Error("no address")));
  const refund = ({ step }) => step("refund", () => void effects.push("refund"));
  const untilEnded = async () => (await world.settle(queue.untilEmpty()), (await queue.get("a")).state);
  job.work(handlerOf({ ...job, carrier, refund }));
  expect(await untilEnded()).toBe("dead");
  isAccepted = true;
  const retry = async (options) => (await world.settle(queue.dead.retry("a", options)), untilEnded());
  return { ...job, effects, retry, untilEnded };
}

const reject = (error) => Promise.reject(error);

describe("after fail in a step and a refund (QW6, QW10)", () => {
  const ENDS = {
    returns: () => undefined,
    "throws an error of its own": () => reject(new Error("refunded")),
    "calls fail with an error of its own": (_, { fail }) => fail(new Error("refunded")),
    sleeps: (_, { sleep }) => sleep("grace", 1_000),
    "throws the error": reject,
    "throws it as a cause": (cause) => reject(new Error("refunded", { cause })),
    "passes it to fail": (error, { fail }) => fail(error),
  };
  const saga =
    (end) =>
    ({ carrier, refund }) =>
    (context) =>
      context
        .step("ship", carrier("ship", context.fail), { attempts: 5 })
        .catch((error) => refund(context).then(() => end(error, context)));

  test.for(Object.keys(ENDS))("only repeatFailedSteps ships if the handler %s", async (end) => {
    const { retry, effects, errors } = await withDeadJob(saga(ENDS[end]));
    expect([await retry(), await retry({ repeatFailedSteps: false }), effects]).toEqual(["dead", "dead", ["refund"]]);
    expect(errors.slice(-2)).toEqual([expect.stringMatching(/step "ship".*repeatFailedSteps/), "no address"]);
    expect([await retry(REPEAT), effects]).toEqual(["completed", ["refund", "ship"]]);
    expect(errors.at(-1)).toMatch(/left out.*"refund"/);
  });

  test.for([0, 5_000].flatMap((lateMs) => ["directly", "in async functions"].map((how) => [lateMs, how])))(
    "a parcel that has failed %i ms later in a Promise.all, awaited %s, is not shipped either",
    async ([lateMs, how]) => {
      const { retry, effects } = await withDeadJob(({ world, carrier, refund }) => (context) => {
        const ship = (delayMs, number) =>
          context.step(`ship ${number}`, () => wait(world, delayMs).then(carrier(`ship ${number}`, context.fail)));
        const parcels = [0, lateMs].map(how === "directly" ? ship : async (...given) => void (await ship(...given)));
        return Promise.all(parcels).catch(() => refund(context));
      });
      expect([await retry(), effects]).toEqual(["dead", ["refund"]]);
      expect([await retry(REPEAT), effects]).toEqual(["completed", ["refund", "ship 0", "ship 1"]]);
    },
  );
});

describe("after a step has failed, and the handler has refunded and thrown the failure (QW6)", () => {
  const SAGAS = {
    catch: ({ step }, ship, refund) => step("ship", ship).catch((error) => refund().then(() => reject(error))),
    finally: ({ step }, ship, refund) => step("ship", ship).finally(refund),
    "a step around both": (context, ...rest) => context.step("saga", () => SAGAS.catch(context, ...rest)),
    "a retried step around both": (context, ...rest) => context.step("saga", () => SAGAS.catch(context, ...rest), {}),
  };

  test.for(Object.keys(SAGAS))("with %s, the job is dead at once, and only repeatFailedSteps ships", async (form) => {
    const { queue, retry, effects, errors } = await withDeadJob(
      ({ carrier, refund }) =>
        (context) =>
          SAGAS[form](context, carrier("ship", reject), () => refund(context)),
      { attempts: 5 },
    );
    expect(await queue.dead.list()).toMatchObject([{ attempts: 1, error: expect.stringMatching(/^no address/) }]);
    expect(errors[0]).toMatch(/step "ship".*attempts.*repeatFailedSteps/);
    expect([await retry(), effects]).toEqual(["dead", ["refund"]]);
    expect([await retry(REPEAT), effects]).toEqual(["completed", ["refund", "ship"]]);
  });

  test("a parcel that fails during the refund is not shipped either", async () => {
    const { retry, effects } = await withDeadJob(({ world, carrier, refund }) => (context) => {
      const ship = async (delayMs) =>
        void (await context.step(`ship ${delayMs}`, () => wait(world, delayMs).then(carrier(delayMs, reject))));
      const slowRefund = () => refund(context).then(() => wait(world, 9_000));
      return Promise.all([0, 5_000].map(ship)).finally(slowRefund);
    });
    expect([await retry(), effects]).toEqual(["dead", ["refund"]]);
  });

  test("a refund that has failed too is retried with the job", async () => {
    const { work, result, note, events } = await withJob();
    work(({ step, attempt }) =>
      step("ship", () => (note("ship"), reject(new Error("no address")))).catch(async (error) => {
        await step("refund", () => (attempt > 1 ? note("refund") : reject(new Error("busy")))).catch(() => undefined);
        return reject(error);
      }),
    );
    await expect(result()).rejects.toThrow("no address");
    expect(events).toEqual(["ship at 0", "refund at 0"]);
  });
});

test.for([
  ["an unknown field of list", (dead) => dead.list({ state: "dead" })],
  ["an unknown field of retry", (dead) => dead.retry("a", { repeatSteps: true })],
  ["an unknown field of retryAll", (dead) => dead.retryAll({ ids: [] })],
  ["an unknown field of remove", (dead) => dead.remove("a", { olderThanMs: 1 })],
  ["an empty list in retryAll", (dead) => dead.retryAll([])],
  ["an empty list of errors", (dead) => dead.retryAll({ error: [] })],
  ["an empty error", (dead) => dead.retryAll({ error: "" })],
  ["a time of null in retry", (dead) => dead.retry("a", { failedAtMs: null })],
  ["a time of null in remove", (dead) => dead.remove("a", { failedAtMs: null })],
  ["an unknown field of wake", (_, queue) => queue.wake("a", { name: "nap" })],
  ["an empty list of sleeps", (_, queue) => queue.wake("a", { sleep: [] })],
  ["an empty name of a sleep", (_, queue) => queue.wake("a", { sleep: "" })],
])("%s is refused, and the job stays dead", async ([, call]) => {
  const { world, queue } = await withDeadJob(({ carrier }) => carrier("ship", reject));
  await expect(world.settle(call(queue.dead, queue))).rejects.toMatchObject({ code: "invalid_request" });
  expect((await queue.get("a")).state).toBe("dead");
});

test("dead.list returns all dead jobs unless it has a limit", async () => {
  const { world, queue, untilEnded } = await withDeadJob(() => () => reject(new Error("no")));
  await world.settle(queue.addMany(Array(150).fill("job")));
  await untilEnded();
  expect([(await queue.dead.list()).length, (await queue.dead.list({ limit: 7 })).length]).toEqual([151, 7]);
});

test("QW6: dead.retry repeats a step that has called fail, if the handler has begun no other step", async () => {
  const { retry, effects } = await withDeadJob(
    ({ carrier }) =>
      ({ step, fail }) =>
        step("ship", carrier("ship", fail)).catch(() => "swallowed"),
  );
  expect([await retry(), effects]).toEqual(["completed", ["ship"]]);
});

test("QW6: no failed member of a Promise.all is repeated after a refund, even if a later step makes the job dead", async () => {
  const { retry, effects } = await withDeadJob(({ carrier, refund }) => async (context) => {
    const { step } = context;
    await Promise.all(["x", "y"].map((name) => step(name, carrier(name, reject)))).catch(() => refund(context));
    await step("mail", carrier("mail", reject));
  });
  expect([await retry(), effects]).toEqual(["completed", ["refund", "mail"]]);
});

describe("repeatFailedSteps", () => {
  const batch =
    (count, isFailing) =>
    ({ carrier }) =>
    async ({ step }) => {
      let failedCount = 0;
      for (let number = 0; number < count; number += 1) {
        const send = carrier(number, isFailing(number) ? reject : () => undefined);
        await step(`mail ${number}`, send).catch(() => (failedCount += 1));
      }
      if (failedCount > 0) throw new Error(`${failedCount} mails have failed`);
    };
  const twoOfTen = batch(10, (number) => number === 3 || number === 6);

  test("of retryAll repeats the failed steps of a batch, and no others", async () => {
    const { world, queue, retry, effects, untilEnded } = await withDeadJob(twoOfTen);
    expect([await retry(), effects]).toEqual(["dead", []]);
    expect(await world.settle(queue.dead.retryAll(REPEAT))).toBe(1);
    expect([await untilEnded(), effects]).toEqual(["completed", [3, 6]]);
  });

  test("repeats more steps than one transaction can change", async () => {
    const { retry, effects } = await withDeadJob(batch(1_300, (number) => number > 0));
    expect([await retry(REPEAT), effects.length]).toEqual(["completed", 1_299]);
  });

  test("changes nothing while another job has the id", async () => {
    const { world, queue, retry, effects } = await withDeadJob(twoOfTen);
    await world.settle(queue.add("other", { id: "a", delayMs: 60_000 }));
    await expect(retry(REPEAT)).rejects.toMatchObject({ code: "conflict" });
    await world.settle(queue.remove("a"));
    expect([await retry(), effects]).toEqual(["dead", []]);
  });

  test("awaits a failed child again, and keeps the result of another", async () => {
    const { world, client, retry, result } = await withDeadJob(({ client: { co }, carrier }) => {
      const children = co.queue("children", { ...KEEP, attempts: 1 });
      children.work((name) => (name === "good" ? name : carrier(name, reject)()), { onError: () => undefined });
      return async ({ step }) => {
        await step("add", () => children.addMany(["good", "bad"], (id) => ({ id })));
        const good = await children.result("good");
        await children.result("bad").catch(() => step("log", () => 1).then(() => reject(new Error("incomplete"))));
        return good;
      };
    });
    const children = client.co.queue("children", KEEP);
    await world.settle(children.clear({ states: ["completed"] }));
    await world.settle(children.dead.retry("bad"));
    expect([await retry(), await retry(REPEAT), await result()]).toEqual(["dead", "completed", "good"]);
  });

  test("retries a job without steps, and must be true or false", async () => {
    const { queue, retry } = await withDeadJob(({ carrier }) => carrier("ship", reject));
    const refusal = { code: "invalid_request", message: "repeatFailedSteps must be true or false" };
    await expect(retry({ repeatFailedSteps: "false" })).rejects.toMatchObject(refusal);
    await expect(queue.dead.retryAll({ repeatFailedSteps: 1 })).rejects.toMatchObject(refusal);
    expect(await retry(REPEAT)).toBe("completed");
  });
});
