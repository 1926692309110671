import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { afterEach, expect, test, vi } from "vitest";
import { ClusterTracker } from "./cluster-tracker.ts";
import { Introductions } from "./introductions.ts";
import { Surveyor } from "./surveyor.ts";

afterEach(() => vi.restoreAllMocks());

test("each long outage gets one warning, and a short one none", async () => {
  const visit = { clusterId: "c", foundingId: "f", peerId: "a", peerIds: ["a"], members: [], isServing: true };
  vi.spyOn(Surveyor.prototype, "survey").mockImplementation(async () => ({ visits: [{ ...visit }], failures: [] }));
  vi.spyOn(Introductions.prototype, "ticket").mockReturnValue("");
  const clock = createVirtualClock();
  const warnings = [];
  const tracker = new ClusterTracker({
    clock,
    random: { below: () => 0, bytes: (length) => new Uint8Array(length) },
    warn: (error) => warnings.push(error),
  });
  await clock.settle(tracker.start({ connectedPeers: [], onPeerEvent() {} }, { clock }));
  const counts = [];
  for (const outageMs of [25_000, 120_000, 45_000]) {
    visit.isServing = false;
    await clock.advance(outageMs);
    visit.isServing = true;
    await clock.advance(15_000);
    counts.push(warnings.length);
  }
  expect(counts).toEqual([0, 1, 2]);
  expect(warnings[0]).toMatchObject({ code: "unavailable", message: expect.stringContaining("keeps trying") });
});
