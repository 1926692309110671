import { expect } from "vitest";
import { browserTest } from "./browser-test.ts";
import { createScene, MIB, PATIENCE } from "./sync-scene.ts";

/** The promise to users, from the moment that both browsers are online. */
const EQUAL_MS_MAX = 5_000;

browserTest(
  "two profiles edit offline, one restarts, and all copies become equal to the cluster's within 5 s",
  async (browsers) => {
    const { site, cluster, remote, untilEqual } = await createScene(browsers, 3);
    const [ada, ben] = await Promise.all([browsers.profile(), browsers.profile()]);
    const [first, second] = await Promise.all([ada.open(site), ben.open(site)]);
    const sockets: { isClosed(): boolean; url(): string }[] = [];
    first.page.on("websocket", (socket) => sockets.push(socket));
    await remote.put("title", "Trees");
    for (const tab of [first, second]) await tab.call("start", await remote.createTicket());
    await untilEqual([first, second]);

    ada.goOffline();
    ben.goOffline();
    // As on a real device, the browser reports it.
    for (const profile of [ada, ben]) await (await profile.context()).setOffline(true);
    for (const tab of [first, second]) {
      await expect.poll(() => tab.call("state"), PATIENCE).toMatchObject({ kind: "offline" });
    }
    await first.call("put", "ada", "Aspen");
    await second.call("put", "ben", "Birch");
    await second.call("putLarge", "photo", 1, 3 * MIB);
    await remote.put("cluster", "Cedar");
    await ben.quit();
    const reopened = await ben.open(site);
    await (await ben.context()).setOffline(true);
    await reopened.call("start");
    await expect.poll(() => reopened.call("state"), PATIENCE).toMatchObject({ kind: "offline" });
    expect(await reopened.call("readText", "ben")).toBe("Birch");
    expect([await remote.get("ada"), await first.call("readText", "cluster")]).toEqual([undefined, undefined]);

    await Promise.all([ada.goOnline(), ben.goOnline()]);
    const startMs = performance.now();
    await untilEqual([first, reopened], EQUAL_MS_MAX);
    const equalMs = performance.now() - startMs;
    expect((await remote.list()).values.map(({ key }) => key)).toEqual(["ada", "ben", "cluster", "photo", "title"]);
    expect(await first.call("hasLarge", "photo", 1, 3 * MIB)).toBe(true);
    console.log(
      `equal after ${equalMs.toFixed()} ms, the content of 3 MiB after ${(performance.now() - startMs).toFixed()} ms`,
    );

    // The member in use dies with a change that may have reached no other member.
    await first.call("putLarge", "film", 2, MIB);
    await first.call("whenSynced");
    await expect.poll(() => sockets.filter((socket) => !socket.isClosed()).length, PATIENCE).toBe(1);
    const { port } = new URL(sockets.find((socket) => !socket.isClosed())?.url() ?? "");
    const used = [...cluster.processes.nodes.values()].filter(({ record }) =>
      record.addresses.join().includes(`/${port}/ws`),
    );
    expect(used).toHaveLength(1);
    await used[0]?.kill();
    await first.call("put", "after", "the crash");
    await first.call("whenSynced");
    await untilEqual([first, reopened]);
    expect(await reopened.call("hasLarge", "film", 2, MIB)).toBe(true);
  },
);
