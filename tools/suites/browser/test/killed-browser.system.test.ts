import { expect } from "vitest";
import { browserTest } from "./browser-test.ts";
import type * as Page from "./killed-browser.page.ts";
import { createScene } from "./sync-scene.ts";

/**
 * The browser is killed after `count` acknowledged writes. A commit is usually faster than the signal, so one round delays the
 * commits. The others make the first segment, and merge it with a second one.
 */
const ROUNDS = [{ count: 2, commitDelayMs: 500 }, { count: 12 }, { count: 14 }];

browserTest("DI2, DV1: a browser that is killed while two tabs write loses no acknowledged write", async (browsers) => {
  const [{ remote, untilEqual }, site, profile] = await Promise.all([
    createScene(browsers, 1),
    browsers.site<typeof Page>(new URL("killed-browser.page.ts", import.meta.url)),
    browsers.profile(),
  ]);
  const acknowledged: string[] = [];
  const reopen = async (ticket?: string) => {
    const tab = await profile.open(site);
    await tab.call("open", ticket);
    const stored = await tab.call("examine");
    expect(acknowledged.filter((name) => !stored.includes(name))).toEqual([]);
    return tab;
  };

  for (const [round, { count, commitDelayMs }] of ROUNDS.entries()) {
    const ticket = round === 0 ? await remote.createTicket() : undefined;
    const tabs = await Promise.all([reopen(ticket), profile.open(site)]);
    await tabs[1].call("open");
    if (commitDelayMs !== undefined) for (const tab of tabs) await tab.call("delayCommits", commitDelayMs);
    const kill = await profile.prepareKill();
    const killed = Promise.withResolvers<void>();
    const lastCount = acknowledged.length + count;
    // The signal follows an acknowledgement at once, so that one which comes before its commit is noticed.
    await (
      await profile.context()
    ).exposeFunction("acknowledge", (name: string) => {
      if (acknowledged.push(name) === lastCount) killed.resolve(kill());
    });
    // The browser may end before a call has returned.
    const starting = Promise.allSettled(tabs.map((tab, number) => tab.call("writeForEver", `${round}/${number}`)));
    await Promise.all([killed.promise, starting]);
  }

  const tab = await reopen();
  await tab.call("write", "last/0");
  await tab.call("synchronize");
  await untilEqual([tab]);
  const keys = (await remote.list()).values.map(({ key }) => key);
  expect([...acknowledged, "last/0"].filter((name) => !keys.includes(`${name}:0`))).toEqual([]);
});
