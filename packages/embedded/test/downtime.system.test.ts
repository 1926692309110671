import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { open } from "../src/index.ts";

test("the first calls of a program that was off find keys, leases, delays and rate limits ended", async () => {
  const directory = await mkdtemp(join(tmpdir(), "aspen-downtime-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const take = (aspen) => aspen.rateLimit("resets", { limit: 1, perMs: 2_000 }).take("ada");
  {
    await using aspen = await open({ directory });
    const { leaseId } = await aspen.store.write({ kind: "leaseGrant", ttlMs: 2_000 });
    await aspen.put("keys/leased", "", { leaseId });
    await aspen.put("keys/short", "", { ttlMs: 2_000 });
    await aspen.put("keys/long", "", { ttlMs: 3_600_000 });
    await aspen.queue("reminders").add("call", { delayMs: 2_000 });
    await take(aspen);
  }
  await sleep(2_100);
  await using aspen = await open({ directory });
  expect(await aspen.get("keys/short")).toBeUndefined();
  expect(await aspen.count("keys/")).toBe(1);
  expect(await aspen.queue("reminders").counts()).toMatchObject({ waiting: 1, delayed: 0 });
  expect(await take(aspen)).toMatchObject({ ok: true });
});
