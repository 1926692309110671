import { openMemory } from "@aspenjs/embedded";
import { limits } from "@aspenjs/kv";
import fastifyCookie from "@fastify/cookie";
import fastifySession from "@fastify/session";
import express from "express";
import session from "express-session";
import fastify from "fastify";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { AspenStore } from "../src/express-session/index.ts";
import { AspenStore as FastifyStore } from "../src/fastify-session/index.ts";
import { serve } from "./serve.ts";

const HOUR_MS = 3_600_000;
const OPTIONS = { secret: "s".repeat(32), saveUninitialized: false, cookie: { maxAge: HOUR_MS, secure: false } };

const HOSTS = {
  express: (aspen, handle, options) =>
    express()
      .use(session({ ...OPTIONS, resave: false, store: new AspenStore(aspen, options) }))
      .get("/:step", (request, response) => handle(request).then((body) => response.json(body))),
  fastify: async (aspen, handle, options) => {
    const app = fastify()
      .register(fastifyCookie)
      .register(fastifySession, { ...OPTIONS, store: new FastifyStore(aspen, options) });
    await app.get("/:step", handle).ready();
    return app.routing;
  },
};

/** Signs in. The result makes a request that runs a function on the session, and returns the user. */
async function signIn(host, aspen, options?) {
  const steps = [];
  const handle = async (request) => {
    await steps[request.params.step](request.session);
    return { user: request.session?.user };
  };
  const { url } = await serve(await HOSTS[host](aspen, handle, options));
  let cookie;
  const visit = async (step = (): unknown => undefined) => {
    const response = await fetch(`${url}/${steps.push(step) - 1}`, { headers: { cookie } });
    cookie ??= response.headers.get("set-cookie").split(";")[0];
    expect(response.status).toBe(200);
    return (await response.json()).user;
  };
  await visit((data) => (data.user = "ada"));
  return visit;
}

/** Returns a function that advances the store's clock together with the date that the libraries see. */
function linkClocks(aspen) {
  vi.useFakeTimers({ toFake: ["Date"] });
  onTestFinished(() => void vi.useRealTimers());
  return async (durationMs) => {
    vi.setSystemTime(Date.now() + durationMs);
    await aspen.clock.advance(durationMs);
  };
}

/** Returns a function that lists the calls that have reached the client's store since it was last called. */
function recordCalls({ store }) {
  const names = ["get", "getMulti", "scan", "write", "getLease", "keepLeaseAlive"];
  const spies = names.map((name) => vi.spyOn(store, name));
  return () => spies.flatMap((spy, at) => spy.mock.calls.splice(0).map(() => names[at]));
}

describe.each(["express", "fastify"])("%s", (host) => {
  test("requests within a hundredth of the lifetime only read, and the last one still counts in full", async () => {
    await using aspen = await openMemory();
    const advance = linkClocks(aspen);
    const takeCalls = recordCalls(aspen);
    const visit = await signIn(host, aspen);
    await advance(1_000);
    await visit();
    await visit();
    await advance(HOUR_MS / 100 - 1);
    takeCalls();
    await visit();
    expect(takeCalls()).toEqual(host === "express" ? ["get"] : ["get", "get"]);
    await advance(HOUR_MS - 1);
    expect(await visit()).toBe("ada");
    await advance(1.01 * HOUR_MS);
    expect(await visit()).toBeUndefined();
  });

  test.each([
    [5 * HOUR_MS, 4 * HOUR_MS, "ada"],
    [60_000, 60_600, undefined],
  ])("a new maxAge of %i ms counts right after a renewal", async (maxAge, pauseMs, user) => {
    await using aspen = await openMemory();
    const advance = linkClocks(aspen);
    const visit = await signIn(host, aspen);
    await visit();
    await visit((data) => (data.cookie.maxAge = maxAge));
    await advance(pauseMs);
    expect(await visit()).toBe(user);
  });

  test("a session can be changed after renewals have outlasted its first expiry", async () => {
    await using aspen = await openMemory();
    const advance = linkClocks(aspen);
    const visit = await signIn(host, aspen);
    for (let round = 0; round < 3; round += 1) await advance(0.6 * HOUR_MS).then(() => visit());
    await visit((data) => new Promise((resolve) => void Object.assign(data, { user: "grace" }).save(resolve)));
    expect(await visit()).toBe("grace");
  });

  test.each([0, 60_000])("a request of %i ms that only reads does not undo a sign-out", async (durationMs) => {
    await using aspen = await openMemory();
    const visit = await signIn(host, aspen);
    await visit();
    await visit(async () => {
      await visit((fast) => new Promise((resolve) => void fast.destroy(resolve)));
      await aspen.clock.advance(durationMs);
    });
    expect([await visit(), await aspen.count()]).toEqual([undefined, 0]);
  });

  test("with disableTouch, only a change prolongs a session", async () => {
    await using aspen = await openMemory();
    const visit = await signIn(host, aspen, { disableTouch: true });
    await aspen.clock.advance(0.6 * HOUR_MS);
    await visit((data) => (data.user = "grace"));
    await aspen.clock.advance(0.6 * HOUR_MS);
    expect(await visit()).toBe("grace");
    await aspen.clock.advance(0.6 * HOUR_MS);
    expect(await visit()).toBeUndefined();
  });

  test("a session lasts while it is used, also by many requests at once, and then leaves no key", async () => {
    await using aspen = await openMemory();
    const visit = await signIn(host, aspen);
    for (let round = 0; round < 3; round += 1) {
      await aspen.clock.advance(0.9 * HOUR_MS);
      expect(await Promise.all(Array.from({ length: 12 }, () => visit()))).toEqual(Array(12).fill("ada"));
    }
    await aspen.clock.advance(1.01 * HOUR_MS);
    expect([await visit(), await aspen.count()]).toEqual([undefined, 0]);
  });

  test.each(["destroy", "regenerate"])("a slow request does not undo %s", async (method) => {
    await using aspen = await openMemory();
    const visit = await signIn(host, aspen);
    await visit(async (slow) => {
      await visit((fast) => new Promise((resolve) => void fast[method](resolve)));
      slow.cart = 1;
    });
    expect(await visit()).toBeUndefined();
  });
});

test("a request that changes nothing writes no value, and so undoes no change", async () => {
  await using aspen = await openMemory();
  const visit = await signIn("express", aspen);
  await visit(() => visit((data) => (data.user = "grace")));
  expect([await visit(), await aspen.scan()]).toMatchObject(["grace", [{ version: 2 }]]);
  await visit((data) => (data.cookie.maxAge = 5 * HOUR_MS));
  await aspen.clock.advance(4 * HOUR_MS);
  expect(await visit()).toBe("grace");
});

test.each([5_000, HOUR_MS, limits.leaseTtlMsMax])("three instances never shorten a session of %i ms", async (ttlMs) => {
  await using aspen = await openMemory();
  const stores = [0, 1, 2].map(() => new AspenStore(aspen, { ttlMs }));
  await stores[0].set("a", { cookie: {} });
  for (let turn = 0; turn < 60; turn += 1) {
    // A stored session may have a time to live without the added hundredth.
    if (turn % 25 === 0) await aspen.touch("sessions/a", { ttlMs });
    await aspen.clock.advance(Math.min(ttlMs, HOUR_MS) / 1_000);
    const store = stores[turn % 3];
    await store.touch("a", await store.get("a"));
    expect(await aspen.ttl("sessions/a")).toBeGreaterThanOrEqual(ttlMs);
    expect(await aspen.ttl("sessions/a")).toBeLessThanOrEqual(1.01 * ttlMs);
  }
});

test("a session of Fastify with a fixed date is not renewed, and ends at that date", async () => {
  await using aspen = await openMemory();
  const advance = linkClocks(aspen);
  const takeCalls = recordCalls(aspen);
  const visit = await signIn("fastify", aspen);
  await visit((data) => data.options({ maxAge: null, expires: new Date(Date.now() + HOUR_MS) }));
  const [{ key, value }] = await aspen.scan();
  const store = new FastifyStore(aspen);
  const id = key.slice("sessions/".length);
  await advance(HOUR_MS / 2);
  takeCalls();
  expect(await new Promise((resolve) => store.compareAndSet(id, id, JSON.parse(value), resolve))).toBeFalsy();
  expect([takeCalls(), await aspen.ttl(key)]).toEqual([["get"], HOUR_MS / 2]);
});

test("the lifetime comes from the cookie, even if touches have outlasted its date", async () => {
  await using aspen = await openMemory();
  const store = new AspenStore(aspen, { ttlMs: 5_000 });
  await store.set("a", { cookie: {} });
  const pastCookie = { expires: new Date(1) };
  await store.set("b", { cookie: { ...pastCookie, originalMaxAge: HOUR_MS } });
  await store.set("c", { cookie: pastCookie });
  expect([await aspen.ttl("sessions/a"), await aspen.ttl("sessions/b")]).toEqual([5_050, 1.01 * HOUR_MS]);
  expect([await store.ids(), await store.all()]).toMatchObject([
    ["a", "b"],
    [{ id: "a" }, { id: "b" }],
  ]);
  await store.clear();
  expect(await store.length()).toBe(0);
  await aspen.close();
  expect(await new Promise((resolve) => void store.get("a", resolve))).toMatchObject({ code: "shutting_down" });
});
