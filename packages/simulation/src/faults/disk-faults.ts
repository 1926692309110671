import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import type { SimulatedNode } from "../cluster/simulated-node.ts";
import type { World } from "../cluster/world.ts";
import { injected, INSTANT, SKIPPED, type Fault } from "./fault.ts";
import { pickRunning } from "./process-faults.ts";

export const slowDisk: Fault = {
  name: "slow-disk",
  durationMsMin: 500,
  durationMsMax: 8_000,
  weight: 3,
  strike({ world }, random) {
    const node = random.pick([...world.nodes.values()]);
    const syncUsMax = 20_000 + random.below(2_500_000);
    const undo = node.overridePace({ syncUsMin: syncUsMax >> 3, syncUsMax, workUsMax: random.below(100_000) });
    return injected(`node ${node.nodeId} needs up to ${syncUsMax} us for a sync`, undo);
  },
};

/** Makes the next sync of a node's log fail, which stops the node. It restarts when the fault ends. */
export const failLogSync: Fault = {
  name: "log-sync-failure",
  durationMsMin: 200,
  durationMsMax: 5_000,
  weight: 1,
  strike({ world }, random) {
    const node = pickRunning(world, random);
    if (node === undefined) return SKIPPED;
    const code = random.below(2) === 0 ? "io_failed" : "disk_full";
    node.logDisk.failNextSync(code);
    return injected(`the next sync of the log of node ${node.nodeId} fails, ${code}`, () => world.startAgain(node));
  },
};

export const failStateDisk: Fault = {
  name: "state-disk-failure",
  durationMsMin: 200,
  durationMsMax: 5_000,
  weight: 1,
  strike({ world }, random) {
    const node = pickRunning(world, random);
    if (node === undefined) return SKIPPED;
    const code = random.below(2) === 0 ? "io_failed" : "disk_full";
    const repair = node.stateDisk.breakDown(code);
    if (repair === undefined) return SKIPPED;
    return injected(`nothing can be written to the state of node ${node.nodeId}, ${code}`, repair, () =>
      world.startAgain(node),
    );
  },
};

/** A bit of the stored log flips. The node must notice it when it reads the entry, and has to be replaced. */
export const rotBit: Fault = {
  name: "bit-rot",
  ...INSTANT,
  weight: 1,
  strike({ world, operator }, random) {
    const node = pickDispensable(world, operator.isSettled, random);
    if (node === undefined) return SKIPPED;
    const { logDisk } = node;
    const indexes = logDisk.entryIndexes;
    const index = indexes.length === 0 ? undefined : random.pick(indexes);
    const rowBytes = index === undefined ? undefined : logDisk.rowByteLength(index);
    if (index === undefined || rowBytes === undefined) return SKIPPED;
    logDisk.flipEntryBit(index, random.below(rowBytes * 8));
    node.isDamaged = true;
    return injected(`a bit of entry ${index} of node ${node.nodeId} flips`);
  },
};

/** The machine is destroyed, and its node has to be replaced. */
export const loseMachine: Fault = {
  name: "machine-loss",
  ...INSTANT,
  weight: 1,
  strike({ world, operator }, random) {
    const node = pickDispensable(world, operator.isSettled, random);
    if (node === undefined) return SKIPPED;
    world.lose(node);
    return injected(`node ${node.nodeId} is lost for good`);
  },
};

/** The machine restarts with empty disks. Its node must refuse to take part, because it has forgotten its votes. */
export const wipeMachine: Fault = {
  name: "machine-wiped",
  ...INSTANT,
  weight: 1,
  strike({ world, operator }, random) {
    const node = pickDispensable(world, operator.isSettled, random);
    if (node?.process === undefined) return SKIPPED;
    world.endProcess(node, "powerCut");
    node.isDamaged = true;
    node.logDisk.erase();
    world.startAgain(node);
    return injected(`node ${node.nodeId} comes back with empty disks`);
  },
};

/** Picks a voter that the cluster can lose for good. Returns `undefined` unless all nodes know the same membership. */
function pickDispensable(world: World, isSettled: boolean, random: SeededRandom): SimulatedNode | undefined {
  const nodes = [...world.nodes.values()];
  if (!isSettled || nodes.some((node) => node.isDamaged && world.isMember(node.nodeId))) return undefined;
  const memberships = world.memberships();
  const [first] = memberships;
  const text = JSON.stringify(first);
  if (first === undefined || memberships.some((membership) => JSON.stringify(membership) !== text)) return undefined;
  if (first.outgoingVoters.length > 0 || first.voters.length < 3) return undefined;
  return random.pick(first.voters.map((nodeId) => world.node(nodeId)));
}
