import { AsyncLocalStorage } from "node:async_hooks";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { rm, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import type { Worker } from "node:worker_threads";
import { expect, onTestFinished, test, vi } from "vitest";
import { connect, connectLazily, openLazily, type OpenOptions } from "../src/index.ts";
import { untilHit } from "./immediate-reads.ts";
import { freePorts, openForTest, scratchDirectory, SECRET } from "./places.ts";

const ALL_KEYS = { filter: { kind: "prefix", prefix: "" } } as const;
const LARGE = "x".repeat(2_000_000);

function lazily(options: OpenOptions): ReturnType<typeof openLazily> {
  const aspen = openLazily({ callDeadlineMs: 60_000, ...options });
  onTestFinished(() => aspen.close());
  return aspen;
}

async function codesOf(calls: readonly Promise<unknown>[]): Promise<unknown[]> {
  const outcomes = await Promise.allSettled(calls);
  return outcomes.map((outcome) => (outcome.status === "rejected" ? outcome.reason.code : "answered"));
}

/** One of each kind of work that waits for the start. */
function everyKindOfCall(aspen: ReturnType<typeof connectLazily>): Promise<unknown>[] {
  const streams = [aspen.store.watch(ALL_KEYS), aspen.log.subscribe()];
  return [aspen.put("a", "1"), aspen.get("a"), aspen.put("large", LARGE), aspen.ready(), ...streams];
}

/** The options of an instance that waits for another one, which does not run. */
async function waitingInstance(): Promise<OpenOptions> {
  const [port] = await freePorts(1);
  return { directory: await scratchDirectory(), listen: "127.0.0.1:0", peers: [`127.0.0.1:${port}`], secret: SECRET };
}

test("CY1: it has the whole interface at once, and only a call starts it", async () => {
  const directory = join(await scratchDirectory(), "data");
  const aspen = lazily({ directory });
  const users = aspen.namespace("users").json();
  for (const part of [aspen, aspen.namespace("a")]) [part.queue("q"), part.topic("t"), part.counter("c")].map(String);
  expect(await Promise.resolve(aspen)).toBe(aspen);
  expect(() => aspen.clusterId).toThrow("await ready() first");
  expect(() => aspen.nodeId).toThrow("await ready() first");
  const eager = await openForTest({ directory: await scratchDirectory() });
  expect(Object.keys(eager).filter((name) => !(name in aspen))).toEqual([]);
  expect(existsSync(directory)).toBe(false);

  await users.put("ada", { age: 36 });
  expect(await untilHit(() => users.get("ada"))).toEqual({ age: 36 });
  expect(await aspen.cluster.currentState()).toMatchObject({ clusterId: aspen.clusterId, leader: aspen.nodeId });
  await aspen.close();
  await expect(users.get("ada")).rejects.toMatchObject({ code: "shutting_down" });
  expect(await (await openForTest({ directory })).count("users/")).toBe(1);
});

test("CY2: early writes of a key keep their order, also beyond the calls that may run at a time", async () => {
  const aspen = lazily({ directory: await scratchDirectory() });
  const large = aspen.put("key", LARGE);
  const small = aspen.put("key", "small");
  const writes = Array.from({ length: 1_100 }, () =>
    aspen.store.write({ kind: "set", key: "other", value: new Uint8Array() }),
  );
  const revisions = (await Promise.all(writes)).map(({ revision }) => revision);
  await Promise.all([large, small]);
  expect(revisions).toEqual(revisions.toSorted((left, right) => left - right));
  expect(await aspen.get("key")).toBe("small");
});

test("early calls keep their deadlines and signals, and never take effect afterwards", async () => {
  const aspen = lazily({ directory: await scratchDirectory() });
  const aborting = new AbortController();
  const calls = [{ deadlineMs: 1 }, { signal: aborting.signal }].flatMap((options) => [
    aspen.put("a", "1", options),
    aspen.put("b", LARGE, options),
    aspen.store.watch(ALL_KEYS, options),
    aspen.ready(options),
  ]);
  aborting.abort();
  expect(new Set(await codesOf(calls))).toEqual(new Set(["timeout"]));
  await expect(calls[0]).rejects.toMatchObject({
    message: expect.stringContaining("has not started yet"),
    details: { outcome: "not_applied" },
  });
  await aspen.put("c", "1");
  expect(await aspen.getMany(["a", "b"])).toEqual([undefined, undefined]);
});

test("a failed start is the error of all waiting calls, and the next call tries again", async () => {
  const directory = join(await scratchDirectory(), "data");
  await writeFile(directory, "");
  const aspen = lazily({ directory });
  const threads = vi.fn<() => void>();
  process.on("worker", threads);
  onTestFinished(() => void process.off("worker", threads));
  const queued = Array.from({ length: 1_500 }, () => aspen.get("a"));
  const codes = await codesOf([...everyKindOfCall(aspen), aspen.lock("one"), ...queued]);
  expect(new Set(codes)).toEqual(new Set(["invalid_request"]));
  expect(threads).toHaveBeenCalledTimes(1);
  await rm(directory);
  expect(new Set(await codesOf(everyKindOfCall(aspen)))).toEqual(new Set(["answered"]));
});

test.each([
  ["directory", () => openLazily({ directory: undefined as unknown as string })],
  ["secret", () => openLazily({ directory: "never", listen: 1, peers: ["127.0.0.1:1"], secret: undefined })],
  ["ticket", () => connectLazily(undefined)],
  ["deadline", () => connectLazily({ deadlineMs: -1 })],
])("a missing or wrong %s is the error of the first call", async (name, make) => {
  await using aspen = make();
  const refusal = { code: "invalid_request", message: expect.stringContaining(name) };
  await expect(aspen.get("a")).rejects.toMatchObject(refusal);
});

test("close works before the start, and during it", async () => {
  const directory = join(await scratchDirectory(), "data");
  const unused = lazily({ directory });
  await unused.close();
  expect(new Set(await codesOf(everyKindOfCall(unused)))).toEqual(new Set(["shutting_down"]));
  expect(existsSync(directory)).toBe(false);

  const options = await waitingInstance();
  const waiting = Promise.withResolvers<unknown>();
  const aspen = lazily({ ...options, onWaiting: waiting.resolve });
  const codes = codesOf(everyKindOfCall(aspen));
  await waiting.promise;
  await aspen.close();
  expect(new Set(await codes)).toEqual(new Set(["shutting_down"]));
  await openForTest({ directory: options.directory });
});

test("when the node fails, calls and watches get the reason, and the next call starts it again", async () => {
  const failure = Promise.withResolvers<unknown>();
  const directory = await scratchDirectory();
  const aspen = lazily({ directory, onError: failure.resolve });
  const crash = async (): Promise<unknown[]> => {
    const starting = once(process, "worker") as Promise<[Worker]>;
    await aspen.counter("starts").add(1);
    const reading = codesOf([Array.fromAsync(await aspen.store.watch(ALL_KEYS))]);
    await (await starting)[0].terminate();
    return reading;
  };
  expect(await crash()).toEqual(["internal"]);
  expect(await failure.promise).toMatchObject({ code: "internal" });
  expect(await crash()).toEqual(["internal"]);
  expect(await aspen.counter("starts").get()).toBe(2);
});

test("it refuses a directory that holds another cluster at its next start", async () => {
  const failure = Promise.withResolvers<unknown>();
  const directory = await scratchDirectory();
  const aspen = lazily({ directory, onError: failure.resolve });
  const [[worker]] = await Promise.all([once(process, "worker") as Promise<[Worker]>, aspen.put("a", "1")]);
  await Promise.all([worker.terminate(), failure.promise]);
  await rm(directory, { recursive: true });
  await expect(aspen.put("a", "2")).rejects.toMatchObject({ code: "conflict" });
});

test("CY5: the start does not run in the context of the first call", async () => {
  const request = new AsyncLocalStorage<string>();
  const seen = new Set<string | undefined>();
  const logger = { log: () => void seen.add(request.getStore()), child: () => logger };
  const aspen = lazily({ directory: await scratchDirectory(), listen: "127.0.0.1:0", logger });
  const ticket = await request.run("first", () => aspen.issueTicket({ access: "read" }));
  await using remote = connectLazily(
    () => {
      seen.add(request.getStore());
      return ticket;
    },
    { deadlineMs: 60_000 },
  );
  expect(await request.run("second", () => remote.ready().then(() => request.getStore()))).toBe("second");
  expect(seen).toEqual(new Set([undefined]));
});

test("connectLazily reads ASPEN_TICKET at the first call, and again after a failure", async () => {
  const listening = async () => openForTest({ directory: await scratchDirectory(), listen: "127.0.0.1:0" });
  const [gone, running] = await Promise.all([listening(), listening()]);
  await using aspen = connectLazily({ deadlineMs: 3_000 });
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv("ASPEN_TICKET", await gone.issueTicket({ access: "write" }));
  await gone.close();
  const refusal = { code: "unavailable", message: expect.stringContaining("the ticket is from ASPEN_TICKET") };
  const early = aspen.put("a", "early", { deadlineMs: 2_000 });
  await expect(early).rejects.toMatchObject({ code: "unavailable", details: { outcome: "not_applied" } });
  await expect(aspen.ready()).rejects.toMatchObject(refusal);
  vi.stubEnv("ASPEN_TICKET", await running.issueTicket({ access: "write" }));
  await aspen.put("a", "1");
  expect(aspen.clusterId).toBe(running.clusterId);
});

test("a WebSocket for handleUpgrade starts the node", async () => {
  const server = createServer().on("upgrade", (request, socket, head) => aspen.handleUpgrade(request, socket, head));
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server[Symbol.asyncDispose]());
  const announce = `ws://127.0.0.1:${(server.address() as AddressInfo).port}/aspen`;
  const options = { directory: await scratchDirectory(), announce };
  const earlier = await openForTest(options);
  const ticket = await earlier.issueTicket({ access: "write" });
  await earlier.close();
  const aspen = lazily(options);
  await using page = await connect(ticket, { deadlineMs: 60_000 });
  await page.put("a", "1");
  expect(await aspen.get("a")).toBe("1");
});

test("a worker outlasts a failed start, as when the previous process still has the directory", async () => {
  const directory = await scratchDirectory();
  const previous = await openForTest({ directory });
  await previous.queue("mails").add("hello");
  const [failure, job] = [Promise.withResolvers<unknown>(), Promise.withResolvers<unknown>()];
  lazily({ directory })
    .queue("mails")
    .work((mail) => job.resolve(mail), { onError: failure.resolve });
  expect(await failure.promise).toMatchObject({ code: "conflict", details: { reason: "alreadyOpen" } });
  await previous.close();
  expect(await job.promise).toBe("hello");
});

test("a relative directory is the one at the time of openLazily", async () => {
  const [first, second, original] = [await scratchDirectory(), await scratchDirectory(), process.cwd()];
  onTestFinished(() => process.chdir(original));
  process.chdir(first);
  const aspen = lazily({ directory: "data" });
  process.chdir(second);
  await aspen.put("a", "1");
  expect([first, second].map((folder) => existsSync(join(folder, "data")))).toEqual([true, false]);
});

test("a client without a worker adds the jobs of its schedules, also after its worker has closed", async () => {
  const queue = lazily({ directory: await scratchDirectory() }).queue("reports");
  const waiting = async (): Promise<number> => (await queue.counts()).waiting;
  await queue.schedule("rare", { cron: "0 0 29 2 *" }, {});
  await queue.schedule("often", { everyMs: 50 }, {});
  await expect.poll(waiting).toBeGreaterThan(2);
  const ran = Promise.withResolvers<void>();
  const worker = queue.work(() => ran.resolve());
  await ran.promise;
  await worker.close();
  const before = await waiting();
  await expect.poll(waiting).toBeGreaterThan(before + 2);
});
