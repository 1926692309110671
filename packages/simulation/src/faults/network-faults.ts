import type { PeerId } from "@aspenjs/ports";
import { ratio, type SeededRandom } from "@aspenjs/runtime/deterministic";
import type { World } from "../cluster/world.ts";
import type { MessageFaults } from "../network/lossy-transport.ts";
import type { Route } from "../network/virtual-network.ts";
import { slowClock } from "./clock-faults.ts";
import { injected, INSTANT, SKIPPED, type Fault, type FaultOutcome } from "./fault.ts";

function nodePeers(world: World): readonly PeerId[] {
  return [...world.nodes.values()].map(({ peerId }) => peerId);
}

/** Returns the peer ids of all nodes and live clients, so that a split also separates clients from nodes. */
function allPeers(world: World): readonly PeerId[] {
  const clients = world.clients.filter(({ process }) => process.isAlive);
  return [...nodePeers(world), ...clients.map(({ peerId }) => peerId)];
}

function between(left: readonly PeerId[], right: readonly PeerId[]): readonly Route[] {
  return left.flatMap((from) => right.flatMap((to) => [[from, to] as const, [to, from] as const]));
}

/** Cuts the routes. In one of three cases their connections are reset, and otherwise they only stall. */
function cut(world: World, random: SeededRandom, routes: readonly Route[], text: string): FaultOutcome {
  const { network } = world;
  if (random.below(3) === 0) {
    return injected(`${text}, connections reset`, network.sever(routes));
  }
  return injected(text, network.cut(routes));
}

export const isolateNode: Fault = {
  name: "isolate-node",
  durationMsMin: 200,
  durationMsMax: 8_000,
  weight: 3,
  strike({ world }, random) {
    const alone = random.pick(nodePeers(world));
    const others = nodePeers(world).filter((peerId) => peerId !== alone);
    return cut(world, random, between([alone], others), `${alone} is cut off from the other nodes`);
  },
};

/**
 * Cuts the leader off from the other nodes, while one client reads from it and others write to those nodes. Of more
 * than three nodes, one may stay with the leader. In runs with leader leases, the leader's clock is also slowed down.
 */
export const isolateLeader: Fault = {
  name: "isolate-leader",
  durationMsMin: 1_000,
  durationMsMax: 3_000,
  weight: 3,
  strike({ world, workload }, random) {
    const { leader } = world;
    if (leader === undefined) return SKIPPED;
    const others = nodePeers(world).filter((peerId) => peerId !== leader.peerId);
    const staying = others.length > 2 ? others.splice(random.below(others.length), random.below(2)) : [];
    workload.burst(leader);
    const endClockFault = slowClock(world, leader);
    const text = [`${leader.peerId}, the leader, is cut off`, ...staying].join(" with ");
    const outcome = cut(world, random, between([leader.peerId, ...staying], others), text);
    if (outcome.kind !== "injected") return outcome;
    return injected(outcome.text, endClockFault, () => outcome.undo?.());
  },
};

export const splitCluster: Fault = {
  name: "split-cluster",
  durationMsMin: 200,
  durationMsMax: 8_000,
  weight: 3,
  strike({ world }, random) {
    const peers = random.shuffled(allPeers(world));
    const size = 1 + random.below(peers.length - 1);
    const [left, right] = [peers.slice(0, size), peers.slice(size)];
    return cut(world, random, between(left, right), `${left.join(" ")} | ${right.join(" ")}`);
  },
};

/** Only one direction is cut: a node can send and not receive, or the other way round. */
export const cutOneWay: Fault = {
  name: "one-way-cut",
  durationMsMin: 200,
  durationMsMax: 8_000,
  weight: 3,
  strike({ world }, random) {
    const [from, ...others] = random.shuffled(nodePeers(world));
    if (from === undefined || others.length === 0) return SKIPPED;
    const cutOff = others.slice(0, 1 + random.below(others.length));
    const isReceiver = random.below(2) === 0;
    const routes = cutOff.map((to): Route => (isReceiver ? [to, from] : [from, to]));
    const text = isReceiver
      ? `${from} receives nothing from ${cutOff.join(" ")}`
      : `${from} cannot send to ${cutOff.join(" ")}`;
    return injected(text, world.network.cut(routes));
  },
};

/** Only one node connects the two halves. A stale leader may keep its followers on one side. */
export const bridgeCluster: Fault = {
  name: "bridge",
  durationMsMin: 500,
  durationMsMax: 8_000,
  weight: 2,
  strike({ world }, random) {
    const [bridge, ...others] = random.shuffled(nodePeers(world));
    if (bridge === undefined || others.length < 2) return SKIPPED;
    const size = 1 + random.below(others.length - 1);
    const [left, right] = [others.slice(0, size), others.slice(size)];
    return cut(
      world,
      random,
      between(left, right),
      `${left.join(" ")} and ${right.join(" ")} are connected only by ${bridge}`,
    );
  },
};

export const resetConnections: Fault = {
  name: "reset-connections",
  ...INSTANT,
  weight: 2,
  strike({ world }, random) {
    const [left, right] = random.shuffled(allPeers(world));
    if (left === undefined || right === undefined) return SKIPPED;
    world.network.reset(left, right);
    return injected(`connections between ${left} and ${right} break`);
  },
};

export const slowLink: Fault = {
  name: "slow-link",
  durationMsMin: 500,
  durationMsMax: 8_000,
  weight: 2,
  strike({ world }, random) {
    const [from, to] = random.shuffled(nodePeers(world));
    if (from === undefined || to === undefined) return SKIPPED;
    const { conditions } = world.network;
    const delayUsMin = 10_000 + random.below(200_000);
    const bytesPerMs = random.below(2) === 0 ? 0 : 5 + random.below(200);
    const quality = { ...world.quality, delayUsMin, delayUsMax: 2 * delayUsMin, bytesPerMs };
    return injected(
      `${from} to ${to} takes ${delayUsMin} us or twice that, ${bytesPerMs} bytes per ms`,
      conditions.overrideRouteQuality(from, to, quality),
    );
  },
};

/** Loses TCP segments and corrupts some writes on all routes. */
export const badNetwork: Fault = {
  name: "bad-network",
  durationMsMin: 500,
  durationMsMax: 6_000,
  weight: 2,
  strike({ world }, random) {
    const { conditions } = world.network;
    const loss = ratio(random.below(25), 100);
    const corruption = ratio(random.below(10), 1_000);
    const undo = conditions.overrideQuality({ ...world.quality, loss, corruption });
    const text = `${loss.numerator} % of segments lost, ${corruption.numerator} of 1,000 changed`;
    return injected(text, undo);
  },
};

/** Consensus messages are lost, duplicated and reordered. */
export const badMessages: Fault = {
  name: "bad-messages",
  durationMsMin: 500,
  durationMsMax: 8_000,
  weight: 3,
  strike({ world }, random) {
    const faults: MessageFaults = {
      loss: ratio(random.below(30), 100),
      duplication: ratio(random.below(30), 100),
      delay: ratio(random.below(50), 100),
      delayUsMax: 1_000 + random.below(400_000),
    };
    const { loss, duplication, delay } = faults;
    return injected(
      `${loss.numerator} % of messages lost, ${duplication.numerator} % duplicated, ${delay.numerator} % delayed`,
      world.messageFaults.add(faults),
    );
  },
};
