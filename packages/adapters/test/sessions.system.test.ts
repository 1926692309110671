import { openMemory } from "@aspenjs/embedded";
import fastifyCookie from "@fastify/cookie";
import fastifySession from "@fastify/session";
import express from "express";
import session from "express-session";
import fastify from "fastify";
import { describe, expect, test } from "vitest";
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

describe.each(["express", "fastify"])("%s", (host) => {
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
    await aspen.clock.advance(HOUR_MS);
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

test.each([
  [HOUR_MS, 999],
  [5_000, 0],
])("a session of %i ms loses %i ms by sharing renewals", async (ttlMs, lostMs) => {
  await using aspen = await openMemory();
  const store = new AspenStore(aspen, { ttlMs });
  await store.set("a", { cookie: {} });
  for (const [pauseMs, leftMs] of [
    [0, ttlMs],
    [999, ttlMs - lostMs],
    [1, ttlMs],
  ]) {
    await aspen.clock.advance(pauseMs);
    await store.touch("a", await store.get("a"));
    expect(await aspen.ttl("sessions/a")).toBe(leftMs);
  }
});

test("the lifetime comes from the cookie, even if touches have outlasted its date", async () => {
  await using aspen = await openMemory();
  const store = new AspenStore(aspen, { ttlMs: 5_000 });
  await store.set("a", { cookie: {} });
  await store.set("b", { cookie: { expires: new Date(1), originalMaxAge: HOUR_MS } });
  await store.set("c", { cookie: { expires: new Date(1) } });
  expect([await aspen.ttl("sessions/a"), await aspen.ttl("sessions/b")]).toEqual([5_000, HOUR_MS]);
  expect([await store.ids(), await store.all()]).toMatchObject([
    ["a", "b"],
    [{ id: "a" }, { id: "b" }],
  ]);
  await store.clear();
  expect(await store.length()).toBe(0);
  await aspen.close();
  expect(await new Promise((resolve) => void store.get("a", resolve))).toMatchObject({ code: "shutting_down" });
});
