import { expect } from "vitest";
import { browserTest } from "./browser-test.ts";
import { createScene, PATIENCE } from "./sync-scene.ts";

const failure = (text: string) => ({ kind: "failed", message: expect.stringContaining(text) });
const LOST = failure("not synchronized are lost");

browserTest(
  "DI6: an idle page learns without a write that its copy, its ticket or its document is gone",
  async (browsers) => {
    const { site, cluster, remote } = await createScene(browsers, 1);
    const profile = await browsers.profile();
    const [tab, other] = await Promise.all([profile.open(site), profile.open(site)]);
    const devtools = await (await profile.context()).newCDPSession(tab.page);
    const clear = (storageTypes: string) =>
      devtools.send("Storage.clearDataForOrigin", { origin: site.url, storageTypes });
    const start = async (ticket: string): Promise<void> => {
      await tab.call("start", ticket);
      await tab.call("whenSynced");
    };
    await remote.put("title", "Trees");
    const ticket = await remote.createTicket();

    // Without a connection there are no comparisons, so only the events of the browser can tell.
    for (const isOffline of [false, true]) {
      for (const remove of [() => clear("indexeddb"), () => clear("all"), () => other.call("deleteReplica")]) {
        await start(ticket);
        if (isOffline) profile.goOffline();
        await remove();
        expect(await tab.call("nextFailure")).toEqual(LOST);
        await tab.call("close");
        await tab.call("deleteReplica");
        await profile.goOnline({ isSilent: true });
      }
    }

    await start(ticket);
    await other.call("start", await remote.createTicket({ ttlMs: 3_000 }));
    expect(await other.call("nextFailure")).toEqual(failure("the ticket of this copy expired at"));
    await expect(other.call("put", "late", "x")).rejects.toMatchObject({ code: "forbidden" });
    expect(await tab.call("state")).toEqual({ kind: "synced" });

    await cluster.client.documents.remove("notes");
    expect(await tab.call("nextFailure")).toEqual(failure("the document was deleted"));
    expect(await tab.call("readText", "title")).toBe("Trees");
  },
);

browserTest("a page that is no secure context gets a clear refusal, and can use a copy in memory", async (browsers) => {
  const { site, remote } = await createScene(browsers, 1);
  const profile = await browsers.profile();
  // The test answers for this host, so the name is never looked up.
  const origin = "http://insecure.test";
  await (
    await profile.context()
  ).route(`${origin}/**`, async (route) => {
    const response = await fetch(route.request().url().replace(origin, site.url));
    await route.fulfill({ contentType: response.headers.get("content-type") ?? "", body: await response.text() });
  });
  const tab = await profile.open<NonNullable<typeof site.exports>>(origin);
  const ticket = await remote.createTicket();
  await expect(tab.call("start", ticket)).rejects.toMatchObject({
    code: "unsupported",
    message: expect.stringContaining("over HTTPS or from localhost"),
  });
  await remote.write(Array.from({ length: 50 }, (_, at) => ({ kind: "put", key: `${at}`, value: Uint8Array.of(65) })));
  expect(await tab.call("startInMemory", ticket)).toEqual({ isSecureContext: false });
  await tab.call("put", "title", "Trees");
  await expect.poll(() => tab.call("state"), PATIENCE).toEqual({ kind: "synced" });
  expect([await tab.call("readText", "49"), await remote.get("title")]).toEqual(["A", expect.anything()]);
});
