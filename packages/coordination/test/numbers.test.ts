import { World } from "@aspenjs/test-world";
import { describe, expect, test } from "vitest";

function setUp() {
  const world = new World();
  const client = world.client();
  return { world, client, co: client.co };
}

describe("numbers", () => {
  test("concurrent additions share a write, and a rejected addition fails no other (QB2)", async () => {
    const { world, client, co } = setUp();
    const counter = co.counter("visits");
    const values = await world.settle(Promise.all(Array.from({ length: 100 }, () => counter.add())));
    expect([values.at(-1), new Set(values).size, client.calls.length]).toEqual([100, 100, 1]);
    await co.transact((tx) => tx.put("coordination/counter/broken/value", "x"));
    const calls = [counter.add(-101, { min: 0 }), co.counter("broken").add(), counter.add(-100, { min: 0 })];
    expect(await world.settle(Promise.allSettled(calls))).toMatchObject([
      { value: undefined },
      { reason: { code: "conflict" } },
      { value: 0 },
    ]);
  });

  test("an addition that is aborted before it is sent has no effect", async () => {
    const { world, co } = setUp();
    const controller = new AbortController();
    const added = co.counter("c").add(1, { signal: controller.signal });
    controller.abort();
    await expect(added).rejects.toMatchObject({ details: { outcome: "not_applied" } });
    await world.expectClean();
  });

  test("a sequence gives each number once, also in blocks", async () => {
    const { world } = setUp();
    const sequences = [1, 7, 7].map((block) => world.client().co.sequence("ids", { block }));
    const numbers = await world.settle(
      Promise.all(sequences.flatMap((each) => Array.from({ length: 21 }, () => each.next()))),
    );
    expect(numbers.toSorted((left, right) => left - right)).toEqual(
      Array.from({ length: 63 }, (_, number) => number + 1),
    );
  });

  test("a burst of calls on a sequence reserves all its blocks in one write", async () => {
    const { world, client, co } = setUp();
    const sequence = co.sequence("ids", { block: 10 });
    const numbers = await world.settle(Promise.all(Array.from({ length: 995 }, () => sequence.next())));
    expect([new Set(numbers).size, await sequence.next(), client.calls.length]).toEqual([995, 996, 2]);
  });

  test("a rate limit with a shorter period ignores the calls counted for the old period, and accepts an empty key", async () => {
    const { world, co } = setUp();
    const take = (limit, perMs) => world.settle(co.rateLimit("api", { limit, perMs }).take(""));
    expect((await take(1, 86_400_000)).ok).toBe(true);
    expect(await take(100, 1_000)).toMatchObject({ ok: true, remaining: 99 });
    expect((await take(1, 86_400_000)).ok).toBe(false);
  });

  test("a rate limit returns the remaining calls and the time to wait, and does not count a rejected call", async () => {
    const { world, co } = setUp();
    const limit = co.rateLimit("api", { limit: 2, perMs: 1_000, burst: 3 });
    const take = (...given) => world.settle(limit.take(...given));
    expect(await take("ada", { cost: 2 })).toEqual({ ok: true, remaining: 1, retryAfterMs: 0 });
    expect(await take("ada", 3)).toEqual({ ok: false, remaining: 1, retryAfterMs: 1_000 });
    expect((await take()).remaining).toBe(2);
    await world.advance(999);
    expect(await take("ada", 3)).toMatchObject({ ok: false, retryAfterMs: 1 });
    await world.advance(1);
    expect(await take("ada", 3)).toMatchObject({ ok: true, remaining: 0 });
    await world.advance(1_500);
    await world.expectClean();
  });
});
