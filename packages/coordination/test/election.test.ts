import { track, World } from "@aspenjs/test-world";
import { expect, test } from "vitest";
import type { Hold } from "../src/index.ts";

/** Fails as the timers of Node.js do when their signal aborts. */
function work({ signal }: Hold): Promise<never> {
  return new Promise((_resolve, reject) => {
    signal.addEventListener("abort", () => reject(new Error("aborted", { cause: signal.reason })));
  });
}

test("observe reports each leader, and undefined while there is no leader", async () => {
  const world = new World();
  const [a, b, c] = [world.client({ label: "a" }), world.client(), world.client()];
  const seen: unknown[] = [];
  const leaders = c.co.election<{ port: number }>("e").observe();
  const observing = (async () => {
    for await (const leader of leaders) seen.push(leader?.value.port);
  })();
  await world.advance();
  const first = await a.co.election("e").campaign({ port: 1 });
  const second = b.co.election("e").campaign({ port: 2 });
  await world.advance();
  expect(await c.co.election("e").leader()).toEqual({ value: { port: 1 }, token: first.token, label: "a" });
  await first.release();
  await world.advance();
  await (await second).release();
  await world.advance();
  expect(seen).toEqual([undefined, 1, 2, undefined]);
  await leaders[Symbol.asyncDispose]();
  await observing;
  await world.expectClean();
});

test("lead resigns when its callback ends, and passes on its error", async () => {
  const world = new World();
  const election = world.client().co.election("e");
  await election.lead("a", () => undefined);
  await expect(election.lead("a", () => Promise.reject(new Error("own")))).rejects.toThrow("own");
  await expect(election.lead("a".repeat(9_000), work)).rejects.toMatchObject({ code: "value_too_large" });
  await world.expectClean();
});

test("a leader whose key is deleted stops, and joins again behind the other candidates", async () => {
  const world = new World();
  const terms: [string, Hold][] = [];
  const stops = { a: new AbortController(), b: new AbortController() };
  const calls = Object.entries(stops).map(([name, { signal }]) => {
    const election = world.client().co.election("e");
    return track(election.lead(name, (hold) => (terms.push([name, hold]), work(hold)), { signal }));
  });
  await world.advance();
  await world.store.write({ kind: "delete", key: terms[0]?.[1].guard.key ?? "" });
  await world.advance();
  stops.b.abort();
  await world.advance();
  expect(terms.map(([name, { isHeld }]) => [name, isHeld])).toEqual([
    ["a", false],
    ["b", false],
    ["a", true],
  ]);
  stops.a.abort();
  await world.advance();
  expect(calls.map(({ state }) => state)).toEqual(["resolved", "resolved"]);
  await world.expectClean();
});

test("closing ends a leader, a candidate that nobody awaits and an observer", async () => {
  const world = new World();
  const { co } = world.client();
  const election = co.election("e");
  const leading = election.lead("a", work);
  void election.lead("b", work);
  const leaders = election.observe();
  await world.advance();
  await leaders.next();
  const next = leaders.next();
  await world.settle(co.close(), 0);
  expect([await leading, (await next).done]).toEqual([undefined, true]);
  await world.expectClean();
});

test("a leader whose own call fails in an outage leads again afterwards", async () => {
  const world = new World();
  const client = world.client();
  let runCount = 0;
  const leading = client.co.election("e").lead("a", async ({ guard }) => {
    if ((runCount += 1) === 1) client.cutOff();
    await client.co.transact((tx) => tx.put("runs", String(runCount)), { guard });
  });
  const tracked = track(leading);
  await world.advance(30_000);
  client.reconnect();
  await world.advance(30_000);
  expect([tracked.state, runCount]).toEqual(["resolved", 2]);
});

test.each(["guard", "lock"])("a leader joins the election again when a failed %s reveals its loss", async (source) => {
  const world = new World();
  const { co } = world.client();
  await world.client().co.lock("busy");
  let runCount = 0;
  const leading = co.election("e").lead("a", async ({ guard }) => {
    if ((runCount += 1) > 1) return;
    if (source === "lock") return co.lock("busy");
    await world.store.write({ kind: "delete", key: guard.key });
    await co.transact((tx) => tx.put("a", "1"), { guard });
  });
  const tracked = track(leading);
  await world.advance();
  const [own] = (await co.inspectLock("busy")).waiters;
  if (own !== undefined) await world.store.write({ kind: "leaseRevoke", leaseId: own.leaseId });
  await world.advance(1_000);
  expect([tracked.state, runCount]).toEqual(["resolved", 2]);
});
