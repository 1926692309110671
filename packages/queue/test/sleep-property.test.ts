import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { World } from "@aspenjs/test-world";
import { amount } from "@aspenjs/workspace/amount";
import { expect, test } from "vitest";
import { generate, interpret, runOnPlainTimers, Services } from "./generated-handlers.ts";
import fc from "fast-check";

const OPTIONS = { attempts: 1_000, keep: { completed: { count: 1_000 } } };
/** The first seed kills a handler that awaits a result after it has caught a failure. */
const FOUND_SEEDS = [[950_188_900]];
const WORKER = { ttlMs: 86_400_000, onError: () => undefined };

/**
 * Runs a program as a job. Its process is killed or deployed at the given times, and is killed just before or after some
 * of its writes. The next process takes over in the same millisecond, so the times must be those of plain timers.
 */
async function runAsJob({ program, children }, wakes, stopTimes, random) {
  const world = new World();
  const services = new Services();
  const { co } = world.client();
  const [queue, childQueue] = [co.queue("q", OPTIONS), co.queue("children", OPTIONS)];
  childQueue.work((name) => name, WORKER);
  let current;
  // After two crashes without an outcome between them, a job waits for its trial, which plain timers would not do.
  let mayKill = true;
  const kill = async () => {
    const killed = current;
    mayKill = false;
    killed.client.pause();
    killed.client.cutOff();
    start();
    if (killed.leaseId !== undefined) await world.store.write({ kind: "leaseRevoke", leaseId: killed.leaseId });
  };
  const deploy = () => {
    void current.worker.close({ timeoutMs: 0 });
    start();
  };
  const start = () => {
    const client = world.client();
    const result = (id) => client.co.queue("children", OPTIONS).result(id);
    const call = (...given) => services.call(client.clock, ...given);
    const handler = (_, { step, sleep }) => interpret(program, { step, sleep, result, call });
    const own = (current = { client, worker: client.co.queue("q", OPTIONS).work(handler, WORKER) });
    client.intercept = async ({ command }, apply) => {
      const isFatal = own === current && command?.kind === "transaction" && random.below(12) === 0 && mayKill;
      const answer = isFatal && random.below(2) === 0 ? undefined : await apply();
      if (command?.kind === "leaseGrant") own.leaseId = answer.leaseId;
      if (isFatal) await kill();
      else if (own === current && answer.succeeded && command.success.some(({ kind }) => kind === "append")) {
        mayKill = true;
      }
      return answer;
    };
  };
  for (const { name, endMs } of children) await world.settle(childQueue.add(name, { id: name, delayMs: endMs }));
  await world.settle(queue.add(0, { id: "job" }));
  start();
  for (const { atMs, sleep } of wakes) world.clock.setTimer(atMs, () => void queue.wake("job", sleep && { sleep }));
  for (const atMs of stopTimes) {
    world.clock.setTimer(atMs, () => void (mayKill && random.below(3) > 0 ? kill() : deploy()));
  }
  const result = await world.settle(queue.result("job"), WORKER.ttlMs);
  expect((await world.keys("coordination/queue/q/")).filter((key) => /job-data|wakes/.test(key))).toEqual([]);
  return { result, endMs: world.clock.nowMs(), effects: services.effects };
}

test(
  "QW1, QW3: with crashes and wakes, a handler has the effects, the result and the times of plain timers",
  { timeout: 600_000 },
  async () => {
    const property = fc.asyncProperty(fc.noShrink(fc.noBias(fc.nat())), async (seed) => {
      const random = new SeededRandom(seed);
      const generated = generate(random);
      const { endMs } = (await runOnPlainTimers(generated, [])).outcome;
      const someTimes = () => Array.from({ length: random.below(5) }, () => 1 + random.below(endMs));
      const { sleeps } = generated;
      const wakes = someTimes().map((atMs) => ({ atMs, sleep: sleeps[random.below(2 * sleeps.length + 1)] }));
      const { hasTie, outcome } = await runOnPlainTimers(generated, wakes);
      fc.pre(!hasTie);
      expect(await runAsJob(generated, wakes, someTimes(), random)).toEqual(outcome);
    });
    await fc.assert(property, { numRuns: amount({ small: 150, large: 2_000 }), examples: FOUND_SEEDS });
  },
);
