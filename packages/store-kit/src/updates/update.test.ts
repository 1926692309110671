import type { KeyValueStore, WriteResult } from "@aspenjs/kv";
import { createMemoryKeyValueStore } from "@aspenjs/kv-rules/memory";
import { AspenError } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { storeWithWrite } from "../../test/store-with-write.ts";
import { bytes } from "../codecs/codec.ts";
import { json } from "../codecs/json-codec.ts";
import { plainEnvironment } from "../environment/environment.ts";
import { setEnvironment } from "../pipeline/keyspace.ts";
import { createNamespace, withCodec } from "../views/view.ts";

const increment = (count = 0): number => count + 1;
const numbersOf = (store: KeyValueStore) => withCodec(store, json<number>());
const never = (): Promise<number> => new Promise(() => undefined);

/** A client whose time stands still, and whose writes are counted. */
function setUp(around = (write: () => Promise<WriteResult>) => write(), store = createMemoryKeyValueStore()) {
  const clock = createVirtualClock();
  const outcomes: string[] = [];
  const client = storeWithWrite(store, async (command, write) => {
    if (command.kind !== "compareAndSwap") return write();
    const result = await around(write);
    if (result.kind === "compare") outcomes.push(result.outcome);
    return result;
  });
  setEnvironment(client, { ...plainEnvironment(clock), retryClock: clock });
  return { store, client, clock, outcomes, numbers: numbersOf(client), other: numbersOf(store) };
}

test("500 updates through different views take one write, and each gets its own result", async () => {
  const { client, numbers, outcomes } = setUp();
  const calls = Array.from({ length: 500 }, (_, position) => {
    if (position % 3 === 0) return numbers.update("a/b/n", increment);
    if (position % 3 === 1) return createNamespace(client, "a").json<number>().update("b/n", increment);
    return createNamespace(client, "a/b").update("n", async (text) => String(Number(text) + 1));
  });
  expect((await Promise.all(calls)).map(Number)).toEqual(calls.map((_, position) => position + 1));
  expect(outcomes).toEqual(["ok"]);
});

test("updates of the same key in two namespaces do not affect each other", async () => {
  const { client } = setUp();
  const views = ["a", "b"].map((name) => createNamespace(client, name).json<number>());
  expect(await Promise.all(views.map((view) => view.update("n", increment)))).toEqual([1, 1]);
});

test("no update of several clients is lost", async () => {
  const store = createMemoryKeyValueStore();
  const clients = Array.from({ length: 5 }, () => setUp(undefined, store));
  const results = await Promise.all(
    clients.flatMap(({ numbers }) => Array.from({ length: 100 }, () => numbers.update("n", increment))),
  );
  expect(new Set(results).size).toBe(500);
  expect(await numbersOf(store).get("n")).toBe(500);
  expect(clients.flatMap(({ outcomes }) => outcomes).length).toBeLessThanOrEqual(15);
});

test("a callback that throws fails only its own call, and does not change the value", async () => {
  const view = withCodec(setUp().client, bytes());
  const failure = new Error("no");
  const settled = await Promise.allSettled([
    view.update("k", () => Uint8Array.of(1)),
    view.update("k", (value) => {
      value?.fill(9);
      throw failure;
    }),
    view.update("k", () => Promise.reject(failure)),
    view.update("k", () => "text" as never),
    view.update("k", (value = new Uint8Array()) => Uint8Array.of(...value, 2)),
  ]);
  expect(settled).toMatchObject([
    { value: Uint8Array.of(1) },
    { reason: failure },
    { reason: failure },
    { reason: { code: "invalid_request" } },
    { value: Uint8Array.of(1, 2) },
  ]);
});

test("AU2: a callback that throws for a value that was never stored runs again", async () => {
  let isFirst = true;
  const { numbers, other } = setUp(async (write) => {
    if (isFirst) await other.put("n", 10);
    isFirst = false;
    return write();
  });
  const withdraw = (count = 0): number => {
    if (count < 5) throw new Error("too little");
    return count - 5;
  };
  expect(await Promise.all([numbers.update("n", increment), numbers.update("n", withdraw)])).toEqual([11, 6]);
});

test("a key that is deleted meanwhile is absent in the next attempt", async () => {
  const { numbers, other } = setUp();
  await other.put("n", 7);
  expect(await numbers.update("n", async (count) => (await other.delete("n"), increment(count)))).toBe(1);
});

test("undefined leaves an absent key absent, and is rejected for a key that exists", async () => {
  const { numbers, outcomes } = setUp();
  expect(await numbers.update("n", () => undefined)).toBeUndefined();
  await numbers.put("n", 1);
  await expect(numbers.update("n", () => undefined)).rejects.toMatchObject({ code: "invalid_request" });
  expect([await numbers.get("n"), outcomes]).toEqual([1, []]);
});

test("AU1: a write with an unknown outcome is not repeated", async () => {
  const { numbers, other } = setUp(async (write) => {
    await write();
    throw new AspenError("timeout", "no response", { details: { outcome: "unknown" } });
  });
  const settled = await Promise.allSettled([numbers.update("n", increment), numbers.update("n", increment)]);
  expect(settled).toMatchObject(settled.map(() => ({ reason: { details: { outcome: "unknown" } } })));
  expect(await other.get("n")).toBe(2);
});

test("AU3: a call that is aborted after its callback ran is not written", async () => {
  const { numbers } = setUp();
  const controller = new AbortController();
  const settled = await Promise.allSettled([
    numbers.update("n", () => 100, { signal: controller.signal }),
    numbers.update("n", (count) => (controller.abort(), increment(count))),
  ]);
  expect(settled).toMatchObject([{ reason: { details: { outcome: "not_applied" } } }, { value: 1 }]);
});

test("a call that is aborted during its write has an unknown outcome, and the other calls of its batch succeed", async () => {
  const controller = new AbortController();
  const { numbers } = setUp((write) => (controller.abort(), write()));
  const { signal } = controller;
  const settled = await Promise.allSettled([
    numbers.update("n", increment, { signal }),
    numbers.update("n", increment),
  ]);
  expect(settled).toMatchObject([{ reason: { details: { outcome: "unknown" } } }, { value: 2 }]);
});

test("a callback that hangs ends at its deadline, and delays the other calls for a second at most", async () => {
  const { numbers, clock } = setUp();
  const hanging = numbers.update("n", never, { deadlineMs: 5_000 }).catch((error: unknown) => error);
  const next = numbers.update("n", increment);
  await clock.advance(1_000);
  expect(await next).toBe(1);
  await clock.advance(4_000);
  expect(await hanging).toMatchObject({ code: "timeout", details: { outcome: "not_applied" } });
});

test.each([
  ["a slow callback runs once if the key has not changed", 0, [undefined]],
  ["a slow callback runs again if the key has changed", 1, [undefined, 1]],
])("%s", async (_name, otherCount, seen) => {
  const { numbers, clock } = setUp();
  const gate = Promise.withResolvers<void>();
  const given: (number | undefined)[] = [];
  const slow = numbers.update("n", async (count) => (given.push(count), await gate.promise, increment(count)));
  await clock.advance(1_000);
  if (otherCount > 0) await numbers.update("n", increment);
  gate.resolve();
  expect([await slow, given]).toEqual([otherCount + 1, seen]);
});

test("a key that changes during every attempt ends the call with a conflict, after pauses that grow", async () => {
  const { numbers, other, clock, outcomes } = setUp(async (write) => {
    await new Promise<void>((resolve) => clock.setTimer(1, resolve));
    await other.put("n", 0);
    return write();
  });
  const failed = numbers.update("n", increment).catch((error: unknown) => error);
  await clock.advance(500);
  expect(outcomes.length).toBeLessThan(50);
  await clock.advance(30_000);
  expect(await failed).toMatchObject({ code: "conflict", details: { conflictCount: 100, outcome: "not_applied" } });
});

test("a value that is too large, or a lease that has ended, fails its own call only", async () => {
  const texts = createNamespace(setUp().client, "a");
  const settled = await Promise.allSettled([
    texts.update("k", () => "small"),
    texts.update("k", () => "x".repeat(2_000_000)),
    texts.update("k", () => "leased", { lease: 77 }),
    texts.update("k", (text) => `${text}!`),
  ]);
  expect(settled).toMatchObject([
    { value: "small" },
    { reason: { code: "value_too_large" } },
    { reason: { code: "not_found" } },
    { value: "small!" },
  ]);
});

test("the key keeps the time that it has left, unless the options name another lifetime", async () => {
  const clock = createVirtualClock();
  const numbers = numbersOf(createMemoryKeyValueStore({ clock }));
  for (const key of ["kept", "renewed"]) await numbers.put(key, 1, { ttlMs: 1_000 });
  await clock.advance(900);
  await numbers.update("kept", increment);
  await numbers.update("renewed", increment, { ttlMs: 1_000 });
  await clock.advance(100);
  expect([await numbers.get("kept"), await numbers.get("renewed")]).toEqual([undefined, 2]);
});

test("it returns the new value as a read would, so a date in JSON is text", async () => {
  const coupons = withCodec(createMemoryKeyValueStore({ clock: createVirtualClock() }), json<{ until: Date }>());
  expect(await coupons.update("a", () => ({ until: new Date(0) }))).toEqual({ until: "1970-01-01T00:00:00.000Z" });
});
