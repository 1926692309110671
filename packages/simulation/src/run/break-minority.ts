import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import type { SimulatedNode } from "../cluster/simulated-node.ts";
import type { World } from "../cluster/world.ts";
import type { Route } from "../network/virtual-network.ts";

/**
 * Leaves a bare majority healthy. Each other node dies, or loses one or both directions to some nodes of the majority.
 * The cluster must still serve: half-connected nodes must not disturb the majority.
 *
 * @returns a function that heals everything
 */
export function breakMinority(world: World, random: SeededRandom): () => void {
  const nodes = [...world.nodes.values()];
  const voters = world.leader?.membership?.voters ?? [];
  const undamaged = random.shuffled(voters).filter((nodeId) => !world.node(nodeId).isDamaged);
  // Sometimes the leader is left with a single follower, so that it must step down. Random cuts seldom cause that.
  const stranded = voters.length > 3 && random.child("stranded").below(3) === 0 ? world.leader : undefined;
  undamaged.sort((left, right) => Number(left === stranded?.nodeId) - Number(right === stranded?.nodeId));
  const majorityIds = new Set(undamaged.slice(0, Math.floor(voters.length / 2) + 1));
  const majority = nodes.filter(({ nodeId }) => majorityIds.has(nodeId));
  const others = nodes.filter(({ nodeId }) => !majorityIds.has(nodeId));
  const dead = others.filter((node) => (stranded === undefined ? random.below(3) === 0 : node !== stranded));
  for (const node of dead) world.endProcess(node, "powerCut");
  const routes = others.flatMap((other) =>
    other === stranded
      ? majority.slice(1).flatMap(({ peerId }): Route[] => [
          [other.peerId, peerId],
          [peerId, other.peerId],
        ])
      : majority.flatMap((member) => drawCuts(random, other, member)),
  );
  const heal = world.network.cut(routes);
  world.trace.note("fault", "minority", `${[...majorityIds].join(", ")} stay healthy, ${routes.length} routes are cut`);
  return () => {
    heal();
    for (const node of dead) world.startAgain(node);
    world.trace.note("fault", "minority", "ends");
  };
}

function drawCuts(random: SeededRandom, { peerId }: SimulatedNode, member: SimulatedNode): readonly Route[] {
  const toMember: Route = [peerId, member.peerId];
  const fromMember: Route = [member.peerId, peerId];
  const both = [toMember, fromMember];
  return random.pick([both, both, both, [toMember], [fromMember], []]);
}
