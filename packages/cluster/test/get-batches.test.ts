/** The gets that an application starts together share a request, and each still behaves as if it had come alone. */
import { limits } from "@aspenjs/kv";
import { afterEach, beforeEach, expect, test } from "vitest";
import { MemoryCluster } from "./memory-cluster.ts";

let cluster;
let client;

beforeEach(async () => {
  cluster = new MemoryCluster();
  await cluster.form(1, 2, 3);
  client = await cluster.connect();
  await client.put("a/1", "one");
});

afterEach(() => cluster.close());

// https://github.com/upstash/redis-js/pull/1305 and https://github.com/redis/ioredis/pull/2181
test("a get that is invalid or forbidden fails alone, and shifts no other result", async () => {
  const scoped = await cluster.connect(cluster.ticket({ access: "write", keyPrefixes: ["a/"] }));
  await scoped.put("a/2", "two");
  const keys = ["a/1", "k".repeat(limits.keyBytesMax + 1), "b/1", "a/none", "a/2"];
  const results = await Promise.all(keys.map((key) => scoped.get(key).catch(({ code }) => code)));
  expect(results).toEqual(["one", "key_too_large", "forbidden", undefined, "two"]);
});

// https://github.com/redis/ioredis/issues/1608
test("gets whose values exceed one response together all succeed", async () => {
  await client.put("large", "v".repeat(limits.valueBytesMax));
  const values = await Promise.all([...Array(6).fill("large"), "a/1"].map((key) => client.get(key)));
  expect(values.map(({ length }) => length)).toEqual([...Array(6).fill(limits.valueBytesMax), 3]);
});

test("the node counts each get as a read", async () => {
  const readCount = async () => (await client.activity()).reads.count;
  const before = await readCount();
  await Promise.all(Array.from({ length: 20 }, (_, position) => client.get(`a/${position}`)));
  expect((await readCount()) - before).toBe(20);
});
