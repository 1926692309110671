/** Keys with a time to live, as a client and its primitives see them. */
import { expect, test } from "vitest";
import { openMemory } from "../src/index.ts";

const MINUTE_MS = 60_000;
const brief = { ttlMs: MINUTE_MS };

test("a ticket for a prefix reads and restarts a time to live, and a read-only one only reads it", async () => {
  await using admin = await openMemory();
  const connect = async (access) => {
    const client = await admin.connect({ ticket: await admin.issueTicket({ access, keyPrefixes: ["team/"] }) });
    return client.namespace("team");
  };
  const [reader, writer] = [await connect("read"), await connect("write")];
  await admin.put("team/a", "1", brief);
  await admin.put("other", "1", brief);
  await admin.clock.advance(40_000);
  await expect(reader.touch("a")).rejects.toMatchObject({ code: "forbidden" });
  expect([await reader.ttl("a"), await writer.touch("a"), await reader.ttl("a")]).toEqual([20_000, true, MINUTE_MS]);
  const foreign = await admin.connect({ ticket: await admin.issueTicket({ access: "write", keyPrefixes: ["team/"] }) });
  const success = [{ kind: "touch", key: "other", ...brief }];
  const touching = foreign.store.write({ kind: "transaction", compares: [], success, failure: [] });
  await expect(touching).rejects.toMatchObject({ code: "forbidden" });
});

test("ttl and touch keep their order with the writes of their client", async () => {
  await using aspen = await openMemory();
  const results = await Promise.all([
    aspen.put("a", "1", brief),
    aspen.ttl("a"),
    aspen.touch("a", { ttlMs: 2 * MINUTE_MS }),
    aspen.touch("a"),
    aspen.ttl("a"),
    aspen.delete("a"),
    aspen.touch("a"),
    aspen.ttl("a"),
  ]);
  expect(results.slice(1)).toEqual([MINUTE_MS, true, true, 2 * MINUTE_MS, true, false, undefined]);
});

test.each([
  ["update", (aspen) => aspen.update("a", () => "2")],
  ["tx.add", (aspen) => aspen.transact((tx) => tx.add("a", 1))],
  [
    "a swap with the spread entry",
    async (aspen) => {
      const { entry } = await aspen.get({ key: "a" });
      await aspen.compareAndSwap({ ...entry, value: "2", expected: { kind: "value", value: "1" } });
    },
  ],
])("%s keeps the deadline of a key", async (_name, change) => {
  await using aspen = await openMemory();
  await aspen.put("a", "1", brief);
  await aspen.clock.advance(40_000);
  await change(aspen);
  expect([await aspen.get("a"), await aspen.ttl("a")]).toEqual(["2", 20_000]);
});

test("a put with a spread entry must say what becomes of its time to live", async () => {
  await using aspen = await openMemory();
  await aspen.put("a", "1", brief);
  const { entry } = await aspen.get({ key: "a" });
  await expect(aspen.put({ ...entry, value: "2" })).rejects.toThrow("keepLifetime");
  await aspen.put({ ...entry, key: "copy", ttlMs: entry.expiry.ttlMs });
  expect([await aspen.get("a"), await aspen.ttl("copy")]).toEqual(["1", MINUTE_MS]);
});

test("a key that gets a later deadline does not delay the end of another key", async () => {
  await using aspen = await openMemory();
  await using changes = await aspen.watch("b");
  await Promise.all([aspen.put("a", "1", { ttlMs: 5_000 }), aspen.put("b", "2", { ttlMs: 8_000 })]);
  await aspen.put("a", "1", { ttlMs: 3_000_000 });
  await aspen.clock.advance(9_000);
  const heard = [];
  for await (const { kind } of changes) if (heard.push(kind) === 2) break;
  expect([heard, await aspen.getMany(["a", "b"])]).toEqual([
    ["put", "delete"],
    ["1", undefined],
  ]);
});

test("a transaction runs again if a key that it has read expires before the commit", async () => {
  await using aspen = await openMemory();
  await aspen.put("a", "5", { ttlMs: 1_000 });
  const seen = [];
  await aspen.transact(async (tx) => {
    if (seen.push(await tx.get("a")) === 1) await aspen.clock.advance(1_000);
    if (seen.at(-1) !== undefined) tx.add("a", 1);
  });
  expect([seen, await aspen.has("a")]).toEqual([["5", undefined], false]);
});
