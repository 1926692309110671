import { afterEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { openMemory } from "../open-memory.ts";
import type { MemoryClient, OpenMemoryOptions } from "./memory-client.ts";

const YEAR_MS = 365 * 86_400_000;

async function opened(options?: OpenMemoryOptions): Promise<MemoryClient> {
  const aspen = await openMemory(options);
  onTestFinished(() => aspen.close());
  return aspen;
}

/** The changes so far, each with the time at which it was reported. */
async function watched(aspen: MemoryClient): Promise<readonly string[]> {
  const seen: string[] = [];
  const watch = await aspen.watch();
  const reading = (async () => {
    for await (const { kind, key } of watch) seen.push(`${kind} ${key} at ${aspen.clock.nowMs()}`);
  })();
  onTestFinished(() => watch.close().then(() => reading));
  return seen;
}

describe("the clock", () => {
  test("ends a key exactly at its deadline, and has told watches and mirrors by then", async () => {
    const aspen = await opened();
    await aspen.put("a", "v", { ttlMs: 1_000 });
    const [seen, live] = [await watched(aspen), await aspen.mirror()];
    await aspen.clock.advance(999);
    expect([await aspen.get("a"), live.size]).toEqual(["v", 1]);
    await aspen.clock.advance(1);
    expect([seen, live.size]).toEqual([["delete a at 1000"], 0]);
    expect(await aspen.get("a")).toBeUndefined();
  });

  test("runs timers and expiries in order, with the calls between them", async () => {
    const aspen = await opened();
    await aspen.put("late", "v", { ttlMs: 7_777 });
    const seen = await watched(aspen);
    aspen.clock.setTimer(3_333, () => void aspen.put("early", "v", { ttlMs: 1_111 }));
    aspen.clock.setTimer(5_000, () => void aspen.put("never", "v"))();
    await Promise.all([aspen.clock.advance(4_000), aspen.clock.advance(6_000)]);
    expect(seen).toEqual(["put early at 3333", "delete early at 4444", "delete late at 7777"]);
    expect(aspen.clock.nowMs()).toBe(10_000);
  });

  test("lets a lease renew itself", async () => {
    const aspen = await opened();
    const lease = await aspen.lease({ ttlMs: 1_000 });
    await aspen.put("a", "v", { lease });
    await aspen.clock.advance(10_000);
    expect([lease.isAlive, await aspen.get("a")]).toEqual([true, "v"]);
  });

  test("passes a year, after which writes, watches and documents go on", async () => {
    const aspen = await opened({ wallStartMs: Date.parse("2030-01-01T00:00Z") });
    await aspen.documents.create("notes");
    const change = aspen.documents.open("notes").changes().next();
    const seen = await watched(aspen);
    await aspen.put("a", "v");
    await aspen.clock.advance(YEAR_MS);
    await aspen.put("b", "v", { ttlMs: 500 });
    await aspen.documents.open("notes").put("title", "Trees");
    await aspen.clock.advance(500);
    expect(seen).toEqual(["put a at 0", `put b at ${YEAR_MS}`, `delete b at ${YEAR_MS + 500}`]);
    expect(await change).toMatchObject({ value: { key: "title" } });
    expect(new Date(aspen.clock.wallMs()).toISOString()).toBe("2031-01-01T00:00:00.500Z");
  });

  test("advances although the application never stops calling, and fails none of its calls", async () => {
    const aspen = await opened();
    let isAdvancing = true;
    const calling = async (): Promise<void> => {
      while (isAdvancing) await aspen.get("a");
    };
    await Promise.all([calling(), aspen.clock.advance(YEAR_MS).finally(() => (isAdvancing = false))]);
    expect(aspen.clock.nowMs()).toBe(YEAR_MS);
  });

  test("ends tickets", async () => {
    const aspen = await opened();
    const reader = await aspen.connect({ ticket: await aspen.issueTicket({ access: "read", ttlMs: 60_000 }) });
    await aspen.clock.advance(59_000);
    await reader.get("a");
    await aspen.clock.advance(2_000);
    await expect(reader.get("a")).rejects.toMatchObject({ code: "unauthorized" });
  });

  test("runs by itself with realTime", async () => {
    const aspen = await opened({ realTime: true });
    const watch = await aspen.watch();
    await aspen.put("a", "v", { ttlMs: 100 });
    for await (const { kind } of watch) if (kind === "delete") break;
    expect(aspen.clock.nowMs()).toBeGreaterThanOrEqual(99);
  });

  test("with realTime, a watch hears of an expiry at the next tick, and not at a later poll", async () => {
    const aspen = await opened({ realTime: true });
    const changes = (await aspen.watch())[Symbol.asyncIterator]();
    const delaysMs = [];
    for (let round = 0; round < 5; round += 1) {
      await aspen.put("a", "v", { ttlMs: 100 });
      const startMs = aspen.clock.nowMs();
      await changes.next();
      await changes.next();
      delaysMs.push(aspen.clock.nowMs() - startMs - 100);
    }
    // A busy machine delays some rounds, while the poll delays all by about 100 ms.
    expect(Math.min(...delaysMs)).toBeLessThan(50);
  });

  test.each([-1, Number.NaN, Infinity, "5", undefined])("refuses to advance by %s", async (durationMs) => {
    const aspen = await opened();
    await expect(aspen.clock.advance(durationMs as never)).rejects.toMatchObject({ code: "invalid_request" });
  });
});

describe("several clients", () => {
  test("one that is cut off loses its lease before the others see its key go, and catches up later", async () => {
    const aspen = await opened();
    const other = await aspen.connect();
    const lease = await other.lease({ ttlMs: 3_000 });
    await other.put("holder", "other", { lease });
    const live = await other.mirror();
    other.disconnect();
    await aspen.clock.advance(2_999);
    expect([lease.isAlive, await aspen.get("holder")]).toEqual([false, "other"]);
    await aspen.clock.advance(1);
    expect([await aspen.get("holder"), live.size]).toEqual([undefined, 1]);
    await aspen.clock.advance(3_600_000);
    await other.reconnect();
    expect(live.size).toBe(0);
  });

  test("a lease survives a short outage", async () => {
    const aspen = await opened();
    const lease = await aspen.lease({ ttlMs: 3_000 });
    aspen.disconnect();
    await aspen.clock.advance(1_000);
    await aspen.reconnect();
    await aspen.clock.advance(5_000);
    expect(lease.isAlive).toBe(true);
  });

  test("a call of one that is cut off fails at its deadline, although the clock stands still", async () => {
    const aspen = await opened();
    aspen.disconnect();
    await expect(aspen.get("a", { deadlineMs: 20 })).rejects.toMatchObject({ name: "AspenError" });
    expect(aspen.clock.nowMs()).toBe(0);
  });

  test("closing one revokes its leases unless it is cut off, and closing the first closes all", async () => {
    const aspen = await openMemory();
    const [polite, lost, idle] = [await aspen.connect(), await aspen.connect(), await aspen.connect()];
    await polite.put("polite", "v", { lease: await polite.lease() });
    await lost.put("lost", "v", { lease: await lost.lease() });
    lost.disconnect();
    await Promise.all([polite.close(), lost.close()]);
    expect((await idle.scan()).map(({ key }) => key)).toEqual(["lost"]);
    await aspen.close();
    await expect(idle.get("a")).rejects.toMatchObject({ code: "shutting_down" });
    await expect(aspen.connect()).rejects.toMatchObject({ code: "shutting_down" });
  });
});

test("stores share neither keys, nor time, nor tickets", async () => {
  const [one, other] = [await opened(), await opened()];
  await one.put("a", "v");
  await one.clock.advance(5);
  expect([await other.get("a"), other.clock.nowMs()]).toEqual([undefined, 0]);
  await expect(other.connect({ ticket: await one.issueTicket({ access: "read" }) })).rejects.toThrow();
});

test.each([null, { clock: {} }, { realTime: "yes" }, { wallStartMs: new Date() }])(
  "refuses the options %j",
  async (options) => {
    await expect(openMemory(options as never)).rejects.toMatchObject({ code: "invalid_request" });
  },
);

describe("under fake timers", () => {
  afterEach(() => void vi.useRealTimers());

  test("calls, deadlines and the clock work, and the date is the fake one", async () => {
    vi.useFakeTimers({ now: 1_000_000 });
    await using aspen = await openMemory();
    await aspen.put("a", "v", { lease: await aspen.lease() });
    await aspen.put("b", "v", { ttlMs: 1_000 });
    await aspen.clock.advance(20_000);
    expect([(await aspen.scan()).length, aspen.clock.wallMs(), vi.getTimerCount()]).toEqual([1, 1_020_000, 0]);
    aspen.disconnect();
    await expect(aspen.get("a", { deadlineMs: 20 })).rejects.toMatchObject({ name: "AspenError" });
  });
});
