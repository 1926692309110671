import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { World } from "@aspenjs/test-world";
import { amount } from "@aspenjs/helpers/amount";
import { expect, test } from "vitest";
import { generate, interpret, runOnPlainTimers, Services } from "./generated-handlers.ts";
import { TTL_MS, workWithStops } from "./stopped-workers.ts";
import * as fc from "fast-check";

const OPTIONS = { attempts: 1_000, keep: { completed: { count: 1_000 } } };
/** The first seed kills a handler that awaits a result after it has caught a failure. */
const FOUND_SEEDS = [[950_188_900, false]];
const WORKER = { ttlMs: TTL_MS, onError: () => undefined };

/**
 * Runs a generated handler as a job. A stopped process is replaced at once, so the times must be those of plain timers.
 */
async function runAsJob({ program, children }, wakes, stopTimes, random) {
  const world = new World();
  const services = new Services();
  const { co } = world.client();
  const [queue, childQueue] = [co.queue("q", OPTIONS), co.queue("children", OPTIONS)];
  childQueue.work((name) => name, WORKER);
  const hookCalls = [];
  const work = (client) => {
    const calls = [];
    hookCalls.push(calls);
    const hooks = { onStart: () => calls.push("("), onEnd: () => calls.push(")") };
    const result = (id) => client.co.queue("children", OPTIONS).result(id);
    const call = (...given) => services.call(client.clock, ...given);
    const handler = (_, { step, sleep }) => interpret(program, { step, sleep, result, call });
    return client.co.queue("q", OPTIONS).work(handler, { ...WORKER, ...hooks });
  };
  for (const { name, endMs } of children) await world.settle(childQueue.add(name, { id: name, delayMs: endMs }));
  await world.settle(queue.add(0, { id: "job" }));
  for (const { atMs, sleep } of wakes) world.clock.setTimer(atMs, () => void queue.wake("job", sleep && { sleep }));
  workWithStops({ world, random, stopTimes, work });
  const result = await world.settle(queue.result("job"), 10 * TTL_MS);
  expect((await world.keys("coordination/queue/q/")).filter((key) => /job-data|wakes/.test(key))).toEqual([]);
  // Starts and ends alternate. Only the last run of a process may lack its end, because the process may be killed.
  for (const calls of hookCalls) expect(calls.join("")).toMatch(/^(\(\))*\(?$/);
  return { result, endMs: world.clock.nowMs(), effects: services.effects };
}

test(
  "QW1, QW3: with crashes and wakes, a handler has the effects, the result and the times of plain timers",
  { timeout: 600_000 },
  async () => {
    const property = fc.property(
      fc.noShrink(fc.noBias(fc.nat())),
      fc.noShrink(fc.boolean()),
      async (seed, hasLongWaits) => {
        const random = new SeededRandom(seed);
        const generated = generate(random, hasLongWaits);
        const { endMs } = (await runOnPlainTimers(generated, [])).outcome;
        const someTimes = () => Array.from({ length: random.below(5) }, () => 1 + random.below(endMs));
        const { sleeps } = generated;
        const wakes = someTimes().map((atMs) => ({ atMs, sleep: sleeps[random.below(2 * sleeps.length + 1)] }));
        const { hasTie, outcome } = await runOnPlainTimers(generated, wakes);
        fc.pre(!hasTie);
        expect(await runAsJob(generated, wakes, someTimes(), random)).toEqual(outcome);
      },
    );
    await fc.assert(property, { numRuns: amount({ small: 150, large: 2_000 }), examples: FOUND_SEEDS });
  },
);
