/** Keys with a time to live in restores and recoveries, on real disks. */
import { createReadStream } from "node:fs";
import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { prepareRecovery, restoreBackup } from "@aspenjs/data-directory/fs";
import { expect, test, vi } from "vitest";
import type { AspenClient, OpenOptions } from "../src/index.ts";
import { openForTest, scratchDirectory, SECRET } from "./places.ts";

vi.setConfig({ testTimeout: 180_000 });
const HOUR_MS = 3_600_000;
const UNRELIABLE = { config: { isClockUnreliable: true } };

async function service(options: Partial<OpenOptions> = {}) {
  const root = await scratchDirectory();
  const backups = { to: join(root, "backups"), restore: "latest" } as const;
  const start = (name: string) => openForTest({ directory: join(root, name), secret: SECRET, backups, ...options });
  return { root, to: backups.to, start };
}

const entryOf = async ({ store }: AspenClient, key: string) => (await store.get({ key })).entry;

test("a restore keeps each deadline, so a token whose date has passed meanwhile is gone", async () => {
  const { to, start } = await service();
  const old = await start("old");
  await old.put("session", "ada", { ttlMs: HOUR_MS });
  const session = await entryOf(old, "session");
  const endMs = Date.now() + 3_000;
  await old.put("token", "ada", { expiresAt: endMs });
  await delay(2_000);
  await old.put("order", "paid");
  await old.close();
  await delay(endMs + 200 - Date.now());

  const restored = await start("new");
  expect([await restored.get("token"), await restored.count("")]).toEqual([undefined, 2]);
  expect(await entryOf(restored, "session")).toEqual(session);
  expect(await restored.ttl("session")).toBeLessThan(HOUR_MS - 3_000);
  const names = (await readdir(to)).filter((name) => /\.(backup|changes)$/.test(name));
  for (const name of names) expect(await readFile(join(to, name), "latin1")).toMatch(/^aspen-\w+ 2\n/);
  expect(names).not.toEqual([]);
});

test("a clean stop stores a touch, also if that is the only change of a restored cluster", async () => {
  const { start } = await service();
  let aspen = await start("life-0");
  await aspen.put("session", "ada", { ttlMs: HOUR_MS });
  for (const life of [1, 2]) {
    const before = await entryOf(aspen, "session");
    await delay(50);
    expect(await aspen.touch("session")).toBe(true);
    const touched = await entryOf(aspen, "session");
    expect(touched?.expiry?.deadlineMs).toBeGreaterThan(before?.expiry?.deadlineMs ?? Infinity);
    await aspen.close();
    aspen = await start(`life-${life}`);
    expect(await entryOf(aspen, "session")).toEqual({ ...before, expiry: touched?.expiry });
  }
});

test("with isClockUnreliable, the time up to a clean stop counts, and the time after it does not", async () => {
  const { to, start } = await service(UNRELIABLE);
  const old = await start("old");
  await expect.poll(() => readdir(to), { timeout: 60_000 }).toContainEqual(expect.stringMatching(/\.backup$/));
  await old.put("session", "ada", { ttlMs: HOUR_MS });
  await delay(6_000);
  const stoppingMs = performance.now();
  const leftMs = (await old.ttl("session")) ?? NaN;
  await old.close();
  const stoppedMs = performance.now();
  await delay(2_000);

  const startingMs = performance.now();
  const restoredMs = (await (await start("new")).ttl("session")) ?? NaN;
  const runningMs = stoppedMs - stoppingMs + performance.now() - startingMs;
  expect(restoredMs).toBeLessThanOrEqual(HOUR_MS - 5_900);
  expect(restoredMs).toBeGreaterThan(leftMs - runningMs - 100);
});

test("a backup leaves out an expired key, and a restore keeps the lease of a lock", async () => {
  const root = await scratchDirectory();
  const old = await openForTest({ directory: join(root, "old") });
  await old.store.write({ kind: "leaseGrant", ttlMs: HOUR_MS, leaseId: 7 });
  await old.store.write({ kind: "set", key: "lock", value: Uint8Array.of(1), leaseId: 7 });
  await old.put("session", "ada", { ttlMs: HOUR_MS });
  await old.put("token", "a secret that has expired", { ttlMs: 100 });
  await delay(101);
  const file = join(root, "aspen.backup");
  await old.backup(file);
  expect(await readFile(file, "latin1")).not.toContain("a secret that has expired");

  const directory = join(root, "new");
  expect((await restoreBackup({ directory, source: createReadStream(file) })).counts).toMatchObject({
    keyCount: 2,
    leaseCount: 1,
  });
  const restored = await openForTest({ directory });
  for (const key of ["lock", "session"]) expect(await entryOf(restored, key)).toEqual(await entryOf(old, key));
});

test("a recovery keeps each deadline", async () => {
  const directory = await scratchDirectory();
  const old = await openForTest({ directory });
  await old.put("session", "ada", { ttlMs: HOUR_MS });
  await delay(50);
  await old.put("order", "paid");
  const session = await entryOf(old, "session");
  await old.close();
  await (await prepareRecovery({ directory })).commit();
  expect(await entryOf(await openForTest({ directory }), "session")).toEqual(session);
});
