import { documentStoreCases } from "@aspenjs/docs-crdt/testing";
import { expect } from "vitest";
import { browserTest } from "./browser-test.ts";
import type * as Page from "./storage.page.ts";

const SCRIPT = new URL("storage.page.ts", import.meta.url);
const WITH_BLOBS = { "content-security-policy": "default-src 'none'; script-src 'self'; connect-src blob:" };

browserTest("DS1, DS2: the acceptance suite passes on IndexedDB, however its segments are read", async (browsers) => {
  const passed = documentStoreCases.length;
  const profile = await browsers.profile();
  const tab = await profile.open(await browsers.site<typeof Page>(SCRIPT, { headers: WITH_BLOBS }));
  expect(await tab.call("runSuite", "usual")).toEqual({ passed, synchronousReads: 0 });
  const onDemand = await tab.call("runSuite", "small");
  expect(onDemand.passed).toBe(passed);
  expect(onDemand.synchronousReads).toBeGreaterThan(1);
  expect(await tab.call("readBehind")).toEqual([[1], [3]]);

  const strict = await profile.open(await browsers.site<typeof Page>(SCRIPT));
  // The one read is the attempt that the policy refuses.
  expect(await strict.call("runSuite", "small")).toEqual({ passed, synchronousReads: 1 });
  const inWorker = await strict.call("runSuiteInWorker");
  expect(inWorker.passed).toBe(passed);
  expect(inWorker.synchronousReads).toBeGreaterThan(1);

  expect(await strict.call("writeWithoutBlobs")).toBe(1);
  expect(await strict.call("read", "99")).toHaveLength(4_000);
});
