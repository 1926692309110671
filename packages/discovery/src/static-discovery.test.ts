import type { PeerId } from "@aspenjs/ports";
import { createVirtualClock, type VirtualClock } from "@aspenjs/runtime/deterministic";
import { describe, expect, test } from "vitest";
import { StaticDiscovery } from "./static-discovery.ts";
import { discoveryCases } from "./testing/discovery-cases.ts";
import { SAMPLE_PEERS, type DiscoveryHarness } from "./testing/discovery-harness.ts";

/** All sources get the same list again whenever a case changes it. */
function sharedListHarness(clock: VirtualClock): DiscoveryHarness {
  const list = new Map<PeerId, readonly string[]>();
  const readers: StaticDiscovery[] = [];
  const texts = (): readonly string[] =>
    Array.from(list).flatMap(([peerId, addresses]) => addresses.map((address) => `${address}/p2p/${peerId}`));
  return {
    clock,
    peers: SAMPLE_PEERS,
    create: async () => {
      const discovery = new StaticDiscovery(texts());
      readers.push(discovery);
      return discovery;
    },
    place: async (peerId, addresses) => {
      list.set(peerId, addresses);
      for (const reader of readers) reader.setPeers(texts());
    },
    close: async () => {},
  };
}

describe("static discovery", () => {
  for (const { name, run } of discoveryCases) {
    test(name, async () => {
      const clock = createVirtualClock();
      await clock.settle(run(sharedListHarness(clock)));
    });
  }

  test.each([
    ["an address without a peer", "/ip4/10.0.0.1/tcp/7600"],
    ["a peer without an address", "/p2p/12D3KooWA"],
    ["text that is not an address", "10.0.0.1:7600"],
    ["an address with a line break", "/ip4/10.0.0.1\n/tcp/7600/p2p/12D3KooWA"],
  ])("refuses %s and quotes it", (_, text) => {
    expect(() => new StaticDiscovery([text])).toThrow(
      expect.objectContaining({ code: "invalid_request", message: expect.stringContaining(text) }),
    );
  });
});
