/** Workers and producers whose calls overlap, arrive late or outlive a lease. */
import { bytes } from "@aspenjs/store-kit";
import { describe, expect, test } from "vitest";
import { listQueues } from "../src/internal.ts";
import { QUIET, setUp, sleep } from "./queue-world.ts";

const hang = () => new Promise(() => undefined);
const isClaim = ({ command }) => command?.success?.at(-1)?.isDueOnly === true;

/** Runs `action` between the next matching call's effect and its response. */
function afterNext(client, matches, action) {
  client.intercept = async (call, apply) => {
    if (!matches(call)) return apply();
    client.intercept = undefined;
    const result = await apply();
    await action();
    return result;
  };
}

describe("while the response to a claim is in flight", () => {
  test.each([0, 5_000])("a job that is added with a delay of %i ms is not missed", async (delayMs) => {
    const { world, client, queue } = setUp();
    const producer = world.client().co.queue("q");
    const seen = [];
    const worker = queue.work((job) => (job === "first" ? sleep(world, 100) : seen.push(job)));
    await world.advance();
    await world.settle(producer.add("first"));
    await world.advance(50);
    afterNext(client, isClaim, () => producer.add("second", { delayMs }).then(() => sleep(world, 10)));
    await world.advance(delayMs + 100);
    expect(seen).toEqual(["second"]);
    await world.settle(worker.close());
    await world.expectClean();
  });

  test("a worker that is paused beyond its lease does not start a job that another has taken", async () => {
    const { world, queue, drain } = setUp();
    await world.settle(queue.add(1));
    const paused = world.client();
    const seen = [];
    afterNext(paused, isClaim, () => paused.pause());
    const worker = paused.co.queue("q").work((job) => seen.push(job));
    await world.advance();
    expect(await drain((_, { attempt }) => attempt)).toEqual([2]);
    paused.resume();
    await world.advance(1_000);
    await world.settle(worker.close());
    expect(seen).toEqual([]);
    await world.expectClean();
  });

  test("a worker that is closed does not start the job", async () => {
    const { world, client, queue, drain } = setUp();
    await world.settle(queue.add(1));
    const seen = [];
    afterNext(client, isClaim, () => void worker.close());
    const worker = queue.work((job) => seen.push(job));
    await world.settle(worker.closed);
    expect([seen, await drain((_, { attempt }) => attempt)]).toEqual([[], [1]]);
  });
});

describe("a worker", () => {
  test("does not start a running job again after it has lost a response (QS2)", async () => {
    const { world, client, queue, drain } = setUp();
    await world.settle(queue.addMany([1_000, 10, 20]));
    const seen = [];
    const handle = (job) => {
      if (seen.push(job) === 2) client.failNext("after", isClaim);
      return sleep(world, job);
    };
    await drain(handle, { concurrency: 2 });
    expect(seen).toEqual([1_000, 10, 20]);
    await world.expectClean();
  });

  test("keeps the slot of a job whose transaction may run again", async () => {
    const { world, queue, drain } = setUp();
    await world.settle(queue.addMany([1, 2, 3, 4, 5, 6]));
    let [running, most] = [0, 0];
    const handle = async (_, { tx }) => {
      most = Math.max(most, ++running);
      tx.put("sum", `${(await tx.get("sum")) ?? ""}1`);
      await sleep(world, 100);
      running -= 1;
    };
    await drain(handle, { concurrency: 2 });
    expect(most).toBe(2);
  });

  test("takes over all jobs of a killed worker, and needs two writes for each possible poison job", async () => {
    const { world, client, queue, drain } = setUp();
    await world.settle(queue.addMany(Array(1_001).fill(0)));
    const killed = world.client();
    killed.co.queue("q").work(hang, { concurrency: 1_001 });
    await world.advance();
    killed.pause();
    expect(await drain(undefined, { concurrency: 1_001 })).toHaveLength(1_001);
    expect(client.calls.filter(({ command }) => command !== undefined).length).toBeLessThan(2 * 1_001 + 20);
  });

  test("does not rescue the jobs of a worker that has started since it listed the workers (QR1)", async () => {
    const { world, client, queue } = setUp();
    await world.settle(queue.add(1));
    const seen = [];
    const handle = (_, { attempt }) => sleep(world, 1_000).then(() => seen.push(attempt));
    client.intercept = async ({ method }, apply) => {
      if (method !== "scan") await sleep(world, 200);
      const result = await apply();
      if (method === "scan") await sleep(world, 100);
      return result;
    };
    const late = queue.work(handle);
    await world.advance(50);
    const first = world.client().co.queue("q").work(handle);
    await world.advance(3_000);
    client.intercept = undefined;
    await world.settle(Promise.all([late.close(), first.close()]));
    expect(seen).toEqual([1]);
  });

  test("stops watching a busy queue, and publishes its totals", async () => {
    const { world, client, queue } = setUp({ attempts: 1 });
    const handle = (job) => (job === "fails" ? Promise.reject(new Error("no")) : sleep(world, job));
    const worker = queue.work(handle, QUIET);
    await world.advance();
    const idleWatchCount = client.watches.size;
    await world.settle(queue.addMany([0, 0, "fails", 2_000, ...Array(300).fill(0)]));
    await world.advance(1_500);
    expect(client.watches.size).toBe(idleWatchCount - 1);
    expect(await listQueues(world.store)).toMatchObject([{ workers: [{ completed: 2, failed: 1 }] }]);
    await world.settle(queue.untilEmpty());
    await world.settle(worker.close());
    await world.expectClean(/dead/);
  });

  test("closes on time in an outage, and returns its job afterwards", async () => {
    const { world, client, queue } = setUp({}, { ttlMs: 3_600_000 });
    await world.settle(queue.add("job"));
    const worker = queue.work(() => new Promise(() => undefined));
    await world.advance();
    client.cutOff();
    const startMs = world.clock.nowMs();
    await world.settle(worker.close({ timeoutMs: 100 }), 3_600_000);
    expect(world.clock.nowMs() - startMs).toBe(2_100);
    client.reconnect();
    await world.settle(worker.closed);
    expect(await queue.counts()).toMatchObject({ waiting: 1, active: 0 });
  });

  test("wakes for a delayed job that is due before the one that it waits for", async () => {
    const { world, queue } = setUp();
    const seen = [];
    const worker = queue.work((job) => seen.push(job));
    for (const delayMs of [60_000, 5_000]) {
      await world.advance();
      await world.settle(queue.add(delayMs, { delayMs }));
    }
    await world.advance(5_000);
    expect(seen).toEqual([5_000]);
    await world.settle(worker.close());
  });

  test("keeps its job under a new lease when the cluster has ended its lease early", async () => {
    const { world, client, queue, drain } = setUp();
    await world.settle(queue.add(1));
    const attempts = await drain(async (_, { attempt, tx }) => {
      if (attempt === 1) await world.revokeLeases();
      tx.add("effects", attempt);
      return attempt;
    });
    expect([attempts, await client.co.transact((tx) => tx.get("effects"))]).toEqual([[1], "1"]);
  });
});

describe("a handler", () => {
  test("that throws because it read keys at different moments runs again in the same attempt", async () => {
    const { world, client, queue, drain } = setUp({ attempts: 1 });
    await world.settle(queue.add(1));
    const attempts = await drain(async (_, { tx, attempt }) => {
      const first = await tx.get("a");
      if (first === undefined) await client.co.transact((other) => ["a", "b"].forEach((key) => other.put(key, "1")));
      if ((await tx.get("b")) !== first) throw new Error("a and b differ");
      return attempt;
    });
    expect(attempts).toEqual([1]);
  });

  test("cannot use its transaction after it has returned", async () => {
    const { world, queue, drain } = setUp();
    await world.settle(queue.add(1));
    const [context] = await drain((_, given) => given);
    expect(() => context.tx.put("late", "1")).toThrow("the transaction has ended");
  });
});

describe("a producer", () => {
  test("sets the attempts and the backoff before the worker does, and retries are spread", async () => {
    const { world, queue, drain } = setUp({ attempts: 5, backoff: { delayMs: 10 } });
    await world.settle(queue.addMany(Array(8).fill(0), { attempts: 2, backoff: { delayMs: 1_000 } }));
    const [startMs, retriesMs] = [world.clock.nowMs(), []];
    const handle = (_, { attempt }) => {
      if (attempt > 1) retriesMs.push(world.clock.nowMs() - startMs);
      throw new Error("no");
    };
    await drain(handle);
    expect(retriesMs.map((waitMs) => waitMs >= 1_000 && waitMs <= 1_250)).toEqual(Array(8).fill(true));
    expect(new Set(retriesMs).size).toBeGreaterThan(1);
  });

  test("adds a job with an id to a group once, and a dead job lets the group go on (QK2, QK3)", async () => {
    const { world, queue, drain } = setUp({ attempts: 1 });
    const added = await world.settle(queue.addMany(["dies", "b", "b"], (id) => ({ id, group: "g" })));
    expect([added.map(({ isAdded }) => isAdded), (await queue.counts()).waiting]).toEqual([[true, true, false], 2]);
    expect(await drain((job) => (job === "dies" ? Promise.reject(new Error("no")) : job))).toEqual(["b"]);
    await world.expectClean(/dead/);
  });

  test("removes a job that gets another key during the call", async () => {
    const { world, client, queue } = setUp();
    await world.settle(queue.add(1, { id: "a" }));
    const other = world.client().co.queue("q");
    const failOnce = async () => {
      const worker = other.work(() => Promise.reject(new Error("no")), QUIET);
      await sleep(world, 10);
      await worker.close();
    };
    afterNext(client, ({ method }) => method === "scan", failOnce);
    expect(await world.settle(queue.remove("a"))).toBe(true);
    await world.expectClean();
  });

  test("does not remove a job by a name that only resembles its key", async () => {
    const { world, queue } = setUp();
    const { id } = await world.settle(queue.add(1));
    expect([await queue.remove(id.replace("-", "/")), await queue.remove(id)]).toEqual([false, true]);
  });

  test("rejects a job or an id beyond its size limit", async () => {
    const { world, queue } = setUp({ codec: bytes() });
    await expect(queue.add(new Uint8Array(64 * 1_048_576 + 1))).rejects.toThrow("store its data under a key");
    await expect(world.settle(queue.add(Uint8Array.of(1), { id: "é".repeat(129) }))).rejects.toMatchObject({
      code: "key_too_large",
    });
  });
});
