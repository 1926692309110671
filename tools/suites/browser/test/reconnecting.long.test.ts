import { setTimeout as sleep } from "node:timers/promises";
import type { CDPSession, Page as PlaywrightPage } from "playwright-core";
import { expect } from "vitest";
import { browserTest } from "./browser-test.ts";
import type * as Page from "./client.page.ts";

const SCRIPT = new URL("client.page.ts", import.meta.url);

interface PlaywrightInternals {
  readonly _connection: { toImpl(page: unknown): { delegate: { _mainFrameSession: { _client: CDPSession } } } };
}

/** Playwright keeps a page focused, so that Chromium never freezes it. Only its own session can undo that. */
function ownSessionOf(page: PlaywrightPage): Pick<CDPSession, "send"> {
  return (page as unknown as PlaywrightInternals)._connection.toImpl(page).delegate._mainFrameSession._client;
}

browserTest("a page misses no change through a failover, outages, dead sockets and a freeze", async (browsers) => {
  const [site, cluster, profile] = await Promise.all([
    browsers.site<typeof Page>(SCRIPT),
    browsers.cluster(3),
    browsers.profile(),
  ]);
  const { client } = cluster;
  const tab = await profile.open(site);
  await tab.call("start", await client.issueTicket({ access: "write" }));
  await tab.call("follow", "log/");
  const keys: string[] = [];
  const write = async (count: number): Promise<void> => {
    for (let written = 0; written < count; written += 1) {
      const key = `log/${String(keys.length).padStart(4, "0")}`;
      keys.push(key);
      await client.put(key, "v");
    }
  };
  const catchUp = async (after: string): Promise<void> => {
    const startMs = performance.now();
    await expect.poll(() => tab.call("followed"), { timeout: 60_000 }).toEqual({ changes: keys, mirrored: keys });
    console.log(`caught up ${Math.round(performance.now() - startMs)} ms after ${after}`);
    await tab.call("put", "seen", after);
  };

  await write(20);
  const [killed] = await Promise.all([cluster.killLeader(), write(100)]);
  await write(20);
  await catchUp("the failover");
  await killed.start();

  for (const isSilent of [false, true]) {
    profile.goOffline();
    await write(20);
    await sleep(2_000);
    await profile.goOnline({ isSilent });
    await catchUp(isSilent ? "an outage that ends without an event" : "an outage");
  }

  profile.stallConnections();
  await write(20);
  await profile.goOnline();
  await catchUp("a change of network that leaves dead sockets");

  await tab.call("takeLock", "editor", 8_000);
  const session = ownSessionOf(tab.page);
  await session.send("Emulation.setFocusEmulationEnabled", { enabled: false });
  await session.send("Page.setWebLifecycleState", { state: "frozen" });
  await write(20);
  const lock = await client.lock("editor", { signal: AbortSignal.timeout(60_000) });
  profile.stallConnections();
  await session.send("Page.setWebLifecycleState", { state: "active" });
  await catchUp("a freeze");
  expect([await tab.call("heldLockOnResume"), await tab.call("holdsLock")]).toEqual([false, false]);
  await lock.release();
});
