import { expect } from "vitest";
import { browserTest } from "./browser-test.ts";
import type * as Page from "./editing.page.ts";

const SCRIPT = new URL("editing.page.ts", import.meta.url);

type State = ReturnType<typeof Page.state>;

async function shows(tab: { call(name: "state"): Promise<State> }, expected: Partial<State>): Promise<void> {
  await expect.poll(() => tab.call("state"), { timeout: 20_000 }).toMatchObject(expected);
}

browserTest("two users edit one text and see each other's cursor, until one closes the page", async (browsers) => {
  const [site, cluster, first, second] = await Promise.all([
    browsers.site<typeof Page>(SCRIPT),
    browsers.cluster(3),
    browsers.profile(),
    browsers.profile(),
  ]);
  const { documents } = cluster.client;
  await documents.create("notes");
  const [ann, bo] = await Promise.all([first.open(site), second.open(site)]);
  await ann.call("open", "Ann", await documents.open("notes").createTicket());
  await bo.call("open", "Bo", await documents.open("notes").createTicket());
  await ann.call("type", "All ");
  await ann.call("addToList", "oak");
  await shows(bo, { text: "All ", people: ["Ann@4", "Bo@0"], shownEntryCount: 1 });
  await bo.call("type", "trees");
  await shows(ann, { text: "All trees", people: ["Ann@4", "Bo@9"] });

  second.goOffline();
  await Promise.all([shows(ann, { people: ["Ann@4"] }), shows(bo, { people: ["Bo@9"] })]);
  await second.goOnline();
  await Promise.all([ann, bo].map((tab) => shows(tab, { people: ["Ann@4", "Bo@9"], errors: [] })));

  // This tab has no connection of its own.
  const otherTab = await first.open(site);
  await otherTab.call("open", "Cy");
  await Promise.all([otherTab, bo].map((tab) => shows(tab, { people: ["Ann@4", "Bo@9", "Cy@0"] })));
  await bo.page.close();
  await Promise.all([ann, otherTab].map((tab) => shows(tab, { people: ["Ann@4", "Cy@0"], errors: [] })));
});

browserTest("DW5, DM5: tabs of one copy see each other offline, and a closing tab loses no edit", async (browsers) => {
  const [site, profile] = await Promise.all([browsers.site<typeof Page>(SCRIPT), browsers.profile()]);
  const [ann, bo] = await Promise.all([profile.open(site), profile.open(site)]);
  await Promise.all([ann.call("open", "Ann"), bo.call("open", "Bo")]);
  await shows(ann, { people: ["Ann@0", "Bo@0"] });
  await Promise.all([ann.call("typeMany", "a", 200), bo.call("typeMany", "b", 200)]);
  await shows(ann, { length: 400 });
  await shows(bo, { text: (await ann.call("state")).text });

  await bo.call("typeWhileLeaving", "!");
  await bo.page.close();
  await shows(ann, { length: 401, people: [expect.stringMatching(/^Ann/)], rescuedCount: 0, hasUnsavedEdits: false });

  const { text } = await ann.call("state");
  await ann.call("typeWhileLeaving", "?");
  await ann.reload();
  await ann.call("open", "Ann");
  await shows(ann, { text: `${text}?`, people: ["Ann@0"], rescuedCount: 0, errors: [] });

  await ann.call("typeWhileLeaving", "secret");
  await ann.reload();
  expect(await ann.call("remove")).toBe(0);
});

browserTest(
  "DM2: an edit that the full storage refuses is reported, and stored when there is room",
  async (browsers) => {
    const [site, profile] = await Promise.all([browsers.site<typeof Page>(SCRIPT), browsers.profile()]);
    const tab = await profile.open(site);
    const devtools = await (await profile.context()).newCDPSession(tab.page);
    await devtools.send("Storage.overrideQuotaForOrigin", { origin: site.url, quotaSize: 100_000 });
    await tab.call("open", "Ann");
    await tab.call("paste", 200_000);
    await shows(tab, { errors: ["disk_full"], hasUnsavedEdits: true });
    await devtools.send("Storage.overrideQuotaForOrigin", { origin: site.url });
    await shows(tab, { hasUnsavedEdits: false });
    await tab.reload();
    await tab.call("open", "Ann");
    await shows(tab, { length: 200_000, errors: [] });
  },
);
