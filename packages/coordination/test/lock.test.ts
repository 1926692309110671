import { createNamespace } from "@aspenjs/store-kit";
import { type TestClient, track, World } from "@aspenjs/test-world";
import { expect, test } from "vitest";
import { coordinate, type Hold } from "../src/index.ts";

const VALUE = new Uint8Array(1);

async function writeGuarded({ store }: Pick<TestClient, "store">, { guard }: Hold): Promise<boolean> {
  const success = [{ kind: "set", key: "data", value: VALUE }] as const;
  return (await store.write({ kind: "transaction", compares: [guard], success, failure: [] })).succeeded;
}

test("an uncontended lock is one write, and so is its release", async () => {
  const world = new World();
  const { co, calls } = world.client();
  await co.withLock("first", () => undefined);
  calls.length = 0;
  await (await co.lock("a")).release();
  await (await co.tryLock("a"))?.release();
  expect(calls.map(({ method }) => method)).toEqual(["write", "write", "write", "write"]);
  await world.expectClean();
});

test("the waiter next to the holder gets the lock without a read, with a higher token", async () => {
  const world = new World();
  const [a, b] = [world.client(), world.client()];
  const first = await a.co.lock("a");
  const second = track(b.co.lock("a"));
  await world.advance(1_000);
  expect(second.state).toBe("pending");
  b.calls.length = 0;
  await first.release();
  await world.advance();
  expect(b.calls).toEqual([]);
  expect(second.value?.token).toBeGreaterThan(first.token);
  expect([first.isHeld, first.signal.aborted, await writeGuarded(a, first)]).toEqual([false, false, false]);
  expect(await writeGuarded(b, second.value as Hold)).toBe(true);
  await second.value?.release();
  await world.expectClean();
});

test.each([
  { clients: 1, stores: "one store" },
  { clients: 10, stores: "their own stores" },
  { clients: 1_000, stores: "one store" },
])(
  "1,000 waiters of $clients clients on $stores get the lock in order, at a constant cost",
  async ({ clients, stores }) => {
    const world = new World();
    const shared = world.client();
    const all = Array.from({ length: clients }, () =>
      stores === "one store" ? coordinate(shared.store) : world.client().co,
    );
    for (const co of all) await co.withLock("warm", () => undefined);
    const first = await world.client().co.lock("a");
    const order: number[] = [];
    const waits = Array.from({ length: 1_000 }, async (_, index) =>
      all[index % clients]?.withLock("a", () => order.push(index)),
    );
    await world.advance();
    const total = (count: (client: TestClient) => number): number =>
      world.clients.reduce((sum, client) => sum + count(client), 0);
    expect(total(({ watches }) => watches.size)).toBeLessThanOrEqual(Math.min(clients, 33));
    for (const client of world.clients) client.calls.length = client.wakeUps = 0;
    await first.release();
    await Promise.all(waits);
    expect(order).toEqual(Array.from({ length: 1_000 }, (_, index) => index));
    // The first releases reach a narrow watch and the wide one.
    expect(total(({ wakeUps }) => wakeUps)).toBeLessThanOrEqual(clients === 1_000 ? 1_033 : 1_000);
    expect(total(({ calls }) => calls.length)).toBeLessThanOrEqual(4_001);
    await Promise.all(all.map((co) => co.close()));
    await world.expectClean();
  },
);

test("readers share the lock, and do not overtake a writer that waits", async () => {
  const world = new World();
  const [a, b] = [world.client({ label: "a" }), world.client({ label: "b" })];
  const readers = [await a.co.lock("x", { mode: "shared" }), await b.co.tryLock("x", { mode: "shared" })];
  expect(await a.co.tryLock("x")).toBeUndefined();
  const writer = track(b.co.lock("x"));
  await world.advance();
  expect(await a.co.tryLock("x", { mode: "shared" })).toBeUndefined();
  const late = Array.from({ length: 200 }, () => track(a.co.lock("x", { mode: "shared" })));
  await readers[1]?.release();
  await world.advance();
  const { holders, waiters } = await a.co.inspectLock("x");
  expect(holders).toMatchObject([{ label: "a", mode: "shared", token: readers[0]?.token }]);
  expect([waiters.length, waiters[0]?.label, waiters[0]?.mode, writer.state]).toEqual([
    201,
    "b",
    "exclusive",
    "pending",
  ]);
  await readers[0]?.release();
  await world.advance();
  expect([writer.state, late[0]?.state]).toEqual(["resolved", "pending"]);
  a.calls.length = 0;
  await writer.value?.release();
  await world.advance();
  expect(late.every(({ state }) => state === "resolved")).toBe(true);
  expect(a.calls.length).toBeLessThan(5);
  const next = track(b.co.lock("x"));
  for (const { value } of late.toReversed()) {
    expect(next.state).toBe("pending");
    await value?.release();
  }
  await world.advance();
  await next.value?.release();
  await world.expectClean();
});

test("a reader does not miss a writer that is many readers ahead", async () => {
  const world = new World();
  const writer = await world.client().co.lock("x");
  const { co } = world.client();
  const readers = Array.from({ length: 100 }, () => co.withLock("x", { mode: "shared" }, () => undefined));
  await world.advance();
  expect(await co.tryLock("x", { mode: "shared" })).toBeUndefined();
  const last = track(world.client().co.withLock("x", { mode: "shared" }, () => undefined));
  await world.advance();
  expect(last.state).toBe("pending");
  await writer.release();
  await Promise.all(readers);
  await world.expectClean();
});

test("2,000 lock handles notice the deletion of their keys through a few watches", async () => {
  const world = new World();
  const client = world.client();
  const holds = await Promise.all(Array.from({ length: 2_000 }, (_, index) => client.co.lock(`row ${index}`)));
  const lost = holds.filter((_, index) => index % 500 === 0);
  await world.store.write({ kind: "deleteMulti", keys: lost.slice(0, 2).map(({ guard }) => guard.key) });
  await world.advance(10);
  expect(client.watches.size).toBeLessThanOrEqual(33);
  client.cutOff();
  await world.store.write({ kind: "deleteMulti", keys: lost.slice(2).map(({ guard }) => guard.key) });
  await world.compact();
  client.lag();
  client.reconnect();
  await world.advance();
  expect(holds.filter(({ isHeld }) => !isHeld).map(({ token }) => token)).toEqual(lost.map(({ token }) => token));
  expect(lost[0]?.signal.reason).toMatchObject({ code: "not_found", details: { isLost: true } });
  await Promise.all(holds.map((hold) => hold.release()));
  await world.expectClean();
});

test("a waiter that has missed the release, or whose reads are behind, gets the lock", async () => {
  const world = new World();
  const client = world.client();
  const hold = await world.client().co.lock("a");
  const waiting = track(client.co.lock("a"));
  await world.advance();
  client.cutOff();
  await hold.release();
  await world.compact();
  client.lag();
  client.reconnect();
  await world.advance();
  const behind = [track(client.co.lock("a")), track(client.co.withLock("a", () => "done"))];
  client.intercept = (call, apply) =>
    call.isStale === true ? Promise.resolve({ revision: 1, entries: [], count: 0, isTruncated: false }) : apply();
  await waiting.value?.release();
  await world.advance();
  await behind[0]?.value?.release();
  await world.advance();
  expect(behind[1]?.value).toBe("done");
  await world.expectClean();
});

test("waiters of one client whose responses arrive in the wrong order do not block each other", async () => {
  const world = new World();
  const client = world.client();
  const hold = await client.co.lock("a");
  const late = Promise.withResolvers<void>();
  client.intercept = async (_, apply) => {
    client.intercept = undefined;
    const result = await apply();
    await late.promise;
    return result;
  };
  const order: number[] = [];
  const both = [1, 2].map((number) => client.co.withLock("a", () => order.push(number)));
  await world.advance();
  late.resolve();
  await hold.release();
  await world.settle(Promise.all(both), 100);
  expect(order).toEqual([1, 2]);
  await world.expectClean();
});

test.each(["before", "after"] as const)("a call whose write fails %s it took effect leaves no claim", async (when) => {
  const world = new World();
  const client = world.client();
  const other = await client.co.lock("a", { mode: "shared" });
  client.failNext(when);
  await expect(client.co.lock("a")).rejects.toMatchObject({ code: "timeout" });
  expect(await world.keys()).toEqual([other.guard.key]);
  await other.release();
  await world.expectClean();
});

test("a burst of calls leaves room for the other calls of its client", async () => {
  const world = new World();
  const client = world.client();
  await client.co.withLock("warm", () => undefined);
  client.cutOff();
  client.calls.length = 0;
  const calls = Array.from({ length: 200 }, () => client.co.withLock("a", () => undefined));
  await world.advance();
  expect(client.calls).toHaveLength(128);
  client.reconnect();
  await Promise.all(calls);
  await world.expectClean();
});

test("calls that fail together share the search for their claims", async () => {
  const world = new World();
  const client = world.client();
  await client.co.withLock("warm", () => undefined);
  client.intercept = async ({ command }, apply) => {
    const result = await apply();
    const isJoin = command?.kind === "transaction" && command.success[0]?.kind === "append";
    return isJoin ? new Promise(() => undefined) : result;
  };
  const calls = Array.from({ length: 100 }, () => track(client.co.lock("a")));
  await world.advance(1);
  client.intercept = (_, apply) => new Promise<void>((resolve) => world.clock.setTimer(1, resolve)).then(apply);
  await world.advance(10_100);
  expect(calls.every(({ state }) => state === "rejected")).toBe(true);
  expect(client.calls.filter(({ method }) => method === "scan").length).toBeLessThanOrEqual(2);
  client.intercept = undefined;
  await world.expectClean();
});

test("a lock is lost after a suspend that only the wall clock shows, and the next call gets a new lease", async () => {
  const world = new World();
  const client = world.client();
  const hold = await client.co.lock("a");
  client.wallOffsetMs = 7_000;
  expect([hold.isHeld, hold.signal.aborted]).toEqual([false, true]);
  await hold.release();
  await (await client.co.lock("a")).release();
  await world.revokeLeases();
  await (await client.co.lock("a")).release();
  await world.expectClean();
});

test("withLock reports the callback's error first, and otherwise a loss", async () => {
  const world = new World();
  const { co } = world.client();
  const failure = new Error("of the callback");
  const failing = async (): Promise<never> => {
    await world.revokeLeases();
    throw failure;
  };
  await expect(co.withLock("a", failing)).rejects.toBe(failure);
  await expect(co.withLock("a", {}, () => world.revokeLeases())).rejects.toMatchObject({ details: { isLost: true } });
  await world.expectClean();
});

test("close rejects waiters, and keeps the lock until the callback has ended", async () => {
  const world = new World();
  const [a, b] = [world.client(), world.client()];
  const work = Promise.withResolvers<string>();
  let signal: AbortSignal | undefined;
  const working = a.co.withLock("a", (hold) => {
    ({ signal } = hold);
    return work.promise;
  });
  await world.advance();
  const [own, other] = [track(a.co.lock("a")), track(b.co.withLock("a", () => undefined))];
  await world.advance();
  const closed = a.co.close();
  await world.advance(1_000);
  expect([signal?.aborted, other.state]).toEqual([true, "pending"]);
  expect(own.error).toMatchObject({ code: "shutting_down" });
  work.resolve("done");
  expect(await working).toBe("done");
  await closed;
  await expect(a.co.lock("b")).rejects.toMatchObject({ code: "shutting_down" });
  await world.expectClean();
});

test("close ends by its deadline when the cluster does not respond", async () => {
  const world = new World();
  const client = world.client();
  await client.co.lock("a");
  client.cutOff();
  await world.settle(client.co.close(), 2_001);
  expect(world.clock.pendingTimers).toBe(0);
});

test("locks work in a namespace and under another prefix", async () => {
  const world = new World();
  const store = createNamespace(world.client().store, "team");
  await using co = coordinate(store, { prefix: "sync:" });
  await using hold = await co.lock("ä/%2F\u0000");
  expect(await world.keys()).toEqual([expect.stringMatching(/^team\/sync:lock\/ä%2F%252F%00\/\w+$/)]);
  expect(await writeGuarded({ store }, hold)).toBe(true);
});

test("wrong arguments are rejected before anything is written", async () => {
  const world = new World();
  const { co, calls, store } = world.client();
  const loose = co as unknown as Record<string, (...args: unknown[]) => Promise<unknown>>;
  const signal = AbortSignal.abort("no");
  for (const args of [
    [],
    [""],
    [7],
    ["\ud800"],
    ["a", null],
    ["a", signal],
    ["a", { mode: "read" }],
    ["a", { ttl: 1 }],
  ]) {
    await expect(loose["lock"]?.(...args)).rejects.toMatchObject({ code: "invalid_request" });
  }
  await expect(loose["withLock"]?.("a", {})).rejects.toMatchObject({ code: "invalid_request" });
  await expect(co.lock("a".repeat(701))).rejects.toMatchObject({ code: "key_too_large" });
  await expect(co.lock("a", { signal })).rejects.toMatchObject({ code: "timeout", cause: "no" });
  expect(() => co.semaphore("a", { limit: 1.5 })).toThrow("whole number");
  expect(() => co.barrier("a", undefined as never)).toThrow("whole number");
  expect(() => coordinate(store, { ttlMs: 1 })).toThrow("time to live");
  expect(() => coordinate({} as never)).toThrow("needs a store");
  expect(calls).toEqual([]);
  await world.expectClean();
});
