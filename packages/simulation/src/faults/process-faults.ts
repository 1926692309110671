import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import type { CrashKind, SimulatedNode } from "../cluster/simulated-node.ts";
import type { World } from "../cluster/world.ts";
import { injected, INSTANT, SKIPPED, type Fault, type FaultOutcome, type Undo } from "./fault.ts";

const OPERATIONS_MAX = 60;

function runningNodes(world: World): readonly SimulatedNode[] {
  return [...world.nodes.values()].filter(({ process }) => process !== undefined);
}

export function pickRunning(world: World, random: SeededRandom): SimulatedNode | undefined {
  const running = runningNodes(world);
  return running.length === 0 ? undefined : random.pick(running);
}

function takeDown(world: World, nodes: readonly SimulatedNode[], kind: CrashKind): FaultOutcome {
  const restarts = nodes.map((node) => world.takeDown(node, kind));
  const names = nodes.map(({ nodeId }) => nodeId).join(", ");
  return injected(`${kind} ${names}`, () => restarts.forEach((restart) => restart()));
}

/** Kills the process of a random node, as `kill -9` does. */
export const killProcess: Fault = {
  name: "kill-process",
  durationMsMin: 10,
  durationMsMax: 4_000,
  weight: 4,
  strike({ world }, random) {
    const node = pickRunning(world, random);
    return node === undefined ? SKIPPED : takeDown(world, [node], "killed");
  },
};

/** The process dies between two operations, so that only some of its messages are sent. */
export const killMidway: Fault = {
  name: "kill-midway",
  durationMsMin: 10,
  durationMsMax: 4_000,
  weight: 4,
  strike({ world }, random) {
    const node = pickRunning(world, random);
    const process = node?.process;
    if (node === undefined || process === undefined) return SKIPPED;
    const operations = 1 + random.below(OPERATIONS_MAX);
    const kind = random.below(2) === 0 ? "killed" : "powerCut";
    let restart: Undo | undefined;
    let isOver = false;
    const cancel = process.killAfter(operations, () => {
      if (node.process !== process) return;
      restart = world.takeDown(node, kind);
      if (isOver) restart();
    });
    return injected(`node ${node.nodeId} dies after ${operations} operations`, () => {
      isOver = true;
      cancel();
      restart?.();
    });
  },
};

export const cutPower: Fault = {
  name: "power-cut",
  durationMsMin: 50,
  durationMsMax: 4_000,
  weight: 3,
  strike({ world }, random) {
    const node = pickRunning(world, random);
    return node === undefined ? SKIPPED : takeDown(world, [node], "powerCut");
  },
};

/** Cuts the power of all running nodes at once. */
export const cutAllPower: Fault = {
  name: "power-cut-everywhere",
  durationMsMin: 50,
  durationMsMax: 3_000,
  weight: 1,
  strike({ world }) {
    return takeDown(world, runningNodes(world), "powerCut");
  },
};

/** Pauses a node as SIGSTOP does, and resumes it later. Everything that became due meanwhile then happens late. */
export const pauseProcess: Fault = {
  name: "pause-process",
  durationMsMin: 300,
  durationMsMax: 6_000,
  weight: 3,
  strike({ world }, random) {
    const node = pickRunning(world, random);
    const process = node?.process;
    if (node === undefined || process === undefined) return SKIPPED;
    const resume = process.pause();
    world.trace.note("life", node.name, "paused");
    return injected(`node ${node.nodeId} is paused`, () => {
      const wasPaused = process.isPaused;
      resume();
      if (wasPaused && !process.isPaused) world.trace.note("life", node.name, "resumed");
    });
  },
};

/** Short pauses, such as a long garbage collection or swapping. */
export const stallProcess: Fault = { ...pauseProcess, name: "stall-process", durationMsMin: 5, durationMsMax: 250 };

/** Pauses a node and writes more data than its peers may queue for it. Their queues must stay within their limits. */
export const floodPaused: Fault = {
  name: "flood",
  durationMsMin: 1_500,
  durationMsMax: 4_000,
  // A flood takes long to simulate, so it is never drawn by weight, but scheduled separately in a few runs.
  weight: 0,
  strike(target, random) {
    target.workload.flood();
    return pauseProcess.strike(target, random);
  },
};

/** Kills a random client, even one with open calls or locks, and starts another in its place. */
export const killClient: Fault = {
  name: "kill-client",
  ...INSTANT,
  weight: 2,
  strike({ workload }, random) {
    const name = workload.replaceClient(random);
    return name === undefined ? SKIPPED : injected(`client ${name} dies`);
  },
};
