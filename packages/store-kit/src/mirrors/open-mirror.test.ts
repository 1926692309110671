import { inspect } from "node:util";
import type { KeyValueEntry } from "@aspenjs/kv";
import { AspenError, type ErrorCode } from "@aspenjs/runtime";
import { afterEach, expect, test, vi } from "vitest";
import { collected } from "../../test/collected.ts";
import { faultyStore } from "../../test/faulty-store.ts";
import { json } from "../codecs/json-codec.ts";
import { text } from "../codecs/text-codec.ts";
import { ClientEnvironment } from "../environment/client-environment.ts";
import { setEnvironment } from "../pipeline/keyspace.ts";
import { createNamespace, withCodec } from "../views/view.ts";
import { viewOfWatch } from "../views/watch-view.ts";
import { openMirror } from "./open-mirror.ts";

afterEach(() => void vi.restoreAllMocks());

/** `cut` ends the current watch with an error, and rejects new ones until `heal`. */
async function subject() {
  const parts = faultyStore();
  const { cluster, store, clock } = parts;
  const numbers = withCodec(cluster, json<number>());
  await numbers.putMulti(["a", "b", "c"].map((key) => ({ key, value: 1 })));
  let link = new AbortController();
  store.watch = async (request, options) => {
    link.signal.throwIfAborted();
    return cluster.watch(request, { signal: AbortSignal.any([link.signal, options?.signal ?? link.signal]) });
  };
  const errors: AspenError[] = [];
  const live = await openMirror(store, json<number>(), "", { onError: (error) => errors.push(error) });
  await clock.advance(0);
  const cut = (code: ErrorCode) => link.abort(new AspenError(code, "cut"));
  const heal = () => void (link = new AbortController());
  return { ...parts, numbers, errors, live, cut, heal };
}

test("a mirror is a read-only map with the keys of its view, and shows a write after waitFor or sync", async () => {
  const { store, clock } = faultyStore();
  const app = createNamespace(store, "app");
  await app.put("flags/a", "on");
  const live = await app.mirror("flags/");
  await live.waitFor((await app.put("flags/b", "off")).revision);
  expect(Object.fromEntries(live)).toEqual({ "flags/a": "on", "flags/b": "off" });
  await app.delete("flags/a");
  const { revision } = await app.put("other", "x");
  await live.sync();
  expect([new Map(live), live.revision]).toEqual([new Map([["flags/b", "off"]]), revision]);
  expect(inspect(live)).toContain("{ 'flags/b' => 'off' }");
  expect(() => (live as unknown as Map<string, string>).set("a", "b")).toThrow("read-only");
  expect(() => (live as unknown as Map<string, string>).getOrInsert("a", "b")).toThrow("read-only");
  await expect(clock.settle(live.waitFor(revision + 1))).rejects.toMatchObject({ code: "timeout" });
  await live.close();
  expect(clock.pendingTimers).toBe(0);
});

test("AVM1 a reader of changes sees whole revisions in the map", async () => {
  const { live, numbers } = await subject();
  const first = live.changes().next();
  await numbers.putMulti([
    { key: "a", value: 0 },
    { key: "b", value: 2 },
  ]);
  expect((await first).value).toEqual({ kind: "put", key: "a", value: 0, previous: 1, revision: 2 });
  expect(live.get("b")).toBe(2);
});

test.each(["compacted", "lagged"] as const)(
  "AVM1 after %s it reads again, swaps at once and reports the differences",
  async (code) => {
    const { live, numbers, cut, heal, store, cluster, clock, errors } = await subject();
    const changes = live.changes();
    const seen = new Set<string>();
    store.scan = async (request) => {
      seen.add(JSON.stringify([...live]));
      heal();
      // A key that comes and goes between the pages.
      await (request.continuation === undefined ? numbers.put("a0", 1) : numbers.delete("a0"));
      return cluster.scan({ ...request, limit: 2 });
    };
    cut(code);
    await Promise.all([numbers.put("a", 2), numbers.delete("b"), numbers.put("d", 4)]);
    await clock.advance(5_000);
    await live.close();
    expect([...seen]).toEqual(['[["a",1],["b",1],["c",1]]']);
    expect(Object.fromEntries(live)).toEqual({ a: 2, c: 1, d: 4 });
    expect((await collected(changes)).map(({ kind, key }) => `${kind} ${key}`)).toEqual(["delete b", "put a", "put d"]);
    expect(errors).toEqual([]);
  },
);

test("it keeps its content through an outage, and then misses no change", async () => {
  const { live, numbers, cut, heal, clock } = await subject();
  const changes = live.changes();
  cut("unavailable");
  await numbers.put("a", 2);
  await numbers.put("a", 3);
  await clock.advance(60_000);
  expect(live.get("a")).toBe(1);
  heal();
  await clock.advance(2_000);
  await live.close();
  expect((await collected(changes)).map(({ value }) => value)).toEqual([2, 3]);
});

test("it does not go back to the content of a node that is behind", async () => {
  const { live, numbers, cut, heal, clock, store, cluster } = await subject();
  const old = await cluster.scan({ range: { kind: "prefix", prefix: "" } });
  await live.waitFor((await numbers.put("a", 2)).revision);
  store.scan = async () => old;
  cut("lagged");
  await clock.advance(5_000);
  expect([live.get("a"), live.revision]).toEqual([2, 2]);
  store.scan = (request) => cluster.scan(request);
  heal();
  await clock.settle(live.waitFor((await numbers.put("a", 3)).revision));
});

test("a value that does not decode is reported once, and its key keeps the last good value", async () => {
  const { live, numbers, cluster, errors, cut, heal, clock } = await subject();
  const changes = live.changes();
  await live.waitFor((await withCodec(cluster, text()).put("a", "{")).revision);
  expect([live.get("a"), live.getSnapshot().get("a")]).toEqual([1, 1]);
  cut("lagged");
  heal();
  await clock.advance(100);
  expect(errors).toMatchObject([{ code: "unsupported", details: { key: "a", revision: 2 } }]);
  await live.waitFor((await numbers.put("a", 5)).revision);
  await live.close();
  expect(await collected(changes)).toMatchObject([
    { kind: "unreadable", key: "a", value: 1, previous: 1, revision: 2, error: errors[0] },
    { kind: "put", value: 5, previous: 1 },
  ]);
});

test("a key with an unreadable value can be deleted, and is absent if it never had a good value", async () => {
  const { live, numbers, cluster } = await subject();
  const changes = live.changes();
  await live.waitFor(
    (await withCodec(cluster, text()).putMulti(["a", "new"].map((key) => ({ key, value: "{" })))).revision,
  );
  expect([...live.keys()]).toEqual(["a", "b", "c"]);
  await Promise.all([numbers.delete("a"), numbers.delete("new")]);
  await live.sync();
  await live.close();
  expect([...live.keys()]).toEqual(["b", "c"]);
  expect((await collected(changes)).map(({ kind, key, previous }) => [kind, key, previous])).toEqual([
    ["unreadable", "a", 1],
    ["unreadable", "new", undefined],
    ["delete", "a", 1],
  ]);
});

test("a reader that is far behind gets the last good value of a key, and then its latest unreadable one", async () => {
  const { live, numbers, cluster } = await subject();
  const changes = live.changes();
  for (let round = 0; round < 10; round += 1) {
    await numbers.putMulti(Array.from({ length: 1_000 }, (_, number) => ({ key: `${number}`, value: round })));
  }
  const writes = [
    ["a", "2"],
    ["a", "{"],
    ["a", "["],
    ["b", "{"],
    ["b", "3"],
    ["gone", "{"],
  ];
  for (const [key, value] of writes) await withCodec(cluster, text()).put(key, value);
  await numbers.delete("gone");
  await live.sync();
  await live.close();
  expect((await collected(changes)).slice(10_000)).toMatchObject([
    { kind: "put", key: "a", value: 2, previous: 1 },
    { kind: "unreadable", key: "a", value: 2 },
    { kind: "put", key: "b", value: 3, previous: 1 },
  ]);
});

test("it follows its client into a cluster with lower revisions, and with another value at the same revision", async () => {
  const [old, restored] = [faultyStore(), faultyStore()];
  const { clock, store } = old;
  let [cluster, epoch] = [old.cluster, new AbortController()];
  store.scan = (request) => cluster.scan(request);
  store.watch = (request, options) =>
    cluster.watch(request, { signal: AbortSignal.any([epoch.signal, options.signal]) });
  setEnvironment(
    store,
    new ClientEnvironment({ clock, random: old.environment.random, currentEpoch: () => epoch.signal }),
  );
  for (const key of ["payouts", "lost", "lost"]) await withCodec(old.cluster, text()).put(key, "on");
  await withCodec(restored.cluster, text()).put("payouts", "off");
  await using live = await openMirror(store, text());
  await clock.advance(0);
  const changes = live.changes();
  const waiting = live.waitFor(4).catch((error: unknown) => error);

  const [ended, reason] = [epoch, new AspenError("unavailable", "replaced", { retryable: false })];
  [cluster, epoch] = [restored.cluster, new AbortController()];
  ended.abort(reason);
  await live.waitFor(1);
  expect([Object.fromEntries(live), live.revision, await waiting]).toEqual([{ payouts: "off" }, 1, reason]);
  await live.waitFor((await withCodec(cluster, text()).put("later", "on")).revision);
  await live.close();
  expect((await collected(changes)).map(({ kind, key }) => `${kind} ${key}`)).toEqual([
    "delete lost",
    "put payouts",
    "put later",
  ]);
});

test("AVM3 every read of a mirror that has failed throws, except getSnapshot", async () => {
  const { live, cut, clock } = await subject();
  cut("unauthorized");
  await clock.advance(0);
  const reads = [
    () => live.get("a"),
    () => live.has("a"),
    () => live.size,
    () => live.keys(),
    () => live.values(),
    () => live.entries(),
    () => live.forEach(() => {}),
    () => new Map(live),
  ];
  for (const read of reads) expect(read).toThrow(live.signal.reason);
  await expect(live.waitFor(1)).rejects.toBe(live.signal.reason);
  expect([live.getSnapshot().get("a"), live.getSnapshot().error]).toEqual([1, live.signal.reason]);
  expect(() => inspect(live)).not.toThrow();
});

test("without onError, or with one that throws, it prints a warning and goes on", async () => {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
  const { store } = faultyStore();
  await withCodec(store, text()).put("bad", "{");
  await using plain = await openMirror(store, json());
  await using throwing = await openMirror(store, json(), "", {
    onError: (error) => {
      throw error;
    },
  });
  expect(warn.mock.calls).toEqual([[expect.stringContaining('"bad"')], [expect.stringContaining("onError")]]);
  expect([plain.signal.aborted, throwing.signal.aborted]).toEqual([false, false]);
});

test("large values are read whole; one that is gone is skipped if it was overwritten, and reported if not", async () => {
  const { store, cluster } = faultyStore();
  const large = (entry: KeyValueEntry) => ({
    ...entry,
    value: new Uint8Array(),
    blob: { hash: text().decode(entry.value), byteLength: 5 },
  });
  store.scan = (request) => cluster.scan(request).then((page) => ({ ...page, entries: page.entries.map(large) }));
  store.watch = async (request, options) =>
    viewOfWatch(await cluster.watch(request, options), ({ revision, changes }) => ({
      revision,
      changes: changes.map((change) => (change.kind === "put" ? { ...change, entry: large(change.entry) } : change)),
    }));
  const readBlob = async ({ hash }: { hash: string }) => {
    if (hash === "gone") throw new AspenError("not_found", "no node has it");
    return text().encode(`all ${hash}`);
  };
  const hashes = withCodec(cluster, text());
  await hashes.put("a", "1");
  const errors: AspenError[] = [];
  await using live = await openMirror(Object.assign(store, { readBlob }), text(), "", {
    onError: (error) => errors.push(error),
  });
  expect(live.get("a")).toBe("all 1");
  await Promise.all([hashes.put("a", "gone"), hashes.put("a", "2")]);
  await live.sync();
  await live.waitFor((await hashes.put("b", "gone")).revision);
  expect(Object.fromEntries(live)).toEqual({ a: "all 2" });
  expect(errors).toMatchObject([{ code: "not_found", details: { key: "b" } }]);
});

test("a reader that is far behind gets the latest change of each key, which still leads to the content", async () => {
  const { live, numbers } = await subject();
  const copy = new Map(live);
  const changes = live.changes();
  for (let round = 0; round < 15; round += 1) {
    await numbers.putMulti(Array.from({ length: 1_000 }, (_, number) => ({ key: `${round}/${number}`, value: round })));
    await numbers.deletePrefix(`${round}/`);
    await numbers.put("a", round);
  }
  await numbers.delete("b");
  await live.sync();
  await live.close();
  const read = await collected(changes);
  expect(read.length).toBeLessThan(11_000);
  expect(
    read.filter(({ key, previous, value }) => {
      const isWrong = copy.get(key) !== previous;
      if (value === undefined) copy.delete(key);
      else copy.set(key, value);
      return isWrong;
    }),
  ).toEqual([]);
  expect(copy).toEqual(new Map(live));
  expect(read.every(({ revision }, position) => revision >= (read[position - 1]?.revision ?? 0))).toBe(true);
});

test("AVM2 a revoked ticket stops it, and shows in onError, the signal, changes and waitFor", async () => {
  const { live, numbers, cut, errors, clock } = await subject();
  const outcomes = Promise.allSettled([live.changes().next(), live.waitFor(9)]);
  cut("unauthorized");
  await numbers.put("a", 2);
  await clock.advance(0);
  const reason = { code: "unauthorized" };
  expect(await outcomes).toMatchObject([{ reason }, { reason }]);
  expect([errors, live.signal.reason, live.getSnapshot().get("a")]).toMatchObject([[reason], reason, 1]);
  await expect(live.changes().next()).rejects.toMatchObject(reason);
  expect(clock.pendingTimers).toBe(0);
});

test("AVM2 closing its client or aborting its signal ends it and its readers without an error", async () => {
  const { live, store, environment, errors, numbers } = await subject();
  const caller = new AbortController();
  const other = await openMirror(store, json(), "", { signal: caller.signal });
  const ends = Promise.all([collected(live.changes()), collected(other.changes())]);
  caller.abort();
  expect(other.signal.aborted).toBe(true);
  await environment.close();
  await numbers.put("a", 2);
  expect([await ends, errors, live.get("a")]).toEqual([[[], []], [], 1]);
  await expect(live.sync()).rejects.toMatchObject({ code: "shutting_down" });
});

test.each([[{ prefix: "a" }], [null], ["", { onChange: 1 }], ["", { onError: true }]])(
  "mirror(%j, …) shows the right call",
  async (...given) => {
    const opening = withCodec(faultyStore().store, text()).mirror(...(given as []));
    await expect(opening).rejects.toMatchObject({
      code: "invalid_request",
      message: expect.stringContaining("mirror("),
    });
  },
);
