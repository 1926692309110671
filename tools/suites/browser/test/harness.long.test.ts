import { setTimeout } from "node:timers/promises";
import { expect } from "vitest";
import { browserTest } from "./browser-test.ts";
import type * as Page from "./harness.page.ts";

browserTest("a profile goes offline, keeps its storage over a restart, and reports errors", async (browsers) => {
  const site = await browsers.site<typeof Page>(new URL("harness.page.ts", import.meta.url));
  const [cluster, profile] = await Promise.all([browsers.cluster(), browsers.profile()]);
  const url = `ws://127.0.0.1:${cluster.addresses[0]?.split("/")[4]}`;
  let tab = await profile.open(site);

  expect(await tab.call("opens", url)).toBe(true);
  profile.goOffline();
  expect(await tab.call("whenClosed")).toBe("closed");
  await tab.call("remember", "kept");
  await profile.quit();

  tab = await profile.open(site);
  expect(await tab.call("recall")).toBe("kept");
  expect(await tab.call("opens", url)).toBe(false);
  await profile.goOnline();
  expect(await tab.call("opens", url)).toBe(true);

  await expect(tab.call("refuse")).rejects.toMatchObject({ message: "refused", code: "NO" });
  await tab.call("loseRejection");
  await expect.poll(() => profile.errors.length, { timeout: 30_000 }).toBe(1);
  expect(profile.errors.pop()?.message).toBe("lost");
});

browserTest(
  "a tab can go offline directly after it opens or reloads, although its script is slow",
  async (browsers) => {
    const site = await browsers.site<typeof Page>(new URL("harness.page.ts", import.meta.url));
    const profile = await browsers.profile();
    const context = await profile.context();
    await context.route(`${site.url}/page.js`, async (route) => {
      await setTimeout(1_000);
      await route.continue();
    });

    const tab = await profile.open(site);
    await context.setOffline(true);
    await tab.call("remember", "kept");
    await context.setOffline(false);

    await tab.reload();
    await context.setOffline(true);
    expect(await tab.call("recall")).toBe("kept");
  },
);
