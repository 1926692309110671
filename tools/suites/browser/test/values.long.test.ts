import { expect } from "vitest";
import { browserTest } from "./browser-test.ts";
import { MIB, serveSyncPage } from "./sync-scene.ts";

browserTest(
  "DV2: a value that no entry names is removed, and never one whose entry another tab is about to write",
  async (browsers) => {
    const [site, profile] = await Promise.all([serveSyncPage(browsers), browsers.profile()]);
    const writer = await profile.open(site);
    const collector = await profile.open(site);
    await writer.call("start");
    await collector.call("start");
    await writer.call("beginWrite", "slow", 1, 100_000);
    for (const key of ["kept", "twin"]) await collector.call("putLarge", key, 2, 100_000);
    await collector.call("putLarge", "twin", 3, 100_000);
    await collector.call("remove", "twin");
    await collector.call("nextCollection");
    expect(await collector.call("countStoredValues")).toBe(3);
    await writer.call("finishWrite");
    await expect.poll(() => collector.call("countStoredValues"), { timeout: 60_000 }).toBe(2);
    expect(await collector.call("hasLarge", "slow", 1, 100_000)).toBe(true);
    expect(await writer.call("hasLarge", "kept", 2, 100_000)).toBe(true);
  },
);

browserTest(
  "a full storage refuses a large value and keeps the old one; a cleared one fails the synchronization",
  async (browsers) => {
    const [site, profile] = await Promise.all([serveSyncPage(browsers), browsers.profile()]);
    const tab = await profile.open(site);
    const devTools = await (await profile.context()).newCDPSession(tab.page);
    await devTools.send("Storage.overrideQuotaForOrigin", { origin: site.url, quotaSize: 4 * MIB });
    await tab.call("start");
    await tab.call("putLarge", "photo", 1, MIB);
    await expect(tab.call("putLarge", "photo", 2, 8 * MIB)).rejects.toMatchObject({ code: "disk_full" });
    expect(await tab.call("hasLarge", "photo", 1, MIB)).toBe(true);
    await tab.call("putLarge", "other", 3, 100_000);

    await devTools.send("Storage.clearDataForOrigin", { origin: site.url, storageTypes: "indexeddb" });
    await expect(tab.call("putLarge", "photo", 4, MIB)).rejects.toThrow(/cleared/);
    const cleared = { kind: "failed", message: expect.stringMatching(/cleared/) };
    expect(await tab.call("state")).toEqual(cleared);
  },
);
