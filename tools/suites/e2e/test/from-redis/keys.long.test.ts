import { randomBytes } from "node:crypto";
import { open } from "@aspenjs/embedded";
import { expect, test } from "vitest";
import { freePort } from "../../../../support/helpers/free-ports.ts";
import { startRedis } from "./redis-server.ts";
import { closedLater, copy, HOUR_MS, startInstances, temporaryDirectory } from "./setup.ts";

const SESSION = '{"cookie":{"originalMaxAge":null}}';
const ID = "Zx9_k2-Qw8Lm3Np4Rs5Tu6Vw7Xy8Za9B";

test("strings keep their bytes and lifetimes, and all else is listed", async () => {
  const { redis, url, traces } = await startRedis();
  const { aspen, env: cluster } = await startInstances(3);
  const env = { ...cluster, REDIS_URL: url };
  const values = { empty: Buffer.from(""), "{a}:ü/b": Buffer.from([0xff, 0]), large: randomBytes(12_000_000) };
  await redis.mset(values);
  await redis.mset({ "": 1, "\0system": 1, ["k".repeat(2_000)]: 1, "coordination/x": 1, "sess:broken": "{" });
  await redis.mset({ [`shop:${ID}`]: SESSION, [`sess:${ID.repeat(8)}`]: SESSION });
  await redis.set(Buffer.from([0xff]), 1);
  await redis.set(`sess:${ID}`, SESSION, "PX", HOUR_MS);
  await redis.set("century", 1, "PX", 876_000 * HOUR_MS);
  await redis.incrby("visits", 41);
  await redis.sadd(`carts:${ID}`, 1);
  await redis.hset("\u001B[2J\n", "a", 1);
  await redis.lpush("bull:old:wait", 1);
  await redis.multi().select(3).set("elsewhere", 3).select(0).exec();
  const before = await traces();

  const dry = await copy(env, "--dry-run");
  expect(await aspen.count("")).toBe(0);
  const { status, lines, log } = await copy(env);
  expect(status, log).toBe(2);
  expect(lines).toMatchInlineSnapshot(`
    [
      "not copied: 1 keys of database 3: run again with /3 at the end of REDIS_URL",
      "not copied: key : a key is a string that is not empty, as in tx.get("accounts/1")",
      "not copied: key \\u{0}system: keys that start with U+0000 belong to the system",
      "not copied: key \\u{1b}[2J\\u{a}: it is a hash",
      "not copied: key bull:old:wait: it is a list of no BullMQ queue; let the queues of Bull 3 or 4 run empty",
      "not copied: key carts:Zx9_k2…: it is a set",
      "not copied: key century: a time to live is more than 0 ms and at most ten years, or Infinity",
      "not copied: key coordination/x: its prefix is reserved in Aspen",
      "not copied: key kkkkkk…: key of 2000 bytes exceeds 1024",
      "not copied: key sess:…: a session id must be 1 to 230 characters of ASCII without #",
      "not copied: key sess:…: its value is not a session in JSON",
      "not copied: key shop:…: it is a session with another prefix; run again with --session-prefix",
      "not copied: key �: its name is not UTF-8",
    ]
  `);
  expect(dry.lines).toEqual(lines);
  for (const [key, value] of Object.entries(values)) {
    expect(value.equals((await aspen.bytes().get(key)) as Uint8Array), key).toBe(true);
    expect(await aspen.ttl(key)).toBe(Infinity);
  }
  expect(Number(await aspen.ttl(`sessions/${ID}`)) / HOUR_MS).toBeCloseTo(1, 1);
  await aspen.transact((tx) => tx.add("visits", 1));
  await copy({ ...env, REDIS_URL: `${url}/3` });
  expect(await aspen.getMany(["visits", "elsewhere"])).toEqual(["42", "3"]);
  expect(await traces()).toEqual(before);
}, 300_000);

test("a second run adds only what is new in Redis", async () => {
  const { redis, url } = await startRedis();
  const { aspen, env: cluster } = await startInstances(1);
  const env = { ...cluster, REDIS_URL: url };
  await redis.mset({ taken: "old", newer: "old", deleted: "old", changed: "old" });
  await aspen.put("taken", "own");
  await copy(env);
  expect(await aspen.get("taken")).toBe("own");
  await Promise.all([aspen.put("newer", "own"), aspen.delete("deleted"), aspen.delete("taken")]);
  await redis.mset({ changed: "new", added: "new" });
  expect((await copy(env)).lines).toEqual([
    "not copied: key changed: an earlier run has copied it with another value",
    "not copied: key taken: Aspen had one with this name already",
  ]);
  const values = await aspen.getMany(["taken", "newer", "deleted", "changed", "added"]);
  expect(values).toEqual([undefined, "own", undefined, "old", "new"]);
}, 300_000);

test("keys that expire during a copy into a directory do not become permanent", async () => {
  const { redis, url } = await startRedis();
  const directory = temporaryDirectory();
  await redis.set(`shop:${ID}`, SESSION);
  await Promise.all(Array.from({ length: 10_000 }, (_, at) => redis.set(`brief:${at}`, 1, "PX", 2 * at + 1)));
  const result = await copy({ REDIS_URL: url }, "--directory", directory, "--session-prefix", "shop:");
  expect(result).toMatchObject({ status: 0, lines: [] });
  const aspen = closedLater(await open({ directory }));
  expect(await aspen.get(`sessions/${ID}`)).toBe(SESSION);
  expect((await aspen.scan("brief:")).filter(({ expiry }) => expiry === undefined)).toEqual([]);
}, 300_000);

test("a wrong address fails with one line, which has no password", async () => {
  const { url } = await startRedis();
  const sharded = await startRedis("--cluster-enabled", "yes", "--cluster-port", String(await freePort()));
  const cases = {
    "": "set REDIS_URL",
    [`${url}/one`]: "set REDIS_URL",
    [`${url}/99`]: "DB index",
    [url.replace("sesame", "sesame2")]: "WRONGPASS",
    [url.replace(/\d+$/, String(await freePort()))]: "ECONNREFUSED",
    [sharded.url]: "Redis Cluster is not supported",
    [url]: "set PEERS",
  };
  for (const [REDIS_URL, reason] of Object.entries(cases)) {
    const { status, log } = await copy({ REDIS_URL });
    expect.soft(log).toMatch(new RegExp(`^failed: .*${reason}.*\n$`));
    expect(log).not.toContain("sesame");
    expect(status).toBe(1);
  }
}, 300_000);
