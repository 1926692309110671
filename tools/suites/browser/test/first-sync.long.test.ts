import { expect } from "vitest";
import { browserTest } from "./browser-test.ts";
import { createScene } from "./sync-scene.ts";

const ENTRY_COUNT = 10_000;
const BATCH_COUNT = 100;

browserTest(
  "a first synchronization of 10,000 entries checks their signatures off the main thread",
  async (browsers) => {
    const { site, remote, untilEqual } = await createScene(browsers, 3);
    for (let start = 0; start < ENTRY_COUNT; start += BATCH_COUNT) {
      const keys = Array.from({ length: BATCH_COUNT }, (_, index) => `notes/${start + index}`);
      await remote.write(keys.map((key) => ({ kind: "put", key, value: new TextEncoder().encode(key.padEnd(100)) })));
    }
    await remote.synchronize();
    const tab = await (await browsers.profile()).open(site);
    const { totalMs, longestMs, nativeChecks, entryCount } = await tab.call(
      "timeFirstSync",
      await remote.createTicket(),
    );
    console.log(
      `${entryCount} entries in ${totalMs.toFixed()} ms; the page was busy for ${longestMs.toFixed()} ms at most`,
    );
    await untilEqual([tab]);
    console.log(`${nativeChecks} signatures were checked by the browser`);
    expect(nativeChecks).toBeGreaterThanOrEqual(ENTRY_COUNT);
  },
);
