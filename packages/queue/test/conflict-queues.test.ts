import { track } from "@aspenjs/test-world";
import { describe, expect, test } from "vitest";
import { setUp, sleep } from "./queue-world.ts";

const times = (count, make) => Array.from({ length: count }, (_, number) => make(number));
const increment = async (tx, key = "n") => tx.put(key, String(Number((await tx.get(key)) ?? 0) + 1));

/** A client whose requests take 10 ms each. */
function setUpRemote() {
  const { world, client } = setUp();
  client.intercept = (_, apply) => sleep(world, 10).then(apply);
  const durationOf = async (promise) => {
    const startMs = world.clock.nowMs();
    await world.settle(promise);
    return world.clock.nowMs() - startMs;
  };
  return { world, client, co: client.co, durationOf };
}

describe("QT8: transactions that have conflicted", () => {
  test("need only two runs each when all pop from one list", async () => {
    const { world, co } = setUpRemote();
    await world.settle(co.transact((tx) => times(100, (number) => tx.put(`list/${number}`, ""))));
    let runCount = 0;
    const pop = async (tx) => {
      runCount += 1;
      const [{ key }] = await tx.scan("list/", { limit: 1 });
      tx.delete(key);
      return key;
    };
    const keys = await world.settle(Promise.all(times(100, () => co.transact(pop))));
    expect([new Set(keys).size, runCount]).toEqual([100, 199]);
    await world.expectClean();
  });

  test("delay neither readers nor other keys, even if all read one key", async () => {
    const { world, co, durationOf } = setUpRemote();
    const change = (key) => co.transact((tx) => tx.get("settings").then(() => increment(tx, key)));
    const hot = Promise.all(times(50, () => change("hot")));
    await world.advance(105);
    expect(await durationOf(Promise.all([change("cold"), change("cold")]))).toBe(60);
    expect(await durationOf(co.transact((tx) => tx.get("hot")))).toBe(10);
    await world.settle(hot);
  });

  test.for([
    ["never ends", () => new Promise(() => {})],
    ["awaits transactions on the same key", (co) => Promise.all(times(2, () => co.transact(increment)))],
  ])("wait at most a second for a transaction that %s", async ([name, block]) => {
    const { world, co, durationOf } = setUpRemote();
    let runCount = 0;
    const first = co.transact(increment);
    const slow = track(co.transact((tx) => increment(tx).then(() => ++runCount === 2 && block(co))));
    expect(await durationOf(Promise.all([first, ...times(5, () => co.transact(increment))]))).toBeLessThan(1_500);
    await world.advance(1_000);
    expect(slow.state).toBe(name === "never ends" ? "pending" : "resolved");
  });

  test("are not starved by a loop of new transactions", async () => {
    const { world, co } = setUpRemote();
    const order = [];
    const loop = async (number) => {
      for (let count = 0; count < 20; count += 1) await co.transact(increment).then(() => order.push(number));
    };
    await world.settle(Promise.all(times(5, loop)));
    expect(new Set(order.slice(0, 10)).size).toBe(5);
  });

  test("leave the wait queue when their signal aborts or their deadline passes, and the others continue", async () => {
    const { world, co } = setUpRemote();
    const stop = new AbortController();
    const options = { 20: { signal: stop.signal }, 21: { deadlineMs: 100 } };
    const calls = times(30, (number) => track(co.transact(increment, options[number])));
    await world.advance(50);
    stop.abort();
    await world.advance(50);
    expect([calls[20].error.code, calls[21].error.code]).toEqual(["timeout", "conflict"]);
    await world.advance(500);
    expect(await world.settle(co.transact((tx) => tx.get("n")))).toBe("28");
    await world.expectClean();
  });

  test("fail together in an outage, instead of timing out one by one", async () => {
    const { world, client, co, durationOf } = setUpRemote();
    const calls = Promise.allSettled(times(100, () => co.transact(increment)));
    await world.advance(50);
    client.cutOff();
    expect(await durationOf(calls)).toBeLessThan(21_000);
  });
});

describe("QT9: deadlineMs", () => {
  const replace = (tx, co) => tx.enqueue(co.queue("q"), 1, { id: "x", replace: "always" });

  test.for([
    ["a get", (tx) => tx.get("a"), "not_applied"],
    ["a scan", (tx) => tx.scan("a"), "not_applied"],
    ["the plan of a job", replace, "not_applied"],
    ["the commit", (tx) => tx.put("a", ""), "unknown"],
  ])("ends %s in an outage", async ([, run, outcome]) => {
    const { world, client, co } = setUpRemote();
    client.cutOff();
    const call = track(co.transact((tx) => run(tx, co), { deadlineMs: 200 }));
    await world.advance(200);
    expect(call.error).toMatchObject({ code: "timeout", details: { outcome, deadlineMs: 200 } });
    await world.expectClean();
  });

  test("lets a commit finish, so that contention ends with conflict", async () => {
    const { world, co } = setUpRemote();
    const calls = times(20, () => track(co.transact(increment, { deadlineMs: 95 })));
    await world.advance(100);
    expect(calls.map(({ error }) => error?.code)).toEqual(times(20, (number) => (number < 5 ? undefined : "conflict")));
  });

  test.for([100, Number.MAX_SAFE_INTEGER])("of %d lets a slow function commit", async (deadlineMs) => {
    const { world, co } = setUpRemote();
    await world.settle(co.transact((tx) => sleep(world, 500).then(() => increment(tx)), { deadlineMs }));
    expect(await world.keys()).toEqual(["n"]);
    await world.expectClean();
  });
});
