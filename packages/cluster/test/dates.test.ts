import { withPrimitives } from "@aspenjs/client/internal";
import { afterEach, beforeEach, expect, test } from "vitest";
import { MemoryCluster } from "./memory-cluster.ts";

const HOUR_MS = 3_600_000;
const YEAR_MS = 8_760 * HOUR_MS;

let cluster: MemoryCluster;
/** The application on the leader, whose clock is a year ahead, and one with a right clock. */
let [ahead, right] = [];

const inMs = (durationMs) => new Date(cluster.clock.wallMs() + durationMs);

beforeEach(async () => {
  cluster = new MemoryCluster();
  for (const nodeId of [1, 2, 3]) await cluster.startNode(nodeId, { wallAheadMs: nodeId === 1 ? YEAR_MS : 0 });
  await cluster.node(1).controller.init(cluster.records([1, 2, 3]));
  [ahead, right] = [withPrimitives(cluster.node(1).createClient()), await cluster.connect()];
});

afterEach(async () => {
  await ahead.close();
  await cluster.close();
});

const large = new Uint8Array(2_000_000);

test.each([
  ["put", (options) => ahead.put("a/key", "", options)],
  ["a namespace", (options) => ahead.namespace("a").json().put("key", 1, options)],
  ["compareAndSwap", (options) => ahead.compareAndSwap("a/key", undefined, "", options)],
  [
    "update",
    (options) => ahead.put("a/key", "", { ttlMs: 9_000 }).then(() => ahead.update("a/key", () => "b", options)),
  ],
  ["a transaction", (options) => ahead.transact((tx) => tx.put("a/key", "", options))],
  ["a large value", (options) => ahead.store.write({ kind: "set", key: "a/key", value: large, ...options })],
  ["putStream", (options) => ahead.store.putStream({ key: "a/key", source: large, ...options })],
])("expiresAt of %s follows the clocks of the majority", async (_name, write) => {
  await write({ expiresAt: inMs(HOUR_MS) });
  expect((await right.ttl("a/key")) / HOUR_MS).toBeCloseTo(1);
});

test("a write that waits for the date is not overtaken", async () => {
  await Promise.all([right.put("key", "", { expiresAt: inMs(HOUR_MS) }), right.delete("key")]);
  expect(await right.get("key")).toBeUndefined();
});

test.each([
  [() => ({ expiresAt: inMs(-5_000) }), /passed \d+ ms ago/],
  [() => ({ expiresAt: inMs(HOUR_MS) / 1_000 }), /not seconds/],
  [() => ({ expiresAt: inMs(11 * YEAR_MS) }), /ten years/],
  [() => ({ expiresAt: new Date(Number.NaN) }), /valid Date/],
  [() => ({ expiresAt: "tomorrow" }), /a Date/],
  [() => ({ expiresAt: inMs(HOUR_MS), ttlMs: 1_000 }), /at most one/],
])("a wrong date is rejected: %#", async (options, message) => {
  await expect(right.put("key", "", options())).rejects.toThrow(message);
  expect(await right.get("key")).toBeUndefined();
});

test("jobs start at their runAt, also behind others of a group, and a retry has its backoff", async () => {
  const queue = ahead.queue("jobs", { backoff: { delayMs: 3_000, delayMsMax: 3_000 } });
  const startMs = cluster.clock.nowMs();
  await queue.add("past", { runAt: inMs(-HOUR_MS), group: "g" });
  await queue.add("grouped", { runAt: inMs(4_000), group: "g" });
  await queue.addMany(["fails"], { runAt: Number(inMs(2_000)), attempts: 2 });
  await queue.add("removed", { runAt: inMs(1_000), id: "removed" });
  await queue.remove("removed");
  const runs = [];
  const handler = (job) => {
    runs.push([job, Math.round((cluster.clock.nowMs() - startMs) / 1_000)]);
    if (job === "fails") throw new Error("no");
  };
  queue.work(handler, { onError: () => {} });
  await queue.untilEmpty();
  expect(runs.join(" ")).toBe("past,0 fails,2 grouped,4 fails,5");
});

test("a worker whose clock is ahead adds the jobs of a schedule on time", async () => {
  const queue = ahead.queue("checks");
  await right.queue("checks").schedule("often", { cron: "*/5 * * * * *" }, "check");
  await right.close();
  let runCount = 0;
  queue.work(() => (runCount += 1));
  await cluster.pass(20_000);
  expect(runCount).toBeOneOf([3, 4]);
});

test("a schedule that a wrong clock has moved is reported, and moves back when it is defined again", async () => {
  const queue = right.queue("checks");
  const [cron, last] = ["*/5 * * * * *", Number(inMs(HOUR_MS))];
  const header = { cron, timeZone: "UTC", missed: "all", job: {}, next: last + 5_000, last };
  await right.put("coordination/queue/checks/schedules/often", `${JSON.stringify(header)}\n1`);
  const errors = [];
  queue.work(() => {}, { onError: (error) => errors.push(error.message) });
  await cluster.eventually(() => expect(errors).toEqual([expect.stringContaining("define it again")]));
  await queue.schedule("often", { cron }, 1);
  expect((await queue.schedules())[0].nextAtMs).toBeLessThanOrEqual(Number(inMs(5_000)));
});
