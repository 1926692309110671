import { openMemory } from "@aspenjs/embedded";
import rateLimit from "@fastify/rate-limit";
import fastify from "fastify";
import { expect, test } from "vitest";
import { aspenStore } from "../src/fastify-rate-limit/index.ts";

/** The result makes a request, and returns its status and the seconds until the window ends. */
async function serverOf(client, options?, addRoutes?) {
  const app = fastify();
  await app.register(rateLimit, { store: aspenStore(client), max: 1, timeWindow: 10_000, ...options });
  app.get("/", () => "");
  addRoutes?.(app);
  return async (url = "/") => {
    const { statusCode, headers, body } = await app.inject(url);
    return statusCode === 200 && body !== ""
      ? JSON.parse(body)
      : `${statusCode} ${String(headers["x-ratelimit-reset"])}`;
  };
}

test.each([
  [{}, ["200 10", "429 6", "429 2", "200 10"]],
  [{ ban: 1 }, ["200 10", "429 6", "403 2", "200 10"]],
  [{ continueExceeding: true }, ["200 10", "429 10", "429 10", "429 10"]],
  [{ continueExceeding: true, max: 3 }, ["200 10", "200 6", "200 2", "200 10"]],
  [{ exponentialBackoff: true }, ["200 10", "429 10", "429 20", "429 40"]],
  [{ exponentialBackoff: true, continueExceeding: true }, ["200 10", "429 10", "429 10", "429 10"]],
])("a request every four seconds with %j", async (options, expected) => {
  await using aspen = await openMemory();
  const request = await serverOf(aspen, options);
  const answers = [];
  while (answers.length < expected.length) {
    answers.push(await request());
    await aspen.clock.advance(4_000);
  }
  expect(answers).toEqual(expected);
  await aspen.clock.advance(Number(answers.at(-1).split(" ")[1]) * 1_000 - 4_001);
  expect(await aspen.count()).toBe(1);
  await aspen.clock.advance(1);
  expect(await aspen.count()).toBe(0);
});

test("after requests at once, the backoff is that of the last, and at most ten years", async () => {
  await using aspen = await openMemory();
  const clients = [aspen, await aspen.connect()];
  const servers = await Promise.all(clients.map((client) => serverOf(client, { exponentialBackoff: true })));
  const flood = (length) => Promise.all(Array.from({ length }, (_, at) => servers[at % 2]()));
  await flood(8);
  const [{ key }] = await aspen.scan();
  expect([await aspen.get(key), await aspen.ttl(key)]).toEqual(["8", 640_000]);
  await flood(1_100);
  expect([await aspen.get(key), await aspen.ttl(key)]).toEqual(["1108", 316_224_000_000]);
});

test("routes with options count apart, and a limiter can look and refund", async () => {
  await using aspen = await openMemory();
  const request = await serverOf(aspen, {}, (app) => {
    for (const url of ["/a", "/b"]) app.get(url, { config: { rateLimit: { timeWindow: 20_000 } } }, () => "");
    const limit = app.createRateLimit({ max: 3 });
    const calls = { take: {}, look: { increment: false }, refund: { refund: true } };
    app.get("/:call", { config: { rateLimit: false } }, async (incoming) => {
      const { remaining, ttl } = await limit(incoming, calls[incoming.params.call]);
      return [remaining, ttl];
    });
  });
  const inTurn = (...urls) => Array.fromAsync(urls, (url) => request(url));
  expect(await inTurn("/", "/a", "/b", "/a")).toEqual(["200 10", "200 20", "200 20", "429 20"]);
  expect((await inTurn("/refund", "/look", "/take")).flat()).toEqual([3, 0, 3, 0, 2, 10_000]);
  await aspen.clock.advance(4_000);
  expect((await inTurn("/look", "/refund", "/refund")).flat()).toEqual([2, 6_000, 3, 6_000, 3, 6_000]);
});

test.each([
  [true, /^200/],
  [false, /^500/],
])("skipOnError: %s decides while there is no client", async (skipOnError, expected) => {
  const request = await serverOf(Promise.reject(new Error("down")), { skipOnError });
  expect(await request()).toMatch(expected);
});
