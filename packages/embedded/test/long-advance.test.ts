import { readFile } from "node:fs/promises";
import { afterEach, describe, expect, test, vi } from "vitest";
import { BackgroundTime } from "../src/memory/background-time.ts";
import type { MemoryClient } from "../src/memory/memory-client.ts";
import { openMemory } from "../src/open-memory.ts";

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const realSetTimeout = setTimeout;
const never = () => new Promise<void>(() => {});

async function realIo(): Promise<void> {
  await readFile(import.meta.filename);
  await new Promise((resolve) => realSetTimeout(resolve, 20));
}

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

describe.each([1, 336])("14 days in %i calls", (callCount) => {
  /** The work is counted as waits for the store, of which each timer takes one. All renewals would take millions. */
  async function passTwoWeeks({ clock }: MemoryClient): Promise<void> {
    const settle = vi.spyOn(BackgroundTime.prototype, "settle");
    for (let call = 0; call < callCount; call += 1) await clock.advance((14 * DAY_MS) / callCount);
    expect(settle.mock.calls.length).toBeGreaterThan(0);
    expect(settle.mock.calls.length).toBeLessThan(20_000);
  }

  test.each(["real", "fake"])("ETC1, ETC3: steps with I/O run on time under %s timers", async (timers) => {
    if (timers === "fake") vi.useFakeTimers();
    await using aspen = await openMemory();
    const days: number[] = [];
    const note = () => realIo().then(() => days.push(aspen.clock.nowMs() / DAY_MS));
    aspen.queue("trials").work(async (_, { step, sleep }) => {
      await realIo();
      await step("welcome", note);
      await sleep("first", 11 * DAY_MS);
      await step("remind", note);
      await sleep("second", 3 * DAY_MS);
      await step("charge", note);
    });
    await aspen.queue("trials").add("ada");
    await passTwoWeeks(aspen);
    expect(days).toEqual([0, 11, 14]);
  });

  test("ETC2: workers, a schedule, a lock and a leader last, and kept jobs are trimmed", async () => {
    await using aspen = await openMemory({ wallStartMs: Date.parse("2030-01-01T00:00Z") });
    const clients = [aspen, await aspen.connect()];
    const [hours, onError] = [[] as number[], vi.fn<() => void>()];
    const keep = { completed: { count: 3 }, dead: { ageMs: 7 * DAY_MS } };
    for (const client of clients) {
      const note = () => realIo().then(() => hours.push(aspen.clock.nowMs() / HOUR_MS));
      client.queue("daily", { keep }).work(note, { onError });
      client.queue("idle").work(() => {}, { ttlMs: 1_000, onError });
    }
    await aspen.queue("daily", { keep }).schedule("report", { cron: "0 3 * * *", timeZone: "UTC" }, 1);
    const holds = [await aspen.lock("a"), await clients[1].election("e").campaign("me")];
    await aspen.clock.advance(0);
    const leaseIds = async () => (await aspen.store.listLeases({})).leases.map(({ leaseId }) => leaseId);
    const before = await leaseIds();
    await passTwoWeeks(aspen);
    expect(hours).toEqual(Array.from({ length: 14 }, (_, day) => 24 * day + 3));
    expect(await leaseIds()).toEqual(before);
    expect([holds.map(({ signal }) => signal.aborted), onError.mock.calls]).toEqual([[false, false], []]);
    expect(await aspen.count("coordination/queue/daily/completed/")).toBe(3);
  });

  test.each([1_000, DAY_MS])("a step is retried after a backoff of %i ms", async (delayMs) => {
    await using aspen = await openMemory();
    const times: number[] = [];
    const flaky = async () => {
      await realIo();
      if (times.push(aspen.clock.nowMs()) < 3) throw new Error("down");
    };
    const backoff = { delayMs, delayMsMax: delayMs };
    aspen.queue("q").work((_, { step }) => step("call", flaky, { attempts: 3, backoff }), { onError() {} });
    await aspen.queue("q").add(1);
    await passTwoWeeks(aspen);
    expect(times).toHaveLength(3);
    expect(times[2]).toBeLessThanOrEqual(3 * delayMs);
  });

  test("ETC4: handlers that wait for the clock or the test do not hold it up", async () => {
    await using aspen = await openMemory();
    const seen: string[] = [];
    const note = (what: string) => void seen.push(`${what} on day ${aspen.clock.nowMs() / DAY_MS}`);
    const gate = Promise.withResolvers<void>();
    const untilAborted = (_, { signal }) => new Promise((resolve) => signal.addEventListener("abort", resolve));
    aspen.queue("timeout").work(untilAborted, { timeoutMs: DAY_MS, onError: () => note("timeout") });
    aspen.queue("race").work(async (_, { step, sleep }) => {
      await Promise.race([step("answer", never), sleep("limit", 2 * DAY_MS)]);
      await step("give up", () => realIo().then(() => note("race")));
    });
    aspen.queue("gate").work(() => gate.promise.then(realIo).then(() => note("gate")));
    for (const name of ["timeout", "race", "gate"]) await aspen.queue(name).add(1, { attempts: 1 });
    await passTwoWeeks(aspen).finally(gate.resolve);
    await aspen.queue("gate").untilEmpty();
    expect(seen).toEqual(["timeout on day 1", "race on day 2", "gate on day 14"]);
  });

  test.each(["disconnect", "revocation", "ticket"])("ETC2: a lease is lost on time by a %s", async (cause) => {
    await using aspen = await openMemory();
    const lossMs = 2.5 * HOUR_MS;
    const ticket = await aspen.issueTicket({ access: "write", ttlMs: cause === "ticket" ? lossMs : 20 * DAY_MS });
    const holder = await aspen.connect({ ticket });
    const [lease, healthy] = [await holder.lease({ ttlMs: 9_000 }), await aspen.lease()];
    await holder.put("a", "v", { lease });
    const delays: number[] = [];
    const note = () => delays.push(aspen.clock.nowMs() - lossMs);
    lease.signal.addEventListener("abort", note);
    void (await aspen.watch())[Symbol.asyncIterator]().next().then(note);
    if (cause === "disconnect") aspen.clock.setTimer(lossMs, () => holder.disconnect());
    if (cause === "revocation") {
      aspen.clock.setTimer(lossMs, () => void aspen.store.write({ kind: "leaseRevoke", leaseId: lease.id }));
    }
    await passTwoWeeks(aspen);
    expect([delays.map((delayMs) => delayMs >= 0 && delayMs <= 9_000), healthy.isAlive]).toEqual([[true, true], true]);
  });
});
