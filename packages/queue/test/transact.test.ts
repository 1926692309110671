import { AspenError } from "@aspenjs/runtime";
import { World } from "@aspenjs/test-world";
import { describe, expect, test } from "vitest";

function setUp() {
  const world = new World();
  const client = world.client();
  const put = (pairs) =>
    client.co.transact((tx) => Object.entries(pairs).forEach(([key, value]) => tx.put(key, value)));
  return { world, client, co: client.co, put };
}

describe("transact", () => {
  test("reads see the transaction's own changes, in namespaces and with codecs", async () => {
    const { co, put } = setUp();
    await put({ "n/a": "1", "n/b": "2", "n/c": "3", "n/e": "5", other: "6" });
    const expected = [
      { key: "b", value: 12 },
      { key: "c", value: 3 },
      { key: "d", value: 5 },
    ];
    const view = (tx) => tx.namespace("n").json();
    const seen = await co.transact(async (whole) => {
      const tx = view(whole);
      tx.delete("a");
      tx.add("b", 10);
      tx.put("d", 4);
      tx.add("d", 1);
      return [await tx.get("a"), await tx.get("b"), await tx.scan("", { limit: 3 })];
    });
    expect(seen).toEqual([undefined, 12, expected]);
    expect(await co.transact((tx) => view(tx).scan("", { limit: 3 }))).toEqual(expected);
  });

  test.each([
    ["an added key", (tx) => tx.put("p/0", ""), 2],
    ["a changed key", (tx) => tx.put("p/b", "x"), 2],
    ["a deleted key", (tx) => tx.delete("p/a"), 2],
    ["one key in place of another", (tx) => (tx.delete("p/a"), tx.put("p/aa", "")), 2],
    ["a key behind its limit", (tx) => tx.put("p/c", "x"), 1],
  ])("a scan and %s (QT1)", async (_, change, runs) => {
    const { co, put } = setUp();
    await put({ "p/a": "", "p/b": "", "p/c": "" });
    let runCount = 0;
    await co.transact(async (tx) => {
      await tx.scan("p/", { limit: 2 });
      if (++runCount === 1) await co.transact(change);
      tx.put("result", "");
    });
    expect(runCount).toBe(runs);
  });

  test.each(["returns", "throws"])(
    "a function that %s after reading keys at two different revisions runs again (QT4)",
    async (end) => {
      const { co, put } = setUp();
      await put({ a: "1", b: "1" });
      const sum = await co.transact(async (tx) => {
        const a = await tx.get("a");
        if (a === "1") await put({ a: "2", b: "2" });
        const b = await tx.get("b");
        if (a !== b && end === "throws") throw new Error("impossible");
        return a + b;
      });
      expect(sum).toBe("22");
    },
  );

  test("a function runs again if a key expires between two of its reads at one revision (QT4)", async () => {
    const { world, client, co } = setUp();
    await co.transact((tx) => ["a", "b"].forEach((key) => tx.put(key, "1", { ttlMs: 1_000 })));
    // A cluster skips expired keys before it deletes them, so the revision stays.
    client.intercept = async ({ method }, apply) => (method === "get" ? { ...(await apply()), revision: 1 } : apply());
    const values = await co.transact(async (tx) => {
      const a = await tx.get("a");
      await world.clock.advance(1_000);
      return [a, await tx.get("b")];
    });
    expect(values).toEqual([undefined, undefined]);
  });

  test("contended increments all count", async () => {
    const { world } = setUp();
    const increment = async (tx) => tx.put("n", String(Number((await tx.get("n")) ?? 0) + 1));
    await world.settle(Promise.all(Array.from({ length: 50 }, () => world.client().co.transact(increment))));
    expect(await world.client().co.transact((tx) => tx.get("n"))).toBe("50");
    await world.expectClean();
  });

  test("changes nothing after an error, a lost guard, or its end (QT2)", async () => {
    const { world, co } = setUp();
    const error = new Error("mine");
    await expect(co.transact((tx) => (tx.put("a", "1"), Promise.reject(error)))).rejects.toBe(error);
    const hold = await world.settle(co.lock("l"));
    const ended = await co.transact((tx) => tx, { guard: hold.guard });
    expect(() => ended.put("a", "1")).toThrow(/has ended/);
    await world.settle(hold.release());
    await expect(co.transact((tx) => tx.put("a", "1"), { guard: hold.guard })).rejects.toMatchObject({
      code: "conflict",
    });
    await expect(co.transact((tx) => tx.put("a", 1))).rejects.toMatchObject({ code: "invalid_request" });
    expect(await world.keys()).toEqual([]);
  });

  test("an abort ends the call although its function still waits", async () => {
    const { world, co } = setUp();
    const stop = new AbortController();
    const call = co.transact((tx) => new Promise(() => tx.put("a", "1")), { signal: stop.signal });
    stop.abort();
    await expect(world.settle(call)).rejects.toMatchObject({ code: "timeout" });
    expect(await world.keys()).toEqual([]);
  });

  test.each([
    ["other", 1],
    ["a", 2],
  ])("a client that may only read sees a consistent snapshot when %s changes (QT4)", async (changed, runCount) => {
    const { world, put } = setUp();
    const reader = world.client();
    reader.intercept = ({ method }, apply) =>
      method === "write" ? Promise.reject(new AspenError("forbidden", "no write access")) : apply();
    let count = 0;
    await reader.co.transact(async (tx) => {
      await tx.get("a");
      if ((count += 1) === 1) await put({ [changed]: "1" });
      await tx.get("b");
    });
    expect(count).toBe(runCount);
  });
});
