import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { ScriptedCluster, set } from "./scripted-cluster.ts";

async function start(values = { a: "1", b: "2", c: "3" }) {
  const cluster = await new ScriptedCluster().start(3);
  const { store } = await cluster.connect();
  for (const [key, text] of Object.entries(values)) await cluster.clock.settle(store.write(set(key, text)));
  cluster.seen.length = 0;
  /** Resolves with the text of the key, or the code of the error. */
  const get = (key, options = {}, consistency = "linearizable") =>
    store.get({ key, consistency }, options).then(
      ({ entry }) => entry && Buffer.from(entry.value).toString(),
      ({ code }) => code,
    );
  const requests = () => cluster.seen.map(({ call: { request } }) => request.keys ?? request.key).filter(Boolean);
  return { cluster, store, get, requests, all: (calls) => cluster.clock.settle(Promise.all(calls)) };
}

test("CGB1: the gets of one tick are one request for each consistency, and each get has its own result", async () => {
  const { get, requests, all } = await start();
  const calls = [get("b"), get("c", {}, "stale"), get("none"), get("a"), get("a", {}, "stale"), get("b")];
  expect(await all(calls)).toEqual(["2", "3", undefined, "1", "1", "2"]);
  expect(requests()).toEqual([
    ["b", "none", "a", "b"],
    ["c", "a"],
  ]);
});

test("two gets of one key do not share their bytes", async () => {
  const { store, all } = await start();
  const [first, second] = await all([store.get({ key: "a" }), store.get({ key: "a" })]);
  new Uint8Array(first.entry.value.buffer).fill(0);
  expect(Buffer.from(second.entry.value).toString()).toBe("1");
});

test("CGB1: a deadline or a signal ends only its own get", async () => {
  const { cluster, get, requests, all } = await start();
  cluster.faultOf = () => ({ delayMs: 100 });
  const [early, late] = [new AbortController(), new AbortController()];
  const ending = [
    get("a", { deadlineMs: 10 }),
    get("b", { signal: late.signal, deadlineMs: 20_000 }),
    get("unsent", { signal: early.signal }),
  ];
  const patient = get("c");
  const startMs = cluster.clock.nowMs();
  early.abort();
  cluster.clock.setTimer(20, () => late.abort());
  expect(await all(ending)).toEqual(["timeout", "timeout", "timeout"]);
  expect(cluster.clock.nowMs() - startMs).toBe(20);
  expect(await all([patient])).toEqual(["3"]);
  expect(requests()).toEqual([["a", "b", "c"]]);
});

test("CGB1: a get does not join a request that has left", async () => {
  const { cluster, get, requests, all } = await start();
  cluster.faultOf = () => ({ delayMs: 100 });
  const earlier = [get("a"), get("b")];
  await cluster.clock.advance(5);
  await all([...earlier, get("a")]);
  expect(requests()).toEqual([["a", "b"], "a"]);
});

test.each(["forbidden", "corrupt", "unavailable"])("CGB2: %s for one key fails only its own get", async (code) => {
  const { cluster, get, all } = await start();
  cluster.faultOf = ({ key, keys = [key] }) =>
    keys.includes("b") ? { refuse: new AspenError(code, "no") } : undefined;
  expect(await all([get("a"), get("b"), get("c")])).toEqual(["1", code, "3"]);
});

test.each([{ refuse: new AspenError("batch_too_large", "no") }, { isUnanswered: true }, { loseAnswer: true }])(
  "CGB2: every get is answered after a failure of the shared request (%j)",
  async (fault) => {
    const { cluster, get, all } = await start();
    cluster.faultOf = ({ kind }) => (kind === "getMulti" ? fault : undefined);
    expect(await all([get("a"), get("b")])).toEqual(["1", "2"]);
    expect(cluster.seenOf("getMulti")).toHaveLength(1);
  },
);

test("CGB3: the number of gets, their keys and the size of earlier responses bound a request", async () => {
  const { cluster, get, requests, all } = await start({ large: "v".repeat(100_000) });
  const sizesOf = async (length, key) => {
    cluster.seen.length = 0;
    await all(Array.from({ length }, () => get(key)));
    return requests().map((keys) => keys.length);
  };
  expect(await sizesOf(300, "a")).toEqual([128, 128, 44]);
  expect(await sizesOf(20, "k".repeat(1_024))).toEqual([16, 4]);
  await sizesOf(30, "large");
  expect(await sizesOf(6, "large")).toEqual([3, 3]);
});

test("gets beyond the limit on concurrent calls are each sent once", async () => {
  const { get, requests, all } = await start();
  const texts = await all(Array.from({ length: 2_500 }, () => get("a")));
  expect([new Set(texts), requests().flat().length]).toEqual([new Set(["1"]), 2_500]);
});
