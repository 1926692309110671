import { createMemoryBlobStore } from "@aspenjs/blobs/memory";
import { SILENT_LOGGER } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { sleep } from "@aspenjs/runtime/internal";
import { expect, test } from "vitest";
import { BackgroundFaults } from "../../tasks/background-faults.ts";
import { BlobCollector } from "./blob-collector.ts";

test.each([
  [false, 500, 0, 1],
  [true, 500, 500, 0],
  [true, 60_000, 10_000, 1],
])(
  "a run with an upload (%s) and a scan of %i ms waits %i ms when it stops, and leaves %i unused blobs",
  async (hasUploaded, scanMs, stopMs, count) => {
    const clock = createVirtualClock();
    const store = createMemoryBlobStore({ clock, graceMs: 0, references: () => [] });
    await store.add(new Uint8Array(1));
    const scan = () => sleep(clock, scanMs).then(() => (references.isScanned = true));
    const references = { isScanned: false, scan, refresh() {} };
    const underWay = { isEmpty: !hasUploaded, releaseExpired() {} };
    const node = { state: { freshen() {} }, leader: () => 1, faults: new BackgroundFaults(SILENT_LOGGER) };
    const collector = new BlobCollector({
      ...node,
      clock,
      store,
      references,
      underWay,
      protectDocuments() {},
      graceMs: 0,
    });
    collector.start();
    await clock.advance(0);
    await clock.settle(collector.stop());
    expect([clock.nowMs(), store.list().length]).toEqual([stopMs, count]);
  },
);
