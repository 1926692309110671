import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { track, type Tracked, World } from "@aspenjs/test-world";
import { expect, test } from "vitest";
import { listWaitQueues } from "../src/internal.ts";

const statesOf = (calls: readonly Tracked<unknown>[]): string[] => calls.map(({ state }) => state);

test("permits are granted in order, whichever holder releases", async () => {
  const world = new World();
  const pool = () => world.client({ label: `client ${world.clients.length}` }).co.semaphore("pool", { limit: 3 });
  const holds = [await pool().acquire(), await pool().acquire({ permits: 1 })];
  const large = track(pool().acquire({ permits: 2 }));
  await world.advance();
  const small = track(pool().acquire());
  await world.advance();
  expect(await pool().tryAcquire()).toBeUndefined();
  expect(await listWaitQueues(world.store)).toMatchObject([
    { kind: "semaphore", name: "pool", limit: 3, holders: [{ label: "client 0" }, {}], waiters: [{ permits: 2 }, {}] },
  ]);
  await holds[0]?.release();
  await world.advance();
  expect(statesOf([large, small])).toEqual(["resolved", "pending"]);
  await large.value?.release();
  await world.advance();
  expect(small.state).toBe("resolved");
  await Promise.all([holds[1]?.release(), small.value?.release()]);
  await world.expectClean();
});

test("another limit is a conflict while the semaphore is in use, and too many permits are rejected", async () => {
  const world = new World();
  const { co } = world.client();
  const hold = await co.semaphore("pool", { limit: 2 }).acquire();
  for (const limit of [1, 20, 3]) {
    const other = co.semaphore("pool", { limit });
    await expect(other.acquire()).rejects.toMatchObject({ code: "conflict", details: { given: limit, actual: 2 } });
    await expect(other.setLimit(9)).rejects.toMatchObject({ code: "conflict" });
  }
  await expect(co.semaphore("pool", { limit: 2 }).acquire({ permits: 3 })).rejects.toThrow("from 1 to 2");
  await hold.release();
  await (await co.semaphore("pool", { limit: 20 }).acquire()).release();
  await world.expectClean();
});

test("setLimit applies to waiters, and to applications that give an earlier limit", async () => {
  const world = new World();
  const poolOf = (limit: number) => world.client().co.semaphore("pool", { limit });
  const first = await poolOf(1).acquire();
  const workers = poolOf(1);
  const waiting = [track(workers.acquire()), track(workers.acquire()), track(workers.acquire())];
  await world.advance();
  await poolOf(1).setLimit(3);
  await world.advance();
  expect(statesOf(waiting)).toEqual(["resolved", "resolved", "pending"]);
  const tooLarge = track(poolOf(1).acquire({ permits: 3 }));
  await expect(poolOf(7).acquire()).rejects.toMatchObject({ code: "conflict", details: { actual: 3 } });
  await world.advance();
  await poolOf(3).setLimit(1);
  await Promise.all([first.release(), waiting[0]?.value?.release()]);
  await world.advance();
  expect(tooLarge.error).toMatchObject({ code: "conflict" });
  expect(waiting[2]?.state).toBe("pending");
  await waiting[1]?.value?.release();
  await world.advance();
  expect(await workers.claimants()).toMatchObject({ limit: 1, holders: [{ token: waiting[2]?.value?.token }] });
  await waiting[2]?.value?.release();
  await world.expectClean(/\/limit$/);
});

test.each([1, 2, 3])("random callers with aborts and slow calls never exceed the limit, seed %i", async (seed) => {
  const world = new World();
  const random = new SeededRandom(seed);
  const clients = [world.client(), world.client(), world.client()];
  const delay = (maxMs: number) => new Promise<void>((resolve) => world.clock.setTimer(random.below(maxMs), resolve));
  for (const client of clients) {
    client.intercept = async (_, apply) => {
      await delay(3);
      const result = await apply();
      await delay(3);
      return result;
    };
  }
  let inUse = 0;
  let inUseMax = 0;
  const call = async (index: number): Promise<void> => {
    await delay(100);
    const stop = new AbortController();
    if (index % 4 === 0) void delay(50).then(() => stop.abort());
    if (index % 20 === 0) clients[random.below(3)]?.lag();
    const permits = 1 + random.below(3);
    const pool = clients[index % 3]?.co.semaphore("pool", { limit: 5 });
    await using hold = await pool?.acquire({ permits, signal: stop.signal }).catch((error: unknown) => {
      if (!stop.signal.aborted) throw error;
      return undefined;
    });
    if (hold === undefined) return;
    inUse += permits;
    inUseMax = Math.max(inUseMax, inUse);
    await delay(20);
    inUse -= permits;
  };
  await world.settle(Promise.all(Array.from({ length: 100 }, (_, index) => call(index))), 5_000);
  expect(inUseMax).toBe(5);
  await world.advance(100);
  await world.expectClean();
});
