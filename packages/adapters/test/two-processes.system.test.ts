import { fork } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";

const PROGRAM = join(import.meta.dirname, "programs", "server.ts");

/** Starts two processes of `programs/server.ts`. @returns their URLs */
async function twoServers(library) {
  const directory = await mkdtemp(join(tmpdir(), "aspen-"));
  const env = { ...process.env, BETTER_AUTH_TELEMETRY: "0" };
  const children = [1, 2].map(() =>
    fork(PROGRAM, [library, directory], { execArgv: ["--conditions=@aspenjs/source"], env }),
  );
  const exits = children.map(async (child) => (await once(child, "exit"))[0]);
  onTestFinished(async () => {
    for (const child of children) if (child.connected) child.disconnect();
    const codes = await Promise.all(exits);
    await rm(directory, { recursive: true });
    expect(codes).toEqual([0, 0]);
  });
  const failure = Promise.race(exits).then((code) => Promise.reject(new Error(`a server has exited with ${code}`)));
  return Promise.race([failure, Promise.all(children.map(async (child) => (await once(child, "message"))[0]))]);
}

async function call(url, body) {
  return (await fetch(url, { method: "POST", body: JSON.stringify(body) })).json();
}

/** 200 calls at once, half at each server. */
function flood(urls, ask) {
  return Promise.all(Array.from({ length: 200 }, (_, at) => ask(urls[at % 2])));
}

function tally(responses) {
  const groups = Object.entries(Object.groupBy(responses, ({ status }) => status));
  return Object.fromEntries(groups.map(([status, group]) => [status, group.length]));
}

test.each([
  ["nestjs-throttler", { 200: 50, 429: 150 }, 3_600],
  ["fastify-rate-limit", { 200: 50, 429: 100, 403: 50 }, 600],
  ["express-rate-limit", { 200: 50, 429: 150 }, 600],
  ["hono-rate-limiter", { 200: 50, 429: 150 }, 600],
])("%s allows its limit, and tells the others when to come back", async (library, statuses, seconds) => {
  const responses = await flood(await twoServers(library), fetch);
  expect(tally(responses)).toEqual(statuses);
  const waits = responses.filter(({ ok }) => !ok).map(({ headers }) => Number(headers.get("retry-after")));
  expect(Math.min(...waits)).toBeGreaterThan(seconds - 120);
  expect(Math.max(...waits)).toBeLessThanOrEqual(seconds);
});

test("rate-limiter-flexible gives out each point once, and blocks in both processes", async () => {
  const urls = await twoServers("rate-limiter-flexible");
  const results = await flood(urls, (url) => call(url, ["consume", "ada"]));
  const remaining = results.flatMap(({ remainingPoints }) => remainingPoints ?? []);
  expect(remaining.toSorted((left, right) => left - right)).toEqual([...Array(50).keys()]);
  expect(Math.min(...results.map((result) => (result.refusal ?? result).msBeforeNext))).toBeGreaterThan(480_000);
  for (const url of urls) expect((await call(url, ["consume", "ada"])).refusal.msBeforeNext).toBeGreaterThan(600_000);
  expect(await call(urls[0], ["delete", "ada"])).toBe(true);
  expect(await call(urls[1], ["consume", "ada"])).toMatchObject({ remainingPoints: 49, isFirstInDuration: true });
});

test("GraphQL subscriptions in both processes get the events of both, in one order", async () => {
  const urls = await twoServers("graphql-subscriptions");
  await Promise.all(urls.map((url) => call(url, { count: 900 })));
  const numbers = [...Array(1_000).keys()];
  await Promise.all(urls.map((url, at) => call(url, { numbers: numbers.slice(at * 500, at * 500 + 500) })));
  const [first, second] = await Promise.all(urls.map((url) => call(url, {})));
  expect(second).toEqual(first);
  const byPublisher = [...first.filter((each) => each < 500), ...first.filter((each) => each >= 500)];
  expect(byPublisher).toEqual(numbers.filter((each) => each % 10 !== 0));
});

test("better-auth shares sessions, one-time tokens and rate limits", async () => {
  const urls = await twoServers("better-auth");
  const ask = (url, path, cookie = "", body?) =>
    fetch(`${url}/api/auth/${path}`, {
      headers: {
        cookie,
        origin: "http://127.0.0.1",
        "content-type": "application/json",
        "x-forwarded-for": "127.0.0.1",
      },
      ...(body && { method: "POST", body: JSON.stringify(body) }),
    });
  const user = { name: "Ada", email: "ada@example.org", password: "long enough" };
  const cookie = (await ask(urls[0], "sign-up/email", "", user)).headers.getSetCookie()[0].split(";")[0];
  expect(await (await ask(urls[1], "get-session", cookie)).json()).toMatchObject({ user: { name: "Ada" } });
  const token = await (await ask(urls[0], "one-time-token/generate", cookie)).json();
  const uses = await Promise.all([...urls, ...urls].map((url) => ask(url, "one-time-token/verify", "", token)));
  expect(tally(uses)).toEqual({ 200: 1, 400: 3 });
  await ask(urls[1], "sign-out", cookie, {});
  expect(await (await ask(urls[0], "get-session", cookie)).json()).toBeNull();
  expect(tally(await flood(urls, (url) => ask(url, "ok")))).toEqual({ 200: 50, 429: 150 });
});

test("Auth.js signs in by a link that the other process has sent, and signs out", async () => {
  const [one, other] = await twoServers("Auth.js");
  const { cookie: csrf, body } = await call(one, { path: "csrf" });
  const { link } = await call(one, { path: "signin/mail", cookie: csrf, form: { ...body, email: "ada@example.org" } });
  const { cookie } = await call(other, { path: link, cookie: csrf });
  expect((await call(one, { path: "session", cookie })).body).toMatchObject({ user: { email: "ada@example.org" } });
  expect((await call(one, { path: link })).cookie).not.toContain("session-token");
  await call(other, { path: "signout", cookie: `${cookie}; ${csrf}`, form: body });
  expect((await call(one, { path: "session", cookie })).body).toBeNull();
});

test("NestJS's cache responds with what the other process has computed", async () => {
  const [one, other] = await twoServers("NestJS's cache");
  const ask = async (url) => {
    const response = await fetch(url);
    return [response.headers.get("x-cache"), await response.json()];
  };
  const [state, body] = await ask(one);
  expect(state).toBe("MISS");
  // The interceptor stores the answer after it has sent it.
  await expect.poll(async () => (await ask(one))[0], { timeout: 30_000 }).toBe("HIT");
  expect(await ask(other)).toEqual(["HIT", body]);
});
