/** Keys with a time to live, between a node and a client of which one runs the last release. */
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { LAST_RELEASE } from "../src/earlier-release.ts";
import { connectBoth } from "./mixed-clients.ts";

const TEST_MS_MAX = 900_000;
const HOUR_MS = 3_600_000;
const UPGRADE = { code: "unsupported", message: expect.stringContaining("upgrade the client") };
const value = new TextEncoder().encode("1");

test(
  "a client of the last release reads keys with a time to live, and fails to read or renew that time",
  async ({ skip }) => {
    const [old, aspen] = await connectBoth(LAST_RELEASE, skip, "current");
    const watch = await old.store.watch({ filter: { kind: "prefix", prefix: "" }, withPrevious: true });
    const subscription = await old.log.subscribe({});
    await old.put("a", "1", { ttlMs: HOUR_MS });
    expect((await aspen.store.get({ key: "a" })).entry?.expiry?.ttlMs).toBe(HOUR_MS);
    expect(await aspen.touch("a")).toBe(true);
    await aspen.put("short", "1", { ttlMs: 1_000 });
    for await (const { changes } of watch) if (changes[0]?.kind === "delete") break;
    await aspen.put("end", "");
    for await (const { records } of subscription) {
      if (
        records.some((record) => record.kind === "command" && "key" in record.action && record.action.key === "end")
      ) {
        break;
      }
    }

    const conflict = { kind: "compareAndSwap", key: "a", value, expected: { kind: "absent" } } as const;
    const conflicts = [
      await old.store.write(conflict),
      ...(await Promise.all([old.store.write(conflict), old.store.write(conflict)])),
    ];
    expect(conflicts).toMatchObject(
      Array.from({ length: 3 }, () => ({ actual: { key: "a", leaseId: expect.any(Number) } })),
    );
    expect([await old.get("a"), await old.getMany(["a", "short"])]).toEqual(["1", ["1", undefined]]);
    expect((await old.scan("")).map(({ key }) => key)).toEqual(["a", "end"]);
    expect((await old.sql.query({ sql: "SELECT count(*) FROM kv" })).rows).toEqual([[2]]);

    await expect(old.ttl("a")).rejects.toMatchObject(UPGRADE);
    await expect(old.touch("a")).rejects.toMatchObject(UPGRADE);
    await expect(old.touch("a", { ttlMs: 2 * HOUR_MS })).rejects.toMatchObject(UPGRADE);
    await old.update("a", () => "2");
    expect(await aspen.ttl("a")).toBeLessThanOrEqual(HOUR_MS);
  },
  TEST_MS_MAX,
);

test(
  "counters and sessions of the last release get the right time, or fail",
  async ({ skip }) => {
    const [old, aspen] = await connectBoth(LAST_RELEASE, skip, "current");
    await aspen.counter("hours", { ttlMs: HOUR_MS }).add();
    const minutes = old.counter("minutes", { ttlMs: 60_000 });
    expect(await minutes.addWithTtl()).toEqual({ value: 1, ttlMs: 60_000 });
    await expect(old.counter("hours", { ttlMs: HOUR_MS }).addWithTtl()).rejects.toMatchObject(UPGRADE);

    // A session store renews the lease of the entry that it has read.
    await old.put("session", "{}", { ttlMs: HOUR_MS });
    const { entry } = await old.store.get({ key: "session" });
    await expect(old.store.keepLeaseAlive(entry?.leaseId ?? 1)).rejects.toMatchObject(UPGRADE);
  },
  TEST_MS_MAX,
);

test(
  "the current client reads and renews a time to live on a node of the last release",
  async ({ skip }) => {
    const [, aspen] = await connectBoth(LAST_RELEASE, skip, "earlier");
    await Promise.all(["a", "b", "c"].map((key) => aspen.put(key, "1", { ttlMs: HOUR_MS })));
    await sleep(50);
    expect(await aspen.ttl("a")).toBeLessThan(HOUR_MS);
    expect(await aspen.touch("a", { ttlMs: 2 * HOUR_MS })).toBe(true);
    expect(await aspen.touch("a")).toBe(true);
    expect(await aspen.ttl("a")).toBeGreaterThan(HOUR_MS);
    const range = { kind: "prefix", prefix: "" } as const;
    expect(await Array.fromAsync(aspen.scanAll({ range, pageEntries: 1, atOneRevision: true }))).toHaveLength(3);
    expect(await aspen.get("a", { consistency: "stale" })).toBe("1");

    await aspen.counter("hits").add();
    const hits = aspen.counter("hits", { ttlMs: HOUR_MS });
    const states = [await hits.addWithTtl(), await hits.addWithTtl()];
    expect(states).toEqual([2, 3].map((count) => ({ value: count, ttlMs: expect.closeTo(HOUR_MS, -5) })));
  },
  TEST_MS_MAX,
);
