import { track, World } from "@aspenjs/test-world";
import { expect, test } from "vitest";
import type { Hold } from "../src/index.ts";

/** One client whose second call holds the lock, while its third and fourth wait. */
async function lineOfOneClient() {
  const world = new World();
  const client = world.client();
  const first = await client.co.lock("a");
  const second = track(client.co.lock("a"));
  const third = track(client.co.lock("a"));
  const fourth = track(client.co.lock("a"));
  await world.advance();
  await first.release();
  await world.advance();
  expect([second.state, third.state]).toEqual(["resolved", "pending"]);
  return { world, client, holder: second.value as Hold, third, fourth, keys: await world.keys() };
}

test("a lock passes between the calls of one client with one write", async () => {
  const { world, client, holder, third, fourth } = await lineOfOneClient();
  client.calls.length = 0;
  await holder.release();
  await world.advance();
  expect(client.calls.map(({ method }) => method)).toEqual(["write"]);
  expect(third.value?.token).toBeGreaterThan(holder.token);
  expect(fourth.state).toBe("pending");
  await third.value?.release();
  await world.advance();
  await fourth.value?.release();
  await world.expectClean();
});

test("a release does not pass the lock to a claim that was deleted", async () => {
  const { world, holder, third, fourth, keys } = await lineOfOneClient();
  await world.store.write({ kind: "delete", key: keys[1] ?? "" });
  await holder.release();
  await world.advance();
  expect([third.state, fourth.state]).toEqual(["rejected", "resolved"]);
  await fourth.value?.release();
  await world.expectClean();
});

test("the next call gets the lock if the holder's claim is deleted and it never releases", async () => {
  const { world, third, fourth, keys } = await lineOfOneClient();
  await world.store.write({ kind: "delete", key: keys[0] ?? "" });
  await world.advance(100);
  expect([third.state, fourth.state]).toEqual(["resolved", "pending"]);
});

test.each(["before", "after"] as const)(
  "the next call gets the lock if the release fails %s it applies",
  async (when) => {
    const { world, client, holder, third, fourth } = await lineOfOneClient();
    client.failNext(when);
    await holder.release();
    await world.advance(1_000);
    expect([third.state, fourth.state]).toEqual(["resolved", "pending"]);
  },
);

test("a former holder's new lock call shares one write with the next holder's release", async () => {
  const { world, client, holder, third, fourth } = await lineOfOneClient();
  await holder.release();
  client.calls.length = 0;
  const again = track(client.co.lock("a"));
  await world.advance();
  await third.value?.release();
  await world.advance();
  expect(client.calls.filter(({ method }) => method === "write")).toHaveLength(1);
  expect([fourth.state, again.state]).toEqual(["resolved", "pending"]);
  await fourth.value?.release();
  await world.advance();
  await again.value?.release();
  await world.expectClean();
});

test("a former holder's new lock call joins the wait queue even if the next holder does not release", async () => {
  const { world, client, holder } = await lineOfOneClient();
  await holder.release();
  track(client.co.lock("a"));
  await world.advance(2);
  expect(await world.keys()).toHaveLength(3);
});

test("tryLock does not wait for the next release", async () => {
  const { world, client, holder } = await lineOfOneClient();
  await holder.release();
  const tried = track(client.co.tryLock("a"));
  await world.advance();
  expect(tried).toEqual({ state: "resolved", value: undefined });
});
