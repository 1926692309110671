import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { open } from "../src/index.ts";

type Store = Awaited<ReturnType<typeof open>>;

const FULL = { code: "resource_exhausted", retryable: false };
const JOB = "x".repeat(10_000);

/** Starts again with a quota that other keys exceed, so that it stays full whatever the test frees. */
async function fullStore(fill: (aspen: Store) => Promise<unknown>): Promise<Store> {
  const directory = mkdtempSync(join(tmpdir(), "aspen-full-store-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const first = await open({ directory });
  await Promise.all(Array.from({ length: 200 }, (_, number) => first.put(`ballast/${number}`, JOB)));
  await fill(first);
  await first.close();
  const aspen = await open({ directory, config: { quotaBytes: 2 ** 20 }, callDeadlineMs: 30_000 });
  onTestFinished(() => aspen.close());
  await vi.waitFor(() => expect(aspen.put("more", "data")).rejects.toMatchObject(FULL), 30_000);
  return aspen;
}

test("FS6: a new worker empties a full queue, with groups, retries, dead letters and results", async () => {
  const aspen = await fullStore(async (first) => {
    for (const kind of ["plain", "grouped", "retried", "dead", "writes"]) {
      const options = { attempts: 2, backoff: { delayMs: 1 }, ...(kind === "grouped" && { group: "g" }) };
      for (let count = 0; count < 10; count += 1) await first.queue("jobs").add([kind, JOB], options);
    }
    await first.queue("jobs").add([], { id: "unwanted" });
    await first.queue("jobs").schedule("yearly", { cron: "0 0 1 1 *" }, []);
  });
  const queue = aspen.queue<string[]>("jobs");
  await queue.schedule("yearly", { cron: "0 0 1 1 *" }, []);
  expect(await queue.remove("unwanted")).toBe(true);
  await expect(queue.add([])).rejects.toMatchObject(FULL);
  const errors = new Set<string>();
  const worker = queue.work(
    ([kind], { attempt, tx }) => {
      if (kind === "dead" || (kind === "retried" && attempt === 1)) throw new Error("no");
      if (kind === "writes") tx.add("sum", 1);
    },
    { onError: (error) => void errors.add(String(error)) },
  );
  await queue.untilEmpty();
  await worker.close();
  expect([await queue.counts(), [...errors]]).toMatchObject([{ waiting: 0, dead: 10 }, ["Error: no"]]);
});

test("FS6: failing jobs do not block the queue when their errors have used up the space", async () => {
  const options = { attempts: 2, backoff: { delayMs: 1 } };
  const aspen = await fullStore((first) => first.queue("jobs", options).addMany(Array(100).fill(0)));
  const queue = aspen.queue("jobs");
  queue.work(() => Promise.reject(new Error(JOB)), { concurrency: 16, onError: () => undefined });
  await queue.untilEmpty({ signal: AbortSignal.timeout(50000) }).catch(String);
  expect(await queue.counts()).toMatchObject({ active: 0, waiting: 0, dead: 100 });
});

test("FS6: when the derived ids of added jobs have used up the room, the end of those jobs frees it", async () => {
  const aspen = await fullStore((first) => first.queue("orders").addMany(Array(2_000).fill("order")));
  const [orders, payments] = [aspen.queue("orders"), aspen.queue("payments")];
  const refusal = Promise.withResolvers();
  orders.work((order, { tx }) => tx.enqueue(payments, order), { concurrency: 64, onError: refusal.resolve });
  expect(await refusal.promise).toMatchObject(FULL);
  const ids = new Set<string>();
  payments.work((_, { id }) => void ids.add(id), { concurrency: 64, onError: () => undefined });
  await orders.untilEmpty();
  await payments.untilEmpty();
  expect([...ids].filter((id) => /^[0-9a-f]{32}$/.test(id))).toHaveLength(2_000);
});

test("FS6: a clean-up takes a lock, and shrinks and deletes values", async () => {
  const aspen = await fullStore(async (first) => {
    await first.put("large", JOB.repeat(200));
    await first.documents.create("notes");
    await first.documents.open("notes").put("title", "Trees");
  });
  const hold = await aspen.lock("clean-up");
  await aspen.put("ballast/0", "short");
  await expect(aspen.put("ballast/0", JOB)).rejects.toMatchObject(FULL);
  await aspen.delete("large");
  await aspen.documents.open("notes").delete("title");
  await aspen.documents.remove("notes");
  await hold.release();
});

test("FS6: longer keys and keys with a lease count", async () => {
  const { store } = await fullStore(async () => {});
  const none = { kind: "transaction", compares: [], failure: [] } as const;
  const move = (to: string) => store.write({ ...none, success: [{ kind: "move", from: "ballast/", to, limit: 200 }] });
  await expect(move("long".repeat(200))).rejects.toMatchObject(FULL);
  await move("short/");
  const { leaseId } = await store.write({ kind: "leaseGrant", ttlMs: 600_000 });
  const append = { kind: "append", prefix: "leased/", value: new Uint8Array(1_000), leaseId } as const;
  const addMebibyte = async () => {
    for (let count = 0; count < 50; count += 1) await store.write({ ...none, success: Array(20).fill(append) });
  };
  await expect(addMebibyte()).rejects.toMatchObject(FULL);
});

test("in a batch, a full store refuses each put alone, and still takes the deletions", async () => {
  const aspen = await fullStore(async () => {});
  const calls = Array.from({ length: 100 }, (_, number) =>
    number % 10 === 0 ? aspen.delete(`ballast/${number}`) : aspen.put(`new/${number}`, "data"),
  );
  const outcomes = (await Promise.allSettled(calls)).map(({ value, reason }) => value ?? reason.code);
  expect(outcomes).toEqual(calls.map((_, number) => number % 10 === 0 || FULL.code));
  expect([await aspen.count("ballast/"), await aspen.count("new/")]).toEqual([190, 0]);
});

test("FS6: a full queue can be paused, and drains with a rate limit, steps and sleeps", async () => {
  const aspen = await fullStore((first) => first.queue("jobs").addMany(Array(30).fill(JOB)));
  const queue = aspen.queue("jobs", { keep: { completed: { count: 5 } } });
  await queue.pause();
  let sentCount = 0;
  queue.work(
    async (_, { step, sleep }) => {
      await step("send", () => (sentCount += 1));
      await sleep("wait", 1);
    },
    { concurrency: 4, rateLimit: { limit: 200, perMs: 1_000 }, onError: () => undefined },
  );
  await queue.resume();
  await queue.untilEmpty();
  expect(sentCount).toBe(30);
});

test("CO5: reads between refused writes and a deletion are answered in their places", async () => {
  const aspen = await fullStore((first) => first.put("a", "old"));
  const calls = [aspen.put("a", JOB), aspen.get("a"), aspen.delete("a"), aspen.has("a"), aspen.put("a", JOB)];
  const results = await Promise.all(calls.map((call) => call.catch(({ code }) => code)));
  expect(results).toEqual([FULL.code, "old", true, false, FULL.code]);
});

test("CO5: a time to live between writes is answered in its place", async () => {
  const aspen = await fullStore((first) => first.put("a", "old", { ttlMs: 6e6 }));
  const left = expect.closeTo(6e6, -6);
  // The client could answer without the step, so the step is also sent by itself.
  const success = [{ kind: "get", key: "a", onlyTtl: true }] as const;
  const { results } = await aspen.store.write({ kind: "transaction", compares: [], success, failure: [] });
  expect(results).toMatchObject([{ ttlMs: left }]);
  const calls = [
    aspen.put("a", JOB),
    aspen.ttl("a"),
    aspen.put("a", "x"),
    aspen.ttl("a"),
    aspen.delete("a"),
    aspen.ttl("a"),
    aspen.put("a", JOB),
  ];
  const answers = await Promise.all(calls.map((call) => call.catch(({ code }) => code)));
  expect(answers).toEqual([FULL.code, left, expect.anything(), Infinity, true, undefined, FULL.code]);
});
