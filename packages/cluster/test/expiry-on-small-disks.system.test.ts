import { randomBytes, randomUUID } from "node:crypto";
import { appendFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test, vi } from "vitest";
import { KeySweeper } from "../src/features/expiry/key-sweeper.ts";
import { SmallDisks } from "./small-disks.ts";

const MIB = 1_048_576;
const KEY_COUNT = 20_000;
const range = { kind: "prefix", prefix: "pages/" } as const;

test.for([
  { name: "a lone node", nodeCount: 1 },
  { name: "a follower", nodeCount: 3 },
])(
  "FS7: $name with 16 MiB free keeps running while many keys expire, and gets their space back",
  { timeout: 180_000 },
  async ({ nodeCount }, context) => {
    // The deletion begins only when the disk is nearly full.
    const held = vi.spyOn(KeySweeper.prototype, "plan").mockImplementation(() => {});
    context.onTestFinished(() => held.mockRestore());
    await using disks = await SmallDisks.create();
    await disks.mount(nodeCount, 200, context);
    const { store } = await disks.form(nodeCount);
    // The keys are scattered, so that each deletion rewrites another page.
    const set = () => ({
      kind: "set",
      key: `pages/${randomBytes(16).toString("hex")}`,
      value: new Uint8Array(400),
      ttlMs: 1_000,
    });
    for (let count = 0; count < KEY_COUNT; count += 500) {
      await store.write({ kind: "transaction", compares: [], success: Array.from({ length: 500 }, set), failure: [] });
    }
    // The restart stores all that was only in memory and in the log.
    await disks.stop(nodeCount);
    const node = await disks.start(nodeCount);
    await vi.waitFor(() => node.store.get({ key: "greeting" }), { timeout: 30_000 });
    const other = join(disks.directory(nodeCount), "other");
    const put = () => store.write({ kind: "set", key: `probe/${randomUUID()}`, value: new Uint8Array(1) });
    // Another program also takes the space that the node frees by shrinking its logs.
    await vi.waitFor(
      async () => {
        const excessBytes = (await disks.availableBytes(nodeCount)) - 16 * MIB;
        await appendFile(other, new Uint8Array(Math.max(0, excessBytes)));
        await expect(put()).rejects.toMatchObject({ code: "resource_exhausted", retryable: false });
        expect(excessBytes).toBeLessThan(MIB);
      },
      { timeout: 30_000, interval: 500 },
    );

    held.mockRestore();
    const storedCount = async () => (await node.store.scan({ range, limit: 0, logTimeMs: 0 })).count;
    const deletedUntil = (countMax: number) =>
      vi.waitFor(async () => expect([disks.failures, (await storedCount()) <= countMax]).toEqual([[], true]), {
        timeout: 120_000,
        interval: 500,
      });
    // Deleting all keys at once would have filled the disk with the flush that follows within this time. In small rounds,
    // each of which waits for the WAL to be emptied, a fifth of the keys takes about as long.
    await Promise.all([sleep(15_000), deletedUntil(KEY_COUNT * 0.8)]);
    expect(disks.failures).toEqual([]);
    await rm(other);
    await deletedUntil(0);
    await vi.waitFor(put, { timeout: 30_000 });
    expect(disks.failures).toEqual([]);
  },
);
