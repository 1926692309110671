import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { ReferencedBlobs } from "./referenced-blobs.ts";

function setUp() {
  const clock = createVirtualClock();
  const lastApplied = { index: 1 };
  let pageCount = 0;
  const machine = {
    appliedState: { lastApplied },
    get: () => ({}),
    scan: () => ({ entries: [], isTruncated: (pageCount += 1) < 3 }),
    apply: async ([{ index }]) => ((lastApplied.index = index), { kind: "applied", results: [] }),
  };
  const references = new ReferencedBlobs({ machine, clock, graceMs: 0 });
  const apply = (index) => references.observe().apply([{ index, payload: { kind: "blank" } }]);
  return { clock, lastApplied, references, apply };
}

test.each([
  ["before", true],
  ["during", false],
])("KY1: with a snapshot %s a scan, all references are known afterwards: %s", async (moment, isScanned) => {
  const { clock, lastApplied, references, apply } = setUp();
  if (moment === "before") lastApplied.index = 50;
  const scanning = Promise.allSettled([references.scan()]);
  await apply(51);
  await clock.settle(scanning);
  expect(references.isScanned).toBe(isScanned);
});

test("a scan ends when the node stops", async () => {
  const { clock, references } = setUp();
  const scanning = references.scan();
  references.stop();
  await expect(clock.settle(scanning)).rejects.toMatchObject({ code: "shutting_down" });
});
