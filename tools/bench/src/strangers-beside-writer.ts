import { fork } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { ProcessCluster } from "@aspenjs/e2e/process-cluster";
import type { AttackOrder, AttackReport } from "./attack.ts";
import {
  measureBesideWriter,
  type BesideWriterOptions,
  type BesideWriterReport,
  type PhaseKind,
} from "./beside-writer.ts";
import { MEMORY_PROBE_FLAGS, memoryOf, type NodeMemory } from "./node-memory.ts";

export interface PhaseMemory {
  readonly kind: PhaseKind;
  /** At the end of the phase, of each node. */
  readonly nodes: readonly NodeMemory[];
}

export interface StrangersBesideWriterReport extends BesideWriterReport {
  readonly attack: AttackReport;
  readonly phases: readonly PhaseMemory[];
}

const ATTACKER = fileURLToPath(new URL("./attacker.ts", import.meta.url));
const POLL_MS = 50;
/** Memory is level when the nodes have grown by no more than this over the last phases, on average. */
const LEVEL_PHASES = 4;
const LEVEL_MIB_MAX = 1;

/**
 * Unauthenticated peers flood the nodes from a process of their own, while the writer runs. They share the machine's
 * cores with the cluster. The memory of nodes grows under writes alone, up to a point: the flood begins when that is
 * reached, and the same writes continue without it afterwards.
 */
export async function measureStrangersBesideWriter(options: BesideWriterOptions): Promise<StrangersBesideWriterReport> {
  const cluster = await ProcessCluster.form(3, [], MEMORY_PROBE_FLAGS);
  const nodes = [...cluster.nodes.values()];
  const attacker = fork(
    ATTACKER,
    nodes.map((node) => node.address),
    { execArgv: ["--conditions=@aspenjs/source"], stdio: ["ignore", "ignore", "inherit", "ipc"] },
  );
  const phases: PhaseMemory[] = [];
  const observe = async (kind: PhaseKind): Promise<boolean> => {
    phases.push({ kind, nodes: await Promise.all(nodes.map((node) => memoryOf(node))) });
    return isLevel(phases.filter((phase) => phase.kind === kind));
  };
  try {
    const client = await cluster.connect({ deadlineMs: 30_000 });
    let attack: AttackReport | undefined;
    const attackUntil = async (isOver: () => boolean): Promise<void> => {
      attacker.send("attack" satisfies AttackOrder);
      while (!isOver()) await new Promise((resolve) => setTimeout(resolve, POLL_MS));
      const answer = once(attacker, "message");
      attacker.send("rest" satisfies AttackOrder);
      [attack] = (await answer) as [AttackReport];
    };
    const latencies = await measureBesideWriter(client.store, options, attackUntil, observe);
    if (attack === undefined) throw new Error("nothing was measured");
    return { ...latencies, attack, phases };
  } finally {
    attacker.kill();
    await cluster.close();
  }
}

/** Growth of each node. Its memory swings with the writes; a leak raises the lowest value. */
export function leftByStrangers(phases: readonly PhaseMemory[]): readonly number[] {
  const lowest = (kind: PhaseKind, position: number): number => {
    const last = phases.filter((phase) => phase.kind === kind).slice(-LEVEL_PHASES);
    return Math.min(...last.map(({ nodes }) => nodes[position]?.heldMib ?? Infinity));
  };
  const nodes = phases[0]?.nodes ?? [];
  return nodes.map((_node, position) => lowest("afterwards", position) - lowest("before", position));
}

function isLevel(phases: readonly PhaseMemory[]): boolean {
  const last = phases.slice(-LEVEL_PHASES).map(({ nodes }) => {
    return nodes.reduce((sum, { heldMib }) => sum + heldMib, 0) / nodes.length;
  });
  return last.length === LEVEL_PHASES && (last.at(-1) ?? 0) - Math.min(...last) < LEVEL_MIB_MAX;
}
