import { expect } from "vitest";
import { browserTest } from "./browser-test.ts";
import type * as Page from "./storage.page.ts";

const SCRIPT = new URL("storage.page.ts", import.meta.url);
const LOST = { code: "not_found", message: expect.stringContaining("not synchronized are lost") };

browserTest("DI5, DI6: a full, cleared or deleted storage gives a clear error", async (browsers) => {
  const [site, profile] = await Promise.all([browsers.site<typeof Page>(SCRIPT), browsers.profile()]);
  const [tab, other] = await Promise.all([profile.open(site), profile.open(site)]);
  const devtools = await (await profile.context()).newCDPSession(tab.page);
  const origin = site.url;

  await devtools.send("Storage.overrideQuotaForOrigin", { origin, quotaSize: 600_000 });
  const [older, newer] = await tab.call("tickets");
  await tab.call("open", "notes", older);
  const { keys, refused, ...refusal } = await tab.call("putUntilRefused");
  expect(refusal).toEqual({ code: "disk_full", message: expect.stringContaining("is full") });
  await devtools.send("Storage.overrideQuotaForOrigin", { origin, quotaSize: 1 });
  await other.call("open", "notes", newer);
  for (const each of [tab, other]) expect(await each.call("missing", [...keys, refused])).toEqual([refused]);
  await devtools.send("Storage.overrideQuotaForOrigin", { origin });
  await tab.call("put", refused, "now");
  expect(await other.call("follow", keys.length + 1)).toBe(keys.length + 1);

  // Cleared while it is open: a subscriber learns it without a write.
  const following = other.call("follow", -1).catch((error: unknown) => error);
  await devtools.send("Storage.clearDataForOrigin", { origin, storageTypes: "indexeddb" });
  expect(await following).toMatchObject(LOST);
  await expect(tab.call("put", "a", "1")).rejects.toMatchObject(LOST);
  await expect(tab.call("read", refused)).rejects.toMatchObject(LOST);
  for (const each of [tab, other]) await each.call("close");
  await expect(tab.call("open", "notes")).rejects.toMatchObject(LOST);

  // Evicted between two visits.
  const { id } = await tab.call("open", "notes");
  await tab.reload();
  await devtools.send("Storage.clearDataForOrigin", { origin, storageTypes: "indexeddb" });
  await expect(tab.call("open", "notes")).rejects.toMatchObject(LOST);
  expect((await tab.call("open", "notes")).id).not.toBe(id);

  // A connection that ends while the data is intact is made again, but not to a later replica.
  await tab.call("breakConnections");
  await tab.call("put", "a", "1");
  await tab.call("breakConnections");
  await other.call("remove", "notes");
  await other.call("open", "notes");
  await expect(tab.call("put", "b", "2")).rejects.toMatchObject(LOST);
  expect((await other.call("state")).entryCount).toBe(0);

  await tab.call("remove", "notes");
  await expect(other.call("put", "a", "1")).rejects.toMatchObject(LOST);
});

browserTest("a copy takes newer tickets, and refuses what it cannot use", async (browsers) => {
  const [site, profile] = await Promise.all([browsers.site<typeof Page>(SCRIPT), browsers.profile()]);
  const tab = await profile.open(site);
  const [older, newer] = await tab.call("tickets");
  const [foreign] = await tab.call("tickets");
  const first = await tab.call("open", "notes", older);
  await tab.call("put", "unsynchronized", "1");
  await tab.call("close");
  const second = await tab.call("open", "notes", newer);
  expect([second.id, second.author === first.author]).toEqual([first.id, false]);
  await expect(tab.call("open", "notes", foreign)).rejects.toMatchObject({ code: "conflict" });
  await expect(tab.call("open", "notes", "aspendoc")).rejects.toMatchObject({ code: "invalid_request" });
  await expect(tab.call("open", "")).rejects.toMatchObject({ code: "invalid_request" });

  // Visits without a change store nothing, also when a page opens the replica again before it has closed it.
  const counts = await tab.call("storedCounts", "notes");
  for (let visit = 0; visit < 5; visit += 1) {
    const [, again] = await Promise.all([tab.call("close"), tab.call("open", "notes")]);
    expect(again).toEqual(second);
  }
  expect(await tab.call("storedCounts", "notes")).toEqual(counts);
  expect(await tab.call("read", "unsynchronized")).toBe("1");

  // The browser keeps a commit of this size in a file of its own.
  await tab.call("writeLarge", "large", 50);
  for (let visit = 0; visit < 10; visit += 1) {
    await tab.call("close");
    await tab.call("open", "notes");
    expect((await tab.call("state")).entryCount).toBe(51);
  }

  await tab.call("upgradeFormat", "notes");
  const upgraded = { code: "unsupported", message: expect.stringContaining("newer release") };
  await expect(tab.call("put", "a", "1")).rejects.toMatchObject(upgraded);
  await expect(tab.call("open", "notes")).rejects.toMatchObject(upgraded);

  await tab.call("removeLocks");
  await expect(tab.call("open", "other")).rejects.toMatchObject({ message: expect.stringContaining("HTTPS") });
});
