import { expect } from "vitest";
import { browserTest } from "./browser-test.ts";
import { checkPortableCores, CLOCK_EVENTS, type Call } from "./portable-checks.ts";
import type * as Page from "./portable.page.ts";

browserTest("the cores give the results of Node.js in a page, and the clock works in a worker", async (browsers) => {
  const site = await browsers.site<typeof Page>(new URL("portable.page.ts", import.meta.url));
  const tab = await (await browsers.profile()).open(site);
  await checkPortableCores(tab.call.bind(tab) as Call);
  expect(await tab.call("clockEventsInWorker")).toEqual(CLOCK_EVENTS);
  expect(await tab.call("failingAcceptanceCases")).toEqual([]);
  expect(await tab.call("casesThatNoticeLoss")).toBeGreaterThan(0);
});
