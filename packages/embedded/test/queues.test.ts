/** Queues on a real node, for what the memory store lacks: tickets, large values and backups. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { restoreBackup } from "@aspenjs/data-directory/fs";
import { compareKeys } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { expect, onTestFinished, test } from "vitest";
import { coordinate, open, openMemory } from "../src/index.ts";

const HOUR_MS = 3_600_000;

const LARGE = "x".repeat(1_100_000);

function withMethods(store, methods) {
  return new Proxy(store, { get: (target, name) => methods[name] ?? target[name]?.bind?.(target) ?? target[name] });
}

async function queueKeys(aspen) {
  const range = { kind: "prefix", prefix: "coordination/queue/q/" };
  return (await aspen.store.scan({ range, keysOnly: true })).entries.map(({ key }) => key.split("/")[3]);
}

test("the primitives work under a ticket for their prefix, and reach nothing else", async () => {
  await using admin = await openMemory();
  await using client = await admin.connect({
    ticket: await admin.issueTicket({ access: "write", keyPrefixes: ["team/"] }),
  });
  const team = coordinate(client.namespace("team"));
  const queue = team.queue("q", { attempts: 1 });
  await queue.addMany(["team", "other"], { group: "g" });
  await using _worker = queue.work((job, { tx }) => tx.add(`done/${String(job)}`, 1));
  await queue.untilEmpty();
  expect(await team.transact((tx) => tx.scan("done/"))).toHaveLength(2);
  expect([await team.counter("c").add(), (await team.rateLimit("r", { limit: 1, perMs: 1_000 }).take()).ok]).toEqual([
    1,
    true,
  ]);

  await admin.put("secret/1", "hidden");
  const steps = [
    { kind: "move", from: "secret/", to: "team/stolen/", limit: 1 },
    { kind: "move", from: "team/done/", to: "secret/", limit: 1 },
    { kind: "move", from: "tea", limit: 1 },
    { kind: "append", prefix: "secret/", value: new Uint8Array() },
    { kind: "add", key: "secret/2", amount: 1 },
    {
      kind: "transaction",
      compares: [{ range: { kind: "prefix", prefix: "" }, target: "count", operator: ">", number: 0 }],
      success: [],
      failure: [],
    },
  ];
  for (const step of steps) {
    const nested = { kind: "transaction", compares: [], success: [], failure: [step] };
    await expect(client.store.write({ ...nested, failure: [nested] }), step.kind).rejects.toMatchObject({
      code: "forbidden",
    });
  }
  await queue.add("later", { delayMs: HOUR_MS });
  await using reader = await admin.connect({ ticket: await admin.issueTicket({ access: "read" }) });
  expect(await coordinate(reader.namespace("team")).queue("q").counts()).toEqual({
    waiting: 0,
    delayed: 1,
    active: 0,
    dead: 0,
  });
});

test.for([1, 3])("a large job with a delay of %i h counts as delayed beside a small one with 2 h", async (hours) => {
  await using aspen = await openMemory();
  const queue = aspen.queue("q");
  await queue.add("due");
  await queue.add("small", { delayMs: 2 * HOUR_MS });
  await queue.add(LARGE, { delayMs: hours * HOUR_MS });
  expect([await queue.count("waiting"), await queue.count("delayed")]).toEqual([1, 2]);
});

test("a large job whose content is lost is still counted", async () => {
  await using aspen = await openMemory();
  await aspen.queue("q").add(LARGE);
  const get = () => Promise.reject(new AspenError("not_found", "no node has the blob"));
  await using other = coordinate(withMethods(aspen.store, { get }));
  expect(await other.queue("q").count("waiting")).toBe(1);
});

test("a large job keeps its content through a retry and the dead letters", async () => {
  await using aspen = await openMemory();
  const queue = aspen.queue("q", { attempts: 2, backoff: { delayMs: 0 } });
  const job = "x".repeat(1_500_000);
  await queue.add(job);
  const seen = [];
  await using _worker = queue.work((given) => Promise.reject(new Error(String(seen.push(given === job)))), {
    onError: () => undefined,
  });
  await queue.untilEmpty();
  expect([seen, (await queue.dead.list())[0].job === job]).toEqual([[true, true], true]);
});

test("a restored backup has the jobs with their order, ids and delays", async () => {
  const root = await mkdtemp(join(tmpdir(), "aspen-queues-"));
  onTestFinished(() => rm(root, { recursive: true }));
  await using before = await openMemory();
  await before.clock.advance(24 * HOUR_MS);
  await before.queue("q").addMany([1, 2, 3], (job) => ({ id: `job ${String(job)}`, delayMs: job === 1 ? HOUR_MS : 0 }));
  await restoreBackup({ directory: join(root, "data"), source: before.backup() });

  await using after = await open({ directory: join(root, "data") });
  const queue = after.queue("q");
  expect([(await queue.add(0, { id: "job 1" })).isAdded, (await queue.add(4)).isAdded]).toEqual([false, true]);
  expect(await queue.counts()).toMatchObject({ waiting: 3, delayed: 1 });
  await queue.remove("job 1");
  const seen = [];
  await using _worker = queue.work((job) => seen.push(job));
  await queue.untilEmpty();
  expect(seen).toEqual([2, 3, 4]);
});

test("a large job that is claimed while its worker closes keeps its attempt", async () => {
  await using aspen = await openMemory();
  const queue = aspen.queue("q", { attempts: 1 });
  await queue.add("x".repeat(2_000_000));
  const write = async (command, options) => {
    const result = await aspen.store.write(command, options);
    if (command.success?.at(-1)?.isDueOnly === true) void closing.close();
    return result;
  };
  await using other = coordinate(withMethods(aspen.store, { write }));
  const seen = [];
  const closing = other.queue("q").work(() => seen.push("closing"));
  await closing.closed;
  await using _worker = queue.work((_, { attempt }) => seen.push(attempt));
  await queue.untilEmpty();
  expect(seen).toEqual([1]);
});

test("a large job keeps its attempts when workers close while they read it", async () => {
  await using aspen = await openMemory();
  const queue = aspen.queue("q", { attempts: 1 });
  const [removed] = await queue.addMany([LARGE, LARGE]);
  for (let turn = 0; turn < 2; turn += 1) {
    const readBlob = (_, { signal }) => {
      void closing.close({ timeoutMs: 0 });
      return new Promise((_resolve, reject) => signal.addEventListener("abort", () => reject(signal.reason)));
    };
    await using other = coordinate(withMethods(aspen.store, { readBlob }));
    const closing = other.queue("q").work(() => undefined, { concurrency: 2 });
    await closing.closed;
  }
  expect(await queue.remove(removed.id)).toBe(true);
  const seen = [];
  const worker = queue.work((job, { attempt }) => seen.push([job === LARGE, attempt]));
  await queue.untilEmpty();
  await worker.close();
  expect([seen, await queueKeys(aspen)]).toEqual([[[true, 1]], []]);
});

test("a large job whose content is lost is dead, and frees its id and its group (QK2, QK3)", async () => {
  await using aspen = await openMemory();
  const options = [{ id: "a/1", group: "g" }, { id: "b", group: "g" }, { group: "g" }, { id: "c" }, {}];
  const jobs = [LARGE, LARGE, "small", LARGE, LARGE];
  const added = await aspen.queue("q").addMany(jobs, (_, position) => options[position]);
  const readBlob = () => Promise.reject(new AspenError("not_found", "no node has the blob"));
  await using other = coordinate(withMethods(aspen.store, { readBlob }));
  const queue = other.queue("q");
  const [seen, deadIds] = [[], []];
  const worker = queue.work((job) => seen.push(job), { onError: (_, { id }) => deadIds.push(id) });
  await queue.untilEmpty();
  await worker.close();
  const ids = [added[4].id, "a/1", "b", "c"];
  expect([seen, deadIds.toSorted(compareKeys), (await queue.dead.list()).map(({ id }) => id)]).toEqual([
    ["small"],
    ids,
    ids,
  ]);
  expect(await queueKeys(aspen)).toEqual(Array(4).fill("dead"));
});

test("a mirror and a worker report the limit on watches", async () => {
  await using aspen = await openMemory();
  await Promise.all(Array.from({ length: 1_000 }, () => aspen.store.watch({ filter: { kind: "key", key: "a" } })));
  const stopped = new Promise((_resolve, reject) => void aspen.mirror("config/", { onError: reject }).catch(reject));
  await expect(stopped).rejects.toThrow("at most 1000 watches");
  await expect(aspen.queue("q").work(String, { onError: () => undefined }).closed).rejects.toThrow(
    "at most 1000 watches",
  );
});

test("a worker, a wait for a result, a lock and a mirror report an expired ticket", async () => {
  await using admin = await openMemory();
  await using aspen = await admin.connect({ ticket: await admin.issueTicket({ access: "write", ttlMs: 60_000 }) });
  const queue = aspen.queue("q");
  const { id } = await queue.add(1, { delayMs: HOUR_MS });
  const errors = [];
  const onError = (error) => void errors.push(error.message);
  queue.work(String, { onError: () => undefined }).closed.catch(onError);
  queue.result(id).catch(onError);
  await aspen.mirror("config/", { onError });
  const { signal } = await aspen.lock("a");
  signal.addEventListener("abort", () => onError(signal.reason));
  await admin.clock.advance(120_000);
  await expect.poll(() => errors, { timeout: 10_000 }).toEqual(Array(4).fill(expect.stringContaining("expired")));
});

test("a large job stores a large step and result, and its worker names its process", async () => {
  await using aspen = await openMemory();
  const queue = aspen.queue("q", { keep: { completed: { count: 1 } } });
  const { id } = await queue.add(LARGE);
  let [runs, steps] = [0, 0];
  queue.work(async (job, { step, snooze }) => {
    const copy = await step("copy", () => (steps++, job));
    return runs++ === 0 ? snooze(0) : copy;
  });
  expect([(await queue.result(id)) === LARGE, steps, await queue.workers()]).toMatchObject([
    true,
    1,
    [{ pid: process.pid }],
  ]);
});
