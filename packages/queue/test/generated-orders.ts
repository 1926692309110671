/**
 * Runs generated orders through a saga that charges, ships, and refunds if the shipment fails. Meanwhile workers are
 * killed, deploys rename steps, and an operator retries the dead jobs.
 */
import { World } from "@aspenjs/test-world";
import { wait } from "./generated-handlers.ts";
import { TTL_MS, workWithStops } from "./stopped-workers.ts";

const OPTIONS = { attempts: 3, backoff: { delayMs: 1_000 }, keep: { completed: { count: 9 } } };
const STEP_MS = 200;
const WAITS_MS = [0, 500, 90_000];
const STEP_NAMES = ["charge", "ship", "refund", "notify"];

/** What the `catch` block does after the refund. */
const ENDS = {
  returns: () => undefined,
  rethrows: (error) => Promise.reject(error),
  "throws it as a cause": (cause) => Promise.reject(new Error("refunded", { cause })),
  "throws it among others": (error) => Promise.reject(new AggregateError([error])),
  "throws its own error": () => Promise.reject(new Error("refunded")),
  "passes it to fail": (error, { fail }) => fail(error),
  "snoozes once": (_error, { snooze }, isFirstCall) => isFirstCall("snooze") && snooze(1_000),
};

export function generateOrder(random) {
  const pick = (choices) => choices[random.below(choices.length)];
  return {
    end: pick(Object.keys(ENDS)),
    failures: { charge: random.below(2), ship: random.below(4), refund: random.below(2), notify: random.below(2) },
    shipOptions: pick([undefined, undefined, { attempts: 2 }]),
    /** Whether the saga is the function of a step. */
    isNested: random.below(4) === 0,
    coolOffMs: pick(WAITS_MS),
    graceMs: pick(WAITS_MS),
  };
}

async function handleOrder(order, context, { act, isFirstCall }) {
  const pause = (name, delayMs) => delayMs > 0 && context.sleep(name, delayMs);
  const saga = async () => {
    await act("charge");
    await pause("cool-off", order.coolOffMs);
    try {
      await act("ship", order.shipOptions);
    } catch (error) {
      await act("refund");
      await pause("grace", order.graceMs);
      await ENDS[order.end](error, context, isFirstCall);
    }
  };
  await (order.isNested ? context.step("saga", saga) : saga());
  await act("notify");
}

/**
 * Returns what has happened to the order. A worker may die before it has stored a result, so the services take a call
 * for a repetition until a handler has received that result, as they would with an idempotency key.
 */
export async function recordOrder(order, random) {
  const world = new World();
  const [history, effects] = [[], []];
  const [calls, unconfirmed] = [new Map(), new Set()];
  const countCall = (name) => calls.set(name, (calls.get(name) ?? 0) + 1).get(name);
  const callService = (service) => {
    if (unconfirmed.has(service)) return;
    if (countCall(service) <= order.failures[service]) throw new Error(`${service} is unavailable`);
    unconfirmed.add(service);
    effects.push(service);
  };
  let names = Object.fromEntries(STEP_NAMES.map((name) => [name, name]));
  const work = (client) => {
    const deployed = names;
    const handler = (_job, context) => {
      const act = async (service, options) => {
        const run = () => (
          history.push(`call ${deployed[service]}`),
          callService(service),
          wait(client.clock, STEP_MS)
        );
        await context.step(deployed[service], run, options);
        if (!context.signal.aborted) unconfirmed.delete(service);
      };
      return handleOrder(order, context, { act, isFirstCall: (name) => countCall(name) === 1 });
    };
    const onError = ({ message }) => history.push(`error: ${message}`);
    return client.co.queue("q", OPTIONS).work(handler, { ttlMs: TTL_MS, onError });
  };
  const onStop = () => {
    const renamed = STEP_NAMES[random.below(2 * STEP_NAMES.length)];
    history.push(renamed === undefined ? "restart" : `rename ${renamed}`);
    if (renamed !== undefined) names = { ...names, [renamed]: `${names[renamed]}'` };
  };
  const queue = world.client().co.queue("q", OPTIONS);
  await world.settle(queue.add(0, { id: "order" }));
  const stopTimes = Array.from({ length: random.below(4) }, () => random.below(random.below(2) ? 3_000 : 100_000));
  workWithStops({ world, random, stopTimes, work, onStop });
  for (let round = 0; round < 3; round += 1) {
    await world.settle(queue.untilEmpty(), TTL_MS);
    const [dead] = await world.settle(queue.dead.list());
    // The retry of a job that has left out a step accepts its new path, which a careful operator does not do.
    if (dead === undefined || dead.error.includes("left out")) break;
    history.push("dead.retry");
    await world.settle(queue.dead.retry("order"));
  }
  await world.settle(queue.untilEmpty(), TTL_MS);
  return { history, effects, state: (await world.settle(queue.get("order"))).state };
}
