/** Steps that do not begin, because they could contradict the job's journal (QW15, QW16). */
import { AspenError } from "@aspenjs/runtime";
import { describe, expect, test } from "vitest";
import { sleep as wait } from "./queue-world.ts";
import { KEEP, LONG_MS, withJob } from "./sleep-world.ts";

const refuse = () => Promise.reject(new Error("no"));

/**
 * A job whose handlers get `act`, which runs a step that adds its name to `effects`. The steps in `failing` throw.
 * `deploy` replaces the worker, and like `retry` returns the state of the job after some minutes.
 */
async function withDeploys(queueOptions) {
  const job = await withJob(queueOptions);
  const { world, queue } = job;
  const [effects, failing] = [[], new Set()];
  const stateAfter = async (minutes) => (await job.pass(minutes), (await queue.get("a")).state);
  let worker;
  const deploy = async (handler, minutes = 4) => {
    if (worker !== undefined) await world.settle(worker.close());
    worker = job.work((context) => {
      const act = (name) => context.step(name, () => (failing.has(name) ? refuse() : void effects.push(name)));
      return handler({ ...context, act, world });
    });
    return stateAfter(minutes);
  };
  const retry = async (options) => (await world.settle(queue.dead.retry("a", options)), stateAfter(1));
  return { ...job, effects, failing, deploy, retry };
}

/** A handler that makes these calls one after the other. A name that begins with `z` is a long sleep. */
const sequence =
  (names) =>
  async ({ act, sleep }) => {
    for (const name of names.split(" ")) await (name.startsWith("z") ? sleep(name, LONG_MS) : act(name));
  };

describe("a new step in a run that has left out a finished one (QW15)", () => {
  test.for([
    ["renames a step", "pay mail z receipt", "pay", '"charge", "mail"'],
    ["renames the last finished step", "charge send z receipt", "send", '"mail"'],
    ["adds a step in front", "check charge mail z receipt", "check", '"charge", "mail"'],
    ["removes a step", "mail z receipt", "receipt", '"charge"'],
    ["renames a step and moves it behind the sleep", "mail z pay", "pay", '"charge"'],
  ])("does not begin after a deploy that %s, until dead.retry accepts that", async ([, names, step, leftOut]) => {
    const { queue, deploy, retry, effects, errors } = await withDeploys();
    await deploy(sequence("charge mail z receipt"), 1);
    expect([await deploy(sequence(names)), effects]).toEqual(["dead", ["charge", "mail"]]);
    expect(errors).toEqual([expect.stringMatching(new RegExp(`"${step}".*steps ${leftOut};.*dead.retry`))]);
    expect(await queue.dead.list()).toMatchObject([{ attempts: 1, reason: { code: "conflict" } }]);
    expect([await retry(), effects[2], errors.length]).toEqual(["completed", step, 1]);
  });

  test.for([
    ["adds a step behind the finished ones", "charge mail check z receipt", ["check", "receipt"]],
    ["reorders the finished steps", "mail charge z receipt", ["receipt"]],
    ["removes the sleep", "charge mail receipt", ["receipt"]],
  ])("is not the result of a deploy that %s", async ([, names, added]) => {
    const { deploy, effects } = await withDeploys();
    await deploy(sequence("charge mail z receipt"), 1);
    expect([await deploy(sequence(names)), effects]).toEqual(["completed", ["charge", "mail"].concat(added)]);
  });

  const PLACES = {
    "inside a step": (context, handler) => context.step("outer", () => handler(context)),
    "inside a step that is renamed too": (context, handler, name) => context.step(`do ${name}`, () => handler(context)),
    "after a race that a sleep has lost": (context, handler) =>
      Promise.race([context.step("quote", () => 1), context.sleep("limit", 9 * LONG_MS)]).then(() => handler(context)),
    "before a catch with a refund": (context, handler) =>
      handler(context).catch((error) => (error.message === "no" ? Promise.reject(error) : context.act("refund"))),
  };

  test.for(Object.keys(PLACES))(
    "does not begin %s, also after the retry of a job that died of another error",
    async (place) => {
      const { deploy, retry, effects, failing, errors } = await withDeploys({ attempts: 1 });
      const handlerOf = (name) => (context) => PLACES[place](context, sequence(`${name} mail`), name);
      failing.add("mail");
      expect(await deploy(handlerOf("charge"))).toBe("dead");
      failing.clear();
      await deploy(handlerOf("pay"));
      expect([await retry({ repeatFailedSteps: true }), effects]).toEqual(["dead", ["charge"]]);
      expect(errors.at(-1)).toContain('left out the finished steps "charge"');
      expect([await retry(), effects]).toEqual(["completed", ["charge", "pay", "mail"]]);
    },
  );

  test("does not begin under a new name if its failure was final, and the refund has not succeeded yet", async () => {
    const { deploy, effects, failing } = await withDeploys({ backoff: { delayMs: LONG_MS, delayMsMax: LONG_MS } });
    failing.add("ship").add("refund");
    await deploy(({ act }) => act("ship").catch(() => act("refund")), 1);
    expect([await deploy(({ act }) => act("send").catch(() => act("refund"))), effects]).toEqual(["dead", []]);
  });

  test("does not begin after a race that an awaited result has lost", async () => {
    const { world, client, deploy, effects } = await withDeploys();
    const answers = client.co.queue("answers", KEEP);
    await world.settle(answers.add("never", { id: "b" }));
    const handlerOf = (name) => async (context) => {
      await Promise.race([answers.result("b"), context.sleep("limit", 10)]);
      await sequence(`${name} z`)(context);
    };
    await deploy(handlerOf("charge"), 1);
    expect([await deploy(handlerOf("pay")), effects]).toEqual(["dead", ["charge"]]);
  });

  test("is not needed once the deploy is undone", async () => {
    const { deploy, retry, effects } = await withDeploys();
    await deploy(sequence("charge z receipt"), 1);
    await deploy(sequence("pay z receipt"));
    await deploy(sequence("charge z receipt"));
    expect([await retry(), effects]).toEqual(["completed", ["charge", "receipt"]]);
  });

  test("does not begin after a second rename, although dead.retry has accepted the first", async () => {
    const { deploy, retry, effects } = await withDeploys();
    await deploy(sequence("charge mail z z2"), 1);
    await deploy(sequence("pay mail z z2"));
    expect(await retry()).toBe("delayed");
    expect([await deploy(sequence("pay send z z2")), effects]).toEqual(["dead", ["charge", "mail", "pay"]]);
  });

  test("is only reported if the finished step ran in a parallel branch", async () => {
    const { deploy, effects, errors } = await withDeploys();
    const handlerOf = (name) => (context) =>
      Promise.all([name, "mail"].map(context.act)).then(() => sequence("z")(context));
    await deploy(handlerOf("charge"), 1);
    expect([await deploy(handlerOf("pay")), effects]).toEqual(["completed", ["charge", "mail", "pay"]]);
    expect(errors).toEqual([expect.stringMatching(/"charge".*the job goes on/)]);
  });

  test("is not a failed step that the job repeats before it reaches its later steps", async () => {
    const { deploy, effects } = await withDeploys();
    const handler = async ({ step, act, attempt, world }) => {
      const early = step("early", () => attempt > 1 || refuse());
      await wait(world, 100);
      await act("late");
      await early;
    };
    expect([await deploy(handler), effects]).toEqual(["completed", ["late"]]);
  });
});

describe("a refunded order (QW6)", () => {
  const saga = (ship) => async (context) => {
    try {
      await ship(context);
    } catch {
      await Promise.all(["refund", "restock"].map(context.act));
      throw new Error("refunded");
    }
  };

  test("is not shipped by a retry if the step has failed because another client was closed", async () => {
    const { deploy, effects } = await withDeploys();
    const closed = new AspenError("shutting_down", "the client is closed");
    const handler = saga(({ step, attempt }) =>
      step("ship", () => (attempt === 1 ? Promise.reject(closed) : effects.push("ship"))),
    );
    expect([await deploy(handler), effects]).toEqual(["dead", ["refund", "restock"]]);
  });

  test("is not shipped in part by dead.retry if a second parcel has failed after the refund", async () => {
    const { deploy, retry, effects } = await withDeploys();
    const failing = new Set([10, 500]);
    const handler = saga(({ step, world }) =>
      Promise.all(
        [10, 500].map(async (delayMs) => {
          const ship = () => (failing.delete(delayMs) ? refuse() : effects.push("ship"));
          await step(`ship ${delayMs}`, () => wait(world, delayMs).then(ship));
        }),
      ),
    );
    expect([await deploy(handler), await retry(), effects]).toEqual(["dead", "dead", ["refund", "restock"]]);
  });
});

describe("a step after a read through tx (QW16)", () => {
  const READS = {
    get: (tx) => tx.get("balances/ada"),
    scan: (tx) => tx.scan("balances/"),
    "a view": (tx) => tx.namespace("bank").json().get("ada"),
  };

  test.for(Object.keys(READS))("with %s does not begin, also after dead.retry", async (read) => {
    const { world, work, queue, result, note, events } = await withJob();
    work(async ({ step, tx }) => {
      await READS[read](tx);
      await step("pay", () => note("pay")).catch(() => step("other", () => note("other")).catch(() => undefined));
      tx.put("balances/ada", "0");
    });
    await expect(result()).rejects.toThrow(/"pay".*through tx after the last step/);
    await world.settle(queue.dead.retry("a"));
    await expect(result()).rejects.toThrow(/"pay"/);
    expect([events, await world.keys("balances/")]).toEqual([[], []]);
  });

  test("does not begin inside the function of transact", async () => {
    const { world, client, work, result, note, events } = await withJob();
    work(({ step }) =>
      client.co.transact(async (tx) => {
        await tx.get("balances/ada");
        await step("pay", () => note("pay"));
        tx.put("balances/ada", "0");
      }),
    );
    await expect(result()).rejects.toThrow(/"pay".*"balances\/ada" through tx/);
    expect([events, await world.keys("balances/")]).toEqual([[], []]);
  });

  test("begins beside and after a call of transact, also from a callback that its function has left", async () => {
    const { world, client, work, result, note, events } = await withJob();
    work(async ({ step }) => {
      const act = (name) => step(name, () => note(name));
      let later = Promise.resolve();
      const read = async (tx) => {
        await tx.get("balances/ada");
        await wait(world, 100);
        later = wait(world, 500).then(() => act("after"));
      };
      await Promise.all([client.co.transact(read), wait(world, 50).then(() => act("beside"))]);
      await later;
    });
    await result();
    expect(events).toEqual(["beside at 0", "after at 0"]);
  });

  test("is replayed if it has finished, and a change through tx may precede any step", async () => {
    const { world, work, result, note, events } = await withJob();
    work(async ({ step, sleep, tx, attempt }) => {
      tx.add("count", 1);
      if (attempt > 1) await tx.get("balance");
      await step("pay", () => note("pay"));
      await tx.get("balance");
      await sleep("rest", 10);
      if (attempt === 1) await refuse();
    });
    await result();
    expect([events, await world.keys("count")]).toEqual([["pay at 0"], ["count"]]);
  });
});
