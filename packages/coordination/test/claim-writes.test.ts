import { AspenError } from "@aspenjs/runtime";
import { type TestClient, track, World } from "@aspenjs/test-world";
import { expect, test } from "vitest";
import type { Hold } from "../src/index.ts";

const namesOf = (count: number): string[] => Array.from({ length: count }, (_, position) => `name-${position}`);
const writeCount = (client: TestClient): number =>
  client.calls.splice(0).filter(({ method }) => method === "write").length;

async function clientWithLease() {
  const world = new World();
  const client = world.client();
  await (await client.co.lock("first")).release();
  client.calls.length = 0;
  return { world, client };
}

test("concurrent calls for different locks share their writes", async () => {
  const { world, client } = await clientWithLease();
  const holds = await world.settle(Promise.all(namesOf(200).map((name) => client.co.lock(name))));
  expect(writeCount(client)).toBeLessThanOrEqual(5);
  for (const { guard, token } of holds) {
    expect((await world.store.get({ key: guard.key })).entry?.createRevision).toBe(token);
  }
  await world.settle(Promise.all(holds.map((hold) => hold.release())));
  expect(writeCount(client)).toBeLessThanOrEqual(5);
  expect(holds.filter(({ signal }) => signal.aborted)).toEqual([]);
  await world.expectClean();
});

test("concurrent calls for the same locks get them in order, each with a higher token (COT1, COT2)", async () => {
  const { world, client } = await clientWithLease();
  const grants = new Map(namesOf(3).map((name) => [name, [] as { call: number; token: number }[]]));
  const calls = Array.from({ length: 60 }, (_, call) => {
    const name = `name-${call % 3}`;
    return client.co.withLock(name, ({ token }) => grants.get(name)?.push({ call, token }));
  });
  await world.settle(Promise.all(calls));
  for (const order of grants.values()) {
    expect(order).toHaveLength(20);
    expect(order).toEqual(order.toSorted((a, b) => a.call - b.call));
    expect(order.filter(({ token }, position) => token <= (order[position - 1]?.token ?? 0))).toEqual([]);
  }
  await world.expectClean();
});

test("a busy lock does not change the results of the calls that share its write", async () => {
  const { world, client } = await clientWithLease();
  const other = await world.client().co.lock("name-2");
  const holds = await world.settle(Promise.all(namesOf(5).map((name) => client.co.tryLock(name))));
  expect(holds.map((hold) => hold !== undefined)).toEqual([true, true, false, true, true]);
  await world.settle(Promise.all([other, ...holds].map(async (hold) => hold?.release())));
  await world.expectClean();
});

test("a lock that the store rejects does not fail the calls that share its write (QB2)", async () => {
  const { world, client } = await clientWithLease();
  client.intercept = ({ command }, apply) =>
    JSON.stringify(command ?? "").includes("name-2") ? Promise.reject(new AspenError("forbidden", "no")) : apply();
  const calls = namesOf(5).map((name) => track(client.co.lock(name)));
  await world.advance();
  expect(calls.map(({ state }) => state)).toEqual(["resolved", "resolved", "rejected", "resolved", "resolved"]);
  await world.settle(Promise.all(calls.map(async ({ value }) => value?.release())));
  await world.expectClean();
});

test.each(["before", "after"] as const)("a shared write that fails %s it applies leaves no claim", async (when) => {
  const { world, client } = await clientWithLease();
  client.failNext(when, ({ command }) => command?.kind === "transaction" && command.success.length === 8);
  const calls = namesOf(5).map((name) => track(client.co.lock(name)));
  await world.advance(1_000);
  expect(calls.map(({ state }) => state)).toEqual(["resolved", "rejected", "rejected", "rejected", "rejected"]);
  await calls[0]?.value?.release();
  await world.expectClean();
});

test("a release does not wait behind a burst of calls whose writes hang (COT2)", async () => {
  const { world, client } = await clientWithLease();
  const hold: Hold = await client.co.lock("held");
  client.intercept = ({ command }, apply) =>
    JSON.stringify(command ?? "").includes("append") ? new Promise(() => {}) : apply();
  for (let count = 0; count < 300; count += 1) track(client.co.lock("a"));
  await world.advance();
  expect(writeCount(client)).toBe(1 + 128);
  const released = track(hold.release());
  await world.advance();
  expect([released.state, await world.keys()]).toEqual(["resolved", []]);
});

test("a call that is aborted while it waits to be sent writes nothing", async () => {
  const { world, client } = await clientWithLease();
  const answer = Promise.withResolvers<void>();
  client.intercept = (_, apply) => answer.promise.then(apply);
  const calls = Array.from({ length: 200 }, () => client.co.withLock("a", () => undefined));
  const controller = new AbortController();
  const aborted = track(client.co.lock("b", { signal: controller.signal }));
  await world.advance();
  controller.abort();
  answer.resolve();
  await world.settle(Promise.all(calls));
  expect(aborted.state).toBe("rejected");
  expect(JSON.stringify(client.calls).includes("lock/b/")).toBe(false);
  await world.expectClean();
});

test("the calls of rejected shared writes are sent again within the limit of writes in flight (QB2)", async () => {
  const { world, client } = await clientWithLease();
  let singleCount = 0;
  client.intercept = async ({ command }) => {
    if (command?.kind === "transaction" && command.success.length > 2) throw new AspenError("forbidden", "no");
    singleCount += 1;
    return new Promise(() => {});
  };
  for (const name of namesOf(1_000)) track(client.co.lock(name));
  await world.advance();
  expect(singleCount).toBe(128);
});
