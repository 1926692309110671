import { createVirtualClock, SeededRandom, type VirtualClock } from "@aspenjs/runtime/deterministic";
import { describe, test } from "vitest";
import { createMemoryNetwork, type MemoryNetwork } from "../src/memory/memory-network.ts";
import { transportCases } from "../src/testing/transport-cases.ts";
import { OPEN_GATE, type TransportHarness } from "../src/testing/transport-harness.ts";

function createHarness(clock: VirtualClock, configure: (network: MemoryNetwork) => void): TransportHarness {
  const network = createMemoryNetwork({ clock, random: new SeededRandom(7) });
  configure(network);
  return {
    clock,
    create: (name, options = {}) => Promise.resolve(network.createTransport(name, { gate: OPEN_GATE, ...options })),
    crash: (endpoint) => network.crash(endpoint.localPeerId),
  };
}

const networks: readonly [string, (network: MemoryNetwork) => void][] = [
  ["without delays", () => {}],
  [
    "with delays, and writes that arrive in pieces",
    (network) => {
      network.setDelay({ kind: "uniform", minMs: 1, maxMs: 5 });
      network.setPieceBytesMax(5_000);
    },
  ],
];

describe.each(networks)("the in-memory transport %s", (_name, configure) => {
  for (const { name, run } of transportCases) {
    test(name, async () => {
      const clock = createVirtualClock();
      await clock.settle(run(createHarness(clock, configure)));
    });
  }
});
