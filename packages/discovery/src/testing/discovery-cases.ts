import { deepStrictEqual, ok, strictEqual, throws } from "node:assert/strict";
import { nodeLimits } from "@aspenjs/ports/internal";
import type { PeerDiscovery } from "@aspenjs/ports";
import type { AcceptanceCase } from "@aspenjs/ports/testing";
import { AspenError } from "@aspenjs/runtime";
import { eventually, FoundPeers, type DiscoveryHarness } from "./discovery-harness.ts";

/** Runs `use` with a started source and the peers that it has found. */
async function withSeeker(
  harness: DiscoveryHarness,
  use: (found: FoundPeers, seeker: PeerDiscovery) => Promise<void>,
): Promise<void> {
  const found = new FoundPeers();
  const seeker = await harness.create(harness.peers.seeker);
  try {
    await seeker.start(found.listener);
    await use(found, seeker);
  } finally {
    await seeker.stop();
    await harness.close();
  }
}

/** What every implementation of `PeerDiscovery` must do. */
export const discoveryCases: readonly AcceptanceCase<DiscoveryHarness>[] = [
  {
    name: "finds peers with their addresses, a source and an expiry in the future",
    run: (harness) =>
      withSeeker(harness, async (found) => {
        await harness.place(harness.peers.first, ["/ip4/10.1.0.1/tcp/7600", "/ip4/10.2.0.1/tcp/7600"]);
        await harness.place(harness.peers.second, ["/ip6/fd00::2/tcp/7600"]);
        await eventually(harness.clock, "both are found", () => {
          return found.last(harness.peers.first) !== undefined && found.last(harness.peers.second) !== undefined;
        });
        const addresses = found.last(harness.peers.first)?.addresses.toSorted();
        deepStrictEqual(addresses, ["/ip4/10.1.0.1/tcp/7600", "/ip4/10.2.0.1/tcp/7600"]);
        deepStrictEqual(found.last(harness.peers.second)?.addresses, ["/ip6/fd00::2/tcp/7600"]);
        for (const peer of found.all) {
          ok(peer.source !== "");
          ok(peer.expiresAtMs > harness.clock.nowMs());
        }
      }),
  },
  {
    name: "finds a peer that was there before the source started",
    run: async (harness) => {
      await harness.place(harness.peers.first, ["/ip4/10.1.0.1/tcp/7600"]);
      await withSeeker(harness, (found) =>
        eventually(harness.clock, "it is found", () => found.has(harness.peers.first, "/ip4/10.1.0.1/tcp/7600")),
      );
    },
  },
  {
    name: "reports the new address of a peer that has moved, and not the old one",
    run: (harness) =>
      withSeeker(harness, async (found) => {
        await harness.place(harness.peers.first, ["/ip4/10.1.0.1/tcp/7600"]);
        await eventually(harness.clock, "it is found", () => found.has(harness.peers.first, "/ip4/10.1.0.1/tcp/7600"));
        await harness.place(harness.peers.first, ["/ip4/10.1.0.99/tcp/7600"]);
        await eventually(harness.clock, "it has moved", () =>
          found.has(harness.peers.first, "/ip4/10.1.0.99/tcp/7600"),
        );
        deepStrictEqual(found.last(harness.peers.first)?.addresses, ["/ip4/10.1.0.99/tcp/7600"]);
      }),
  },
  {
    name: "reports as many addresses as a node may have, and refuses more of its own",
    run: (harness) =>
      withSeeker(harness, async (found, seeker) => {
        const addresses = Array.from(
          { length: nodeLimits.nodeAddressesMax },
          (_, host) => `/ip4/10.1.0.${host}/tcp/7600`,
        );
        await harness.place(harness.peers.first, addresses);
        await eventually(harness.clock, "it is found", () => found.last(harness.peers.first) !== undefined);
        deepStrictEqual(found.last(harness.peers.first)?.addresses.toSorted(), addresses.toSorted());
        const isRefusal = (error: unknown): boolean => AspenError.isCode(error, "invalid_request");
        throws(() => seeker.setOwnAddresses([...addresses, "/ip4/10.1.1.1/tcp/7600"]), isRefusal);
        throws(() => seeker.setOwnAddresses(["10.1.0.1:7600"]), isRefusal);
      }),
  },
  {
    name: "reports nothing after a stop, and can be stopped twice",
    run: (harness) =>
      withSeeker(harness, async (found, seeker) => {
        await harness.place(harness.peers.first, ["/ip4/10.1.0.1/tcp/7600"]);
        await eventually(harness.clock, "it is found", () => found.last(harness.peers.first) !== undefined);
        await seeker.stop();
        const before = found.all.length;
        await harness.place(harness.peers.second, ["/ip4/10.1.0.2/tcp/7600"]);
        await withSeeker(harness, (foundLater) =>
          eventually(harness.clock, "a new source finds it", () => foundLater.last(harness.peers.second) !== undefined),
        );
        strictEqual(found.all.length, before);
        await seeker.stop();
      }),
  },
];
