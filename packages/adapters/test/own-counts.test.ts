import { openMemory } from "@aspenjs/embedded";
import fastifyRateLimit from "@fastify/rate-limit";
import { rateLimit } from "express-rate-limit";
import fastify from "fastify";
import { describe, expect, test } from "vitest";
import { AspenStore } from "../src/express-rate-limit/index.ts";
import { aspenStore } from "../src/fastify-rate-limit/index.ts";
import { AspenThrottlerStorage } from "../src/nestjs-throttler/index.ts";
import { RateLimiterAspen } from "../src/rate-limiter-flexible/index.ts";

const SHARED = "would share its counts";
const logger = { error: () => {}, warn: () => {} };

/** Each sets a limiter up as its library does, and returns a function that counts one request and returns the count. */
const LIMITERS = {
  "express-rate-limit": (client, options?) => {
    const store = new AspenStore(client, options);
    rateLimit({ store, logger });
    return async () => (await store.increment("a")).totalHits;
  },
  "fastify-rate-limit": (client, options?) => {
    const store = new (aspenStore(client, options))({});
    return () =>
      new Promise((resolve, reject) => {
        store.incr("a", (error, result) => (error ? reject(error) : resolve(result.current)), 60_000, 9);
      });
  },
  "nestjs-throttler": (client, options?) => {
    const storage = new AspenThrottlerStorage(client, options);
    return async () => (await storage.increment("a", 60_000, 9, 0, "default")).totalHits;
  },
  "rate-limiter-flexible": (storeClient, options?) => {
    const limiter = new RateLimiterAspen({ storeClient, points: 9, duration: 60, ...options });
    return async () => (await limiter.consume("a")).consumedPoints;
  },
};

describe.each(Object.entries(LIMITERS))("%s", (_name, setUp) => {
  test("a second limiter without a name is refused when it is set up", async () => {
    await using aspen = await openMemory();
    const [promise, open] = [Promise.resolve(aspen.namespace("b")), () => aspen.namespace("c")];
    for (const source of [() => aspen, () => aspen.namespace("a"), () => promise, () => open]) {
      const hit = setUp(source());
      expect(() => setUp(source())).toThrow(SHARED);
      expect(await hit()).toBe(1);
    }
  });

  test("a second limiter fails at its calls if its function turns out to return the same client", async () => {
    await using aspen = await openMemory();
    const [first, second] = [setUp(() => aspen), setUp(() => aspen)];
    expect(await first()).toBe(1);
    await expect(second()).rejects.toThrow(SHARED);
    expect(await first()).toBe(2);
  });

  test("limiters with different names count apart, and those with the same name together", async () => {
    await using aspen = await openMemory();
    const hits = [undefined, { namespace: "a" }, { namespace: "a" }].map((options) => setUp(aspen, options));
    expect(await Array.fromAsync(hits, (hit) => hit())).toEqual([1, 1, 2]);
  });
});

test("a store of express-rate-limit serves one limiter", async () => {
  await using aspen = await openMemory();
  for (const windowMs of [1_000, 2_000]) {
    const store = new AspenStore(aspen.namespace(String(windowMs)));
    rateLimit({ store, windowMs: 1_000 });
    expect(() => rateLimit({ store, windowMs, logger })).toThrow(SHARED);
  }
});

test("a second limiter of Fastify without a route needs a groupId or its own keyGenerator", async () => {
  await using aspen = await openMemory();
  const app = fastify();
  await app.register(fastifyRateLimit, { store: aspenStore(aspen), global: false });
  const limits = [{}, { groupId: "logins" }, { groupId: "logins" }, { keyGenerator: () => "all" }].map((options) =>
    app.createRateLimit({ max: 5, ...options }),
  );
  expect(() => app.rateLimit({ max: 9 })).toThrow(SHARED);
  app.get("/", (request) => Array.fromAsync(limits, async (limit) => (await limit(request)).remaining));
  expect((await app.inject("/")).json()).toEqual([4, 4, 3, 4]);
});

test("the storage of a closed application of NestJS makes way for the next", async () => {
  await using aspen = await openMemory();
  new AspenThrottlerStorage(aspen).onApplicationShutdown();
  expect(await LIMITERS["nestjs-throttler"](aspen)()).toBe(1);
});
