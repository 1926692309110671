import type { Route } from "playwright-core";
import { expect } from "vitest";
import { browserTest } from "./browser-test.ts";
import type * as Page from "./storage.page.ts";

const SCRIPT = new URL("storage.page.ts", import.meta.url);

browserTest("DI1, DI2: two tabs create one copy, write 1,000 entries each at once, and lose none", async (browsers) => {
  const [site, profile] = await Promise.all([browsers.site<typeof Page>(SCRIPT), browsers.profile()]);
  const tabs = await Promise.all([profile.open(site), profile.open(site)]);
  const [first, second] = await Promise.all(tabs.map((tab) => tab.call("open", "notes")));
  expect(second).toEqual(first);
  const seen = Promise.all(tabs.map((tab) => tab.call("follow", 2_000)));
  await Promise.all(tabs.map((tab, number) => tab.call("putMany", `tab ${number}`, 1_000)));
  expect(await seen).toEqual([2_000, 2_000]);
  const state = await tabs[0].call("state");
  expect(state.entryCount).toBe(2_000);
  expect(await tabs[1].call("state")).toEqual(state);

  await profile.quit();
  const later = await profile.open(site);
  expect(await later.call("open", "notes")).toEqual(first);
  expect(await later.call("state")).toEqual(state);
  const keys = Array.from({ length: 2_000 }, (_, number) => `tab ${number % 2}/${number >> 1}`);
  expect(await later.call("missing", keys)).toEqual([]);
});

browserTest("DI5: a tab that freezes or is closed in a write blocks no other, and loses nothing", async (browsers) => {
  const [site, profile] = await Promise.all([browsers.site<typeof Page>(SCRIPT), browsers.profile()]);
  const [steady, frozen] = await Promise.all([profile.open(site), profile.open(site)]);
  for (const tab of [steady, frozen]) await tab.call("open", "notes");
  const freezing = Promise.withResolvers<Route>();
  await frozen.page.route("**/freeze", (route) => freezing.resolve(route));
  const late = frozen.call("putFrozen", "frozen");
  const route = await freezing.promise;
  await steady.call("put", "steady", "x");
  await route.fulfill();
  await late;
  expect(await steady.call("follow", 2)).toBe(2);
  expect(await frozen.call("state")).toEqual(await steady.call("state"));
  await frozen.close();

  const acknowledged: string[] = [];
  // About the 40th write starts a segment.
  for (const count of [3, 36, 41]) {
    const tab = await profile.open(site);
    const enough = Promise.withResolvers<void>();
    await tab.page.exposeFunction("acknowledge", (key: string) => {
      acknowledged.push(key);
      if (key === `${count}/${count}`) enough.resolve();
    });
    await tab.call("open", "notes");
    await tab.call("putForEver", `${count}`);
    await enough.promise;
    await tab.close();
    await steady.call("put", `after ${count}`, "x");
    expect(await steady.call("missing", acknowledged)).toEqual([]);
  }
});

browserTest("DI1: many users of a name open it at once, and odd names stay apart", async (browsers) => {
  const [site, profile] = await Promise.all([browsers.site<typeof Page>(SCRIPT), browsers.profile()]);
  const tabs = await Promise.all([profile.open(site), profile.open(site)]);
  const crowds = await Promise.all(tabs.map((tab, number) => tab.call("openConcurrently", `tab ${number}`, 15)));
  expect(new Set(crowds.flat()).size).toBe(1);
  await tabs[0].call("open", "crowd");
  expect((await tabs[0].call("state")).entryCount).toBe(30);

  const names = ["a", "A", "a:values", "a%3Avalues", "a/b", " ", "-a", "__proto__", "\0", "木🌲", "n".repeat(10_000)];
  for (const name of names) {
    await tabs[0].call("open", name);
    await tabs[0].call("put", "name", name.padEnd(5_000));
    await tabs[0].call("close");
  }
  await tabs[0].call("remove", "a");
  for (const name of names) {
    await tabs[1].call("open", name);
    expect(await tabs[1].call("read", "name")).toBe(name === "a" ? undefined : name.padEnd(5_000));
    await tabs[1].call("close");
  }
});
