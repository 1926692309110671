import { browserTest } from "./browser-test.ts";
import type * as Page from "./client.page.ts";

browserTest("the client of a page passes the acceptance suite of stores", async (browsers) => {
  const site = await browsers.site<typeof Page>(new URL("client.page.ts", import.meta.url));
  const [cluster, profile] = await Promise.all([browsers.cluster(), browsers.profile()]);
  const tab = await profile.open(site);
  await tab.call("start", cluster.ticket());
  const registry = async (): Promise<string> => JSON.stringify(await cluster.client.listNodes());
  for (const [position, name] of (await tab.call("storeCaseNames")).entries()) {
    const before = await registry();
    try {
      await tab.call("runStoreCase", position);
    } catch (cause) {
      // The cases count revisions, and the node takes one for its registry once a minute.
      if ((await registry()) === before) throw new Error(name, { cause });
      await tab.call("runStoreCase", position);
    }
  }
});
