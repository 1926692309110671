import type { FoundPeer } from "@aspenjs/ports";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { describe, expect, test } from "vitest";
import { MemoryLan } from "../src/memory/memory-lan.ts";
import { discoveryCases } from "../src/testing/discovery-cases.ts";
import { advertisingHarness } from "./advertising-harness.ts";

describe("an in-memory local network", () => {
  for (const { name, run } of discoveryCases) {
    test(name, async () => {
      const clock = createVirtualClock();
      const lan = new MemoryLan(clock);
      const harness = advertisingHarness(clock, (peerId) => lan.createDiscovery({ peerId, clusterId: "c1" }));
      await clock.settle(run(harness));
    });
  }

  test("keeps two clusters apart", async () => {
    const clock = createVirtualClock();
    const lan = new MemoryLan(clock);
    const found: FoundPeer[] = [];
    for (const clusterId of ["c1", "c2"]) {
      const discovery = lan.createDiscovery({ peerId: clusterId, clusterId });
      discovery.setOwnAddresses(["/ip4/10.0.0.1/tcp/7600"]);
      await discovery.start((peer) => found.push(peer));
    }
    await clock.advance(60_000);
    expect(found).toEqual([]);
  });
});
