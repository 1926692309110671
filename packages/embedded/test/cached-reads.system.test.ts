import { once } from "node:events";
import { stat } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import threads from "node:worker_threads";
import BetterSqlite3 from "better-sqlite3";
import { expect, onTestFinished, test, vi } from "vitest";
import type { OpenOptions } from "../src/index.ts";
import { STATE } from "./damaged-node.ts";
import { observeRead, untilHit } from "./immediate-reads.ts";
import { openForTest, scratchDirectory } from "./places.ts";

/** Longer than the time for which an answer of the node lets the cache be used. */
const DISTRUST_MS = 150;

async function openWithHit(options: Partial<OpenOptions> = {}) {
  const aspen = await openForTest({ directory: await scratchDirectory(), onError() {}, ...options });
  await aspen.put("key", "value");
  await untilHit(() => aspen.get("key"));
  return aspen;
}

/** `cause` returns when the trouble has begun, and lets no event reach this thread meanwhile. */
async function openTroubled() {
  const { Worker } = threads;
  const preload = `--require=${join(import.meta.dirname, "programs/node-trouble.ts")}`;
  threads.Worker = class extends Worker {
    constructor(script: string | URL, options: threads.WorkerOptions = {}) {
      super(script, { ...options, execArgv: [...(options.execArgv ?? []), preload] });
    }
  };
  const starting = once(process, "worker");
  const aspen = await openWithHit().finally(() => (threads.Worker = Worker));
  const flag = new Int32Array(new SharedArrayBuffer(4));
  const channel = new threads.BroadcastChannel("node-trouble");
  const end = (): unknown => Atomics.store(flag, 0, 0) + Atomics.notify(flag, 0);
  onTestFinished(() => {
    end();
    channel.close();
  });
  const cause = (kind: "stall" | "crash"): void => {
    channel.postMessage({ kind, flag });
    expect(Atomics.wait(flag, 0, 0, 60_000)).not.toBe("timed-out");
  };
  return { aspen, cause, end, worker: (await starting)[0] as threads.Worker };
}

test("ECR1: a hit has the same result as a request", async () => {
  const aspen = await openWithHit();
  const { store } = aspen;
  await Promise.all([aspen.put("empty", ""), aspen.put("ключ", "é".repeat(999))]);
  await aspen.put("passing", "1", { ttlMs: 3_600_000 });
  await aspen.put("large", "x".repeat(2_000_000));
  const keys = ["key", "empty", "ключ", "passing", "large", "absent"];
  // A read with a fallback always asks the node. The node also writes by itself, which changes the label.
  const number = expect.any(Number);
  const label = { appliedIndex: number, revision: number, logTimeMs: number, lagMs: number };
  for (const consistency of ["linearizable", "lease", "stale"] as const) {
    const read = { consistency, omitLargeValues: true };
    for (const key of keys) {
      const asked = await store.get({ key, ...read, fallback: "local" });
      expect(await untilHit(() => store.get({ key, ...read }))).toStrictEqual({ ...asked, ...label });
    }
    const asked = await store.getMulti({ keys, ...read, fallback: "local" });
    expect(await untilHit(() => store.getMulti({ keys, ...read }))).toStrictEqual({ ...asked, ...label });
  }
  expect(await aspen.get("large")).toHaveLength(2_000_000);
  const value = await untilHit(() => aspen.bytes().get("key"));
  expect(value?.buffer).toStrictEqual(new TextEncoder().encode("value").buffer);
});

test("ECR1: a hit shows the write that was answered last, with its revision", async () => {
  const aspen = await openWithHit();
  let hitCount = 0;
  for (let count = 0; count < 200; count += 1) {
    const earlier = aspen.get("key");
    const { revision } = await aspen.put("key", String(count));
    const { result, isHit } = await observeRead(aspen.store.get({ key: "key" }));
    expect([result.entry?.modRevision, result.revision >= revision]).toEqual([revision, true]);
    hitCount += Number(isHit);
    await earlier;
  }
  expect(hitCount).toBeGreaterThan(0);
});

test("ECR1: keys that are too large for one answer are refused, although all are cached", async () => {
  const aspen = await openWithHit();
  await aspen.put("key", "x".repeat(100_000));
  await untilHit(() => aspen.get("key"));
  const keys = Array.from({ length: 100 }, () => "key");
  await expect(aspen.store.getMulti({ keys })).rejects.toMatchObject({ code: "batch_too_large" });
});

test("ECR1: the activity of the node counts hits", async () => {
  const aspen = await openWithHit();
  const before = await aspen.activity();
  for (let count = 0; count < 1_000; count += 1) await aspen.get("key");
  expect((await aspen.activity()).reads.count - before.reads.count).toBe(1_000);
});

test("ECR1: after a restart, no hit shows a key that has expired meanwhile, or denies a stored one", async () => {
  const directory = await scratchDirectory();
  const first = await openWithHit({ directory });
  await first.put("short", "", { ttlMs: 1_000 });
  await first.close();
  await sleep(1_100);
  const aspen = await openForTest({ directory });
  for (let count = 0; count < 20; count += 1) {
    expect(await aspen.getMany(["short", "key"])).toEqual([undefined, "value"]);
  }
  expect(await untilHit(() => aspen.get("key"))).toBe("value");
});

test("ECR1: hits end when a read finds damage, and the node still answers what it can", async () => {
  const directory = await scratchDirectory();
  const first = await openWithHit({ directory });
  await first.put("bad", "the damaged value");
  await first.close();
  new BetterSqlite3(join(directory, STATE)).exec("UPDATE entries SET version = 9 WHERE key = 'bad'").close();
  const aspen = await openForTest({ directory, onError() {} });
  await untilHit(() => aspen.get("key"));
  await expect(aspen.get("bad")).rejects.toMatchObject({ code: "corrupt" });
  for (let count = 0; count < 50; count += 1) {
    expect(await observeRead(aspen.get("key"))).toEqual({ result: "value", isHit: false });
  }
});

test("ECR1: a caller that shares a directory has hits once it has taken the node over", async () => {
  const options = { directory: await scratchDirectory(), shared: true };
  const owner = await openWithHit(options);
  const guest = await openForTest(options);
  await guest.put("key", "of the guest");
  expect(await untilHit(() => owner.get("key"))).toBe("of the guest");
  await owner.close();
  await guest.put("key", "later");
  expect(await untilHit(() => guest.get("key"))).toBe("later");
});

test("ECR2: while the thread of the node is blocked, gets soon wait for it", async () => {
  const { aspen, cause, end } = await openTroubled();
  cause("stall");
  await sleep(DISTRUST_MS);
  const calls = [1, 2, 3].map(() => aspen.get("key", { deadlineMs: 50 }).catch(({ code }) => code));
  expect(await Promise.all(calls)).toEqual(["timeout", "timeout", "timeout"]);
  end();
  expect(await untilHit(() => aspen.get("key"))).toBe("value");
});

test("ECR2: an uncaught error in the thread of the node ends the hits before the program hears of it", async () => {
  const { aspen, cause } = await openTroubled();
  cause("crash");
  const calls = await Promise.allSettled([aspen.get("key"), aspen.get("key")]);
  expect(calls.map(({ status }) => status)).toEqual(["rejected", "rejected"]);
});

test("ECR4: after the thread of the node was ended, gets fail with the reason", async () => {
  const { aspen, worker } = await openTroubled();
  await worker.terminate();
  for (const call of [aspen.get("key"), aspen.get("key")]) {
    await expect(call).rejects.toMatchObject({ code: "internal" });
  }
});

test.each(["real", "fake"])("ECR3: timers and files are served during a loop of hits, with %s timers", async (kind) => {
  const aspen = await openWithHit();
  if (kind === "fake") vi.useFakeTimers({ toFake: ["setTimeout", "setImmediate", "performance"] });
  // After a pause of the machine, a get asks the node, which needs fake timers to move. Only a loop without that help counts.
  let helpCount = 0;
  const mover = setInterval(() => {
    helpCount += 1;
    if (vi.isFakeTimers()) vi.advanceTimersByTime(1);
  }, 25);
  onTestFinished(() => {
    clearInterval(mover);
    vi.useRealTimers();
  });
  await sleep(DISTRUST_MS);
  let isUnaided = false;
  for (let attempt = 0; attempt < 100 && !isUnaided; attempt += 1) {
    await untilHit(() => aspen.get("key"));
    const helpCountBefore = helpCount;
    let eventCount = 0;
    const events = Promise.all([sleep(1), stat(".")].map((event) => event.then(() => (eventCount += 1))));
    for (let count = 0; eventCount < 2 && count < 1_000_000; count += 1) await aspen.get("key");
    isUnaided = eventCount === 2 && helpCount === helpCountBefore;
    await events;
  }
  await aspen.close();
  expect(isUnaided).toBe(true);
});

test("ECR4: wrong arguments, signals and a closed client are refused as without the cache", async () => {
  const aspen = await openWithHit();
  const codeOf = async (call: () => Promise<unknown>) => {
    await untilHit(() => aspen.get("key"));
    return call().catch(({ code }) => code);
  };
  const abortLater = (): Promise<unknown> => {
    const ending = new AbortController();
    const call = aspen.get("key", { signal: ending.signal });
    ending.abort();
    return call;
  };
  for (const key of ["", "\0clock", "\ud800"]) expect(await codeOf(() => aspen.get(key))).toBe("invalid_request");
  for (const deadlineMs of [0, Number.NaN, Infinity]) {
    expect(await codeOf(() => aspen.get("key", { deadlineMs }))).toBe("invalid_request");
  }
  expect(await codeOf(() => aspen.get("key", { signal: AbortSignal.abort() }))).toBe("timeout");
  expect(await codeOf(abortLater)).toBe("timeout");
  expect(await codeOf(() => (void aspen.close(), aspen.get("key")))).toBe("shutting_down");
});

test.each(["get", "getMany"])("CD3: close finishes a %s of a large value whose key is in the cache", async (method) => {
  const aspen = await openWithHit();
  const value = "ü".repeat(1_000_000);
  await aspen.put("large", value);
  await untilHit(() => aspen.get("key"));
  const reading = method === "get" ? aspen.get("large") : aspen.getMany(["key", "large"]).then((all) => all[1]);
  const [read] = await Promise.all([reading, aspen.close()]);
  expect(read === value).toBe(true);
});
