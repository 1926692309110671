import { AsyncLocalStorage } from "node:async_hooks";
import { setImmediate } from "node:timers/promises";
import { promisify } from "node:util";
import { openMemory } from "@aspenjs/embedded";
import { rateLimit } from "express-rate-limit";
import { Keyv } from "keyv";
import { createStorage } from "unstorage";
import { describe, expect, test, vi } from "vitest";
import { aspenStorage } from "../src/better-auth/index.ts";
import { AspenAdapter } from "../src/bull-board/index.ts";
import { AspenStore as RateLimitStore } from "../src/express-rate-limit/index.ts";
import { AspenStore as ExpressStore } from "../src/express-session/index.ts";
import { aspenStore } from "../src/fastify-rate-limit/index.ts";
import { AspenStore as FastifyStore } from "../src/fastify-session/index.ts";
import { AspenPubSub } from "../src/graphql-subscriptions/index.ts";
import { KeyvAspen } from "../src/keyv/index.ts";
import { AspenThrottlerStorage } from "../src/nestjs-throttler/index.ts";
import { RateLimiterAspen } from "../src/rate-limiter-flexible/index.ts";
import { aspenDriver } from "../src/unstorage/index.ts";

/** Each sets an adapter up as its library does, and returns a function that writes one key. */
const ADAPTERS = {
  "express-session": (...given) => {
    const store = new ExpressStore(...given);
    return () => store.set("a", {});
  },
  "fastify-session": (...given) => {
    const store = new FastifyStore(...given);
    return () => promisify(store.set).call(store, "a", {});
  },
  keyv: (...given) => {
    const { store } = new Keyv({ store: new KeyvAspen(...given) });
    return () => store.set("a", "");
  },
  "express-rate-limit": (...given) => {
    const store = new RateLimitStore(...given);
    rateLimit({ store });
    return () => store.increment("a");
  },
  unstorage: (...given) => {
    const storage = createStorage({ driver: aspenDriver(...given) });
    return () => storage.setItem("a", "");
  },
  "rate-limiter-flexible": (storeClient, options?) => {
    const limiter = new RateLimiterAspen({ storeClient, points: 9, duration: 60, ...options });
    return () => limiter.consume("a");
  },
  "nestjs-throttler": (...given) => {
    const storage = new AspenThrottlerStorage(...given);
    return () => storage.increment("a", 60_000, 9, 0, "default");
  },
  "fastify-rate-limit": (...given) => {
    const store = new (aspenStore(...given))({});
    return () => promisify((callback) => store.incr("a", callback, 60_000, 9))();
  },
  "graphql-subscriptions": (...given) => {
    const pubsub = new AspenPubSub(...given);
    return () => pubsub.publish("a", 1);
  },
  "better-auth": (...given) => {
    const { set } = aspenStorage(...given);
    return () => set("a", "");
  },
};

describe.each(Object.entries(ADAPTERS))("%s", (_name, setUp) => {
  test("takes a promise of a client", async () => {
    const opening = openMemory();
    await setUp(opening, { namespace: "mine" })();
    await using aspen = await opening;
    expect(await aspen.count("mine/")).toBe(1);
  });

  test("calls a function at the first use, and again only after it has failed", async () => {
    await using aspen = await openMemory();
    const [thrown, rejected] = [new Error("thrown"), new Error("rejected")];
    const open = vi.fn<() => unknown>(() => aspen);
    open.mockImplementationOnce(() => {
      throw thrown;
    });
    open.mockRejectedValueOnce(rejected);
    const write = setUp(open);
    await setImmediate();
    expect(open).not.toHaveBeenCalled();
    await expect(write()).rejects.toBe(thrown);
    await expect(write()).rejects.toBe(rejected);
    await Promise.all([write(), write()]);
    await write();
    expect([open.mock.calls.length, await aspen.count()]).toEqual([3, 1]);
  });

  test("reports a rejected promise in each call, and not as unhandled", async () => {
    const error = new Error("no cluster");
    const write = setUp(Promise.reject(error));
    await setImmediate();
    await expect(write()).rejects.toBe(error);
    await expect(write()).rejects.toBe(error);
  });

  test("rejects wrong options at once, and anything but a client when it arrives", async () => {
    expect(() => setUp(openMemory, { rejectIfRedisNotReady: true })).toThrow("rejectIfRedisNotReady");
    expect(() => setUp(openMemory, { namespace: "" })).toThrow(expect.objectContaining({ code: "invalid_request" }));
    expect(() => setUp(undefined)).toThrow("the client itself");
    await expect(setUp(() => {})()).rejects.toThrow("the client itself");
    await expect(setUp(Promise.resolve({}))()).rejects.toThrow("the client itself");
  });
});

// The options of rate-limiter-flexible and of bull-board are those of the library, which decides what it accepts.
test.each(Object.entries(ADAPTERS).filter(([name]) => name !== "rate-limiter-flexible"))(
  "the adapter for %s rejects an unknown option at once",
  (_name, setUp) => {
    expect(() => setUp(openMemory, { prefix: "mine" })).toThrow("options.prefix is not supported");
  },
);

test("calls keep their order while the client opens", async () => {
  await using aspen = await openMemory();
  const store = new KeyvAspen(async () => aspen);
  const writes = [];
  for (let at = 0; at < 20; at++) {
    writes.push(store.set("a", `${at}`));
    await Promise.resolve();
  }
  await Promise.all(writes);
  expect(await store.get("a")).toBe("19");
});

test("bull-board takes a function and the name of a queue", async () => {
  await using aspen = await openMemory();
  const open = vi.fn<() => unknown>(() => aspen);
  const adapter = new AspenAdapter(open, { queue: "mail" });
  expect([adapter.getName(), open.mock.calls]).toEqual(["mail", []]);
  await adapter.addJob("", 1);
  expect(await aspen.queue("mail").count("waiting")).toBe(1);
  expect(() => new AspenAdapter(aspen)).toThrow('{ queue: "mail" }');
});

test("callbacks run in the context of their callers, and the client opens in none of them", async () => {
  await using aspen = await openMemory();
  const user = new AsyncLocalStorage();
  const opened = [];
  const open = () => (opened.push(user.getStore()), aspen);
  const [express, fastify, limits] = [new ExpressStore(open), new FastifyStore(open), new (aspenStore(open))({})];
  const calls = [
    (callback) => express.get("a", callback),
    (callback) => express.set("a", {}, callback),
    (callback) => fastify.compareAndSet("a", "a", {}, callback),
    (callback) => limits.incr("a", callback, 60_000, 9),
  ];
  // More than can run at once, so that some wait for others.
  const users = [...Array(2_000).keys()];
  const ask = (at) => new Promise((resolve) => calls[at % calls.length](() => resolve(user.getStore())));
  expect(await Promise.all(users.map((at) => user.run(at, ask, at)))).toEqual(users);
  expect(opened).toEqual([undefined, undefined, undefined]);
});
