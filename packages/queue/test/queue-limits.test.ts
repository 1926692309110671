import { addsData } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { bytes } from "@aspenjs/store-kit";
import { track } from "@aspenjs/test-world";
import { describe, expect, test } from "vitest";
import { QUIET, setUp, sleep } from "./queue-world.ts";

test("groups go on although their next jobs together exceed the result of one write (QK3)", async () => {
  const { world, queue, drain } = setUp({ codec: bytes() });
  const jobs = [1, 1_000_000].flatMap((size) => Array.from({ length: 6 }, () => new Uint8Array(size)));
  await world.settle(queue.addMany(jobs, (_, position) => ({ group: `g${position % 6}` })));
  expect(await drain((job) => job.byteLength, { concurrency: 6 })).toHaveLength(12);
  await world.expectClean();
});

test("a handler adds the next job with its own id", async () => {
  const { world, queue, drain } = setUp();
  await world.settle(queue.add(3, { id: "poll", group: "g" }));
  const seen = await drain((job, { id, tx }) => {
    if (job > 1) tx.enqueue(queue, job - 1, { id, group: "g", delayMs: 100 });
    return job;
  });
  expect(seen).toEqual([3, 2, 1]);
  await world.expectClean();
});

test("addMany does not claim to have changed nothing when its first jobs were added", async () => {
  const { world, client, queue } = setUp();
  let count = 0;
  const refusal = new AspenError("unavailable", "no leader", { details: { outcome: "not_applied" } });
  client.intercept = (_, apply) => (++count === 2 ? Promise.reject(refusal) : apply());
  await expect(world.settle(queue.addMany(Array(1_001).fill(0)))).rejects.toMatchObject({
    code: "unavailable",
    details: { outcome: "unknown", addedCount: 1_000 },
  });
});

test("a retry gets the job as it was added, although the handler has changed its bytes", async () => {
  const { world, queue, drain } = setUp({ codec: bytes() });
  await world.settle(queue.add(Uint8Array.of(1)));
  const seen = await drain((job, { attempt }) => {
    if (attempt > 1) return job[0];
    job.fill(9);
    throw new Error("once");
  });
  expect(seen).toEqual([1]);
});

test("a transaction and a schedule keep the bytes that they were given", async () => {
  const { world, client, queue, drain } = setUp({ codec: bytes() });
  const buffer = Uint8Array.of(65);
  const defined = queue.schedule("often", { cron: "* * * * * *" }, buffer);
  await client.co.transact((tx) => {
    tx.withCodec(bytes()).put("a", buffer);
    buffer.fill(66);
  });
  await defined;
  await world.advance(1_000);
  await queue.unschedule("often");
  expect([await client.co.transact((tx) => tx.get("a")), await drain((job) => job[0])]).toEqual(["A", [65]]);
});

test("a high rate, such as one of bytes, is not rounded for each unit of the cost", async () => {
  const { world, client } = setUp();
  for (const limit of [600_000, 50_000_000]) {
    const rate = client.co.rateLimit(`of ${limit}`, { limit, perMs: 1_000 });
    const take = (cost) => world.settle(rate.take("ada", cost));
    expect(await take(limit / 2)).toEqual({ ok: true, remaining: limit / 2, retryAfterMs: 0 });
    expect(await take(limit / 2)).toEqual({ ok: true, remaining: 0, retryAfterMs: 0 });
    expect(await take(limit)).toEqual({ ok: false, remaining: 0, retryAfterMs: 1_000 });
  }
});

describe("while the cluster has no space", () => {
  const FULL = new AspenError("resource_exhausted", "no room", {
    details: { limit: "disk", outcome: "not_applied" },
    retryable: false,
  });
  const refuse = ({ command }, apply) => (command !== undefined && addsData(command) ? Promise.reject(FULL) : apply());

  test("a worker goes on, and records the outcomes that need space later", async () => {
    const { world, client, queue } = setUp({ attempts: 1 });
    await world.settle(queue.addMany(["writes", "fails", 1, 2, 3, 4]));
    const errors = [];
    const handle = async (job, { tx }) => {
      await sleep(world, 600);
      if (job === "writes") tx.add("sum", 1);
      if (job === "fails") throw new Error("no");
    };
    const worker = queue.work(handle, { concurrency: 3, onError: (error) => errors.push(error.message) });
    await world.advance();
    client.intercept = refuse;
    await world.advance(5_000);
    expect(await queue.counts()).toMatchObject({ waiting: 0, active: 1, dead: 1 });
    client.intercept = undefined;
    await world.settle(queue.untilEmpty());
    expect([errors, await client.co.transact((tx) => tx.get("sum"))]).toEqual([["no room", "no"], "1"]);
    await world.settle(worker.close());
    await world.expectClean(/dead/);
  });

  test("an outcome that an earlier copy of its write has recorded is not sent again (QS2)", async () => {
    const { world, client, queue } = setUp();
    await world.settle(queue.add(1));
    const worker = queue.work(
      (_, { tx }) => {
        tx.add("sum", 1);
        client.intercept = async ({ command }, apply) => {
          if (command === undefined) return apply();
          client.intercept = refuse;
          await apply();
          throw new AspenError("timeout", "no response", { details: { outcome: "unknown" } });
        };
      },
      { ...QUIET, concurrency: 2 },
    );
    await world.advance(500);
    client.intercept = undefined;
    await world.settle(worker.close());
    expect(await client.co.transact((tx) => tx.get("sum"))).toBe("1");
    await world.expectClean();
  });

  test("a worker closes on time", async () => {
    const { world, client, queue } = setUp();
    await world.settle(queue.add(1));
    const worker = queue.work((_, { tx }) => {
      client.intercept = refuse;
      tx.add("sum", 1);
    }, QUIET);
    await world.advance(100);
    await world.settle(worker.close({ timeoutMs: 100 }), 200);
    await world.expectClean(/waiting/);
  });

  test("a new worker and a schedule wait for it", async () => {
    const { world, client, queue } = setUp();
    await world.client().co.queue("q").schedule("often", { cron: "* * * * * *" }, 1);
    await world.settle(world.clients[1].co.close());
    client.intercept = refuse;
    const seen = [];
    const worker = queue.work((job) => seen.push(job), QUIET);
    const closed = track(worker.closed);
    await world.advance(3_000);
    client.intercept = undefined;
    await world.advance(2_500);
    expect([closed.state, seen.length >= 4]).toEqual(["pending", true]);
    await queue.unschedule("often");
    await world.settle(queue.untilEmpty());
    await world.settle(worker.close());
    await world.expectClean();
  });
});
