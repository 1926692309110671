import type { SimulatedNode } from "../cluster/simulated-node.ts";
import type { World } from "../cluster/world.ts";
import { DRIFT_PPM_MAX } from "../machine/machine-clock.ts";
import { injected, INSTANT, type Fault } from "./fault.ts";

/** Clocks run at different rates. With leader leases the difference stays within the allowed drift. */
export const driftClocks: Fault = {
  name: "clock-drift",
  durationMsMin: 2_000,
  durationMsMax: 20_000,
  weight: 3,
  strike({ world }, random) {
    const bound = world.driftPpmMax ?? DRIFT_PPM_MAX;
    const nodes = [...world.nodes.values()];
    // In half of the cases one clock is slow and all others are fast, which is the worst case for leader leases.
    const odd = random.below(2) === 0 ? random.below(nodes.length) : undefined;
    const rates = nodes.map((_, position) => {
      if (odd !== undefined) return position === odd ? -bound : bound;
      return random.pick([-bound, 0, bound, random.between(-bound, bound)]);
    });
    return injected(
      `clocks are off by ${rates.join(", ")} ppm`,
      setRates(world, nodes, (_node, position) => rates[position] ?? 0),
    );
  },
};

/**
 * Makes this node's clock as slow as allowed and all others as fast, the worst case for leader leases. It does nothing
 * in runs without leader leases. Returns a function that undoes it.
 */
export function slowClock(world: World, slow: SimulatedNode): () => void {
  const bound = world.driftPpmMax;
  if (bound === undefined) return () => undefined;
  return setRates(world, [...world.nodes.values()], (node) => (node === slow ? -bound : bound));
}

function setRates(
  world: World,
  nodes: readonly SimulatedNode[],
  ratePpm: (node: SimulatedNode, position: number) => number,
): () => void {
  const ends = nodes.map((node, position) => {
    return node.machineClock.overrideRate(ratePpm(node, position), world.time.nowUs);
  });
  return () => {
    for (const end of ends) end(world.time.nowUs);
  };
}

export const jumpWallClock: Fault = {
  name: "clock-jump",
  ...INSTANT,
  weight: 1,
  strike({ world }, random) {
    const node = random.pick([...world.nodes.values()]);
    const byMs = random.between(-3_600_000, 3_600_000);
    node.machineClock.jumpWall(byMs);
    return injected(`the wall clock of node ${node.nodeId} jumps by ${byMs} ms`);
  },
};
