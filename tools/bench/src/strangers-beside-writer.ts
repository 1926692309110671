import { setTimeout as sleep } from "node:timers/promises";
import type { NodeProcess } from "@aspenjs/e2e/process-cluster";
import { Command } from "commander";
import { AspenCluster } from "./harness/aspen-cluster.ts";
import type { Attacker } from "./attacker.ts";
import { measureBesideWriter, type BesideWriterOptions, type PhaseKind } from "./beside-writer.ts";
import { ChildProgram } from "./harness/child-program.ts";
import { wholeNumber } from "./harness/flags.ts";
import type { MemorySample } from "./memory-probe.ts";
import { untilReady } from "./harness/servers.ts";
import { mean, MIB } from "./harness/statistics.ts";
import { printTable } from "./harness/table.ts";

interface PhaseMemory {
  readonly kind: PhaseKind;
  /** The memory of each node at the end of the phase. */
  readonly nodes: readonly MemorySample[];
}

const MEMORY_PROBE_FLAGS = ["--expose-gc", `--import=${new URL("./memory-probe.ts", import.meta.url).href}`];
const POLL_MS = 50;
/** Time for calls that are under way to end. */
const SETTLE_MS = 1_000;
/** Memory counts as stable when the average node has grown by less than `LEVEL_BYTES_MAX` over this many phases. */
const LEVEL_PHASES = 4;
const LEVEL_BYTES_MAX = MIB;
const PHASE_NAMES = {
  before: "writes before",
  quiet: "writes alone",
  disturbed: "writes and floods",
  afterwards: "writes afterwards",
};

export const unauthenticatedCommand = new Command("unauthenticated")
  .alias("strangers")
  .description("what floods from unauthenticated peers cost a writer, phase by phase in one run")
  .option("--callers <n>", "concurrent writers", wholeNumber, 16)
  .option("--rounds <n>", "pairs of phases, without and with attacks", wholeNumber, 4)
  .option("--seconds <n>", "duration of each phase", wholeNumber, 10)
  .action(measureFloods);

/**
 * Unauthenticated peers flood the nodes from a process of their own, while the writer runs. They share the machine's
 * cores with the cluster. The memory of nodes grows under writes alone, up to a point: the flood begins when that is
 * reached, and the same writes continue without it afterwards.
 */
async function measureFloods(flags: Omit<BesideWriterOptions, "keys">): Promise<void> {
  await using cluster = await AspenCluster.start(3, MEMORY_PROBE_FLAGS);
  const addresses = cluster.nodes.map(({ address }) => address);
  await using attacker = new ChildProgram<Attacker>(new URL("./attacker.ts", import.meta.url), addresses);
  const phases: PhaseMemory[] = [];
  const observe = async (kind: PhaseKind): Promise<boolean> => {
    phases.push({ kind, nodes: await Promise.all(cluster.nodes.map(memoryOf)) });
    const last = lastPhases(phases, kind).map(({ nodes }) => mean(nodes.map(({ heldBytes }) => heldBytes)));
    return last.length === LEVEL_PHASES && (last.at(-1) ?? 0) - Math.min(...last) < LEVEL_BYTES_MAX;
  };
  const run = async (isOver: () => boolean): Promise<void> => {
    await attacker.call("start");
    while (!isOver()) await sleep(POLL_MS);
    await attacker.call("stop");
  };
  const { store } = await cluster.connect(30_000);
  await measureBesideWriter(store, { ...flags, keys: 1_000 }, { name: "floods", run, observe });
  const { halfOpenConnections, hugeFrames, requestsWithoutTicket, turnedAway } = await attacker.call("stop");
  console.log(`${halfOpenConnections} connections that never say who they are, ${hugeFrames} frames of 4 GiB`);
  console.log(`${requestsWithoutTicket} requests without a ticket, ${turnedAway} attempts that did not get so far\n`);
  printMemory(phases);
}

/** Makes the node collect its garbage, and returns the memory that it then reports. */
async function memoryOf(node: NodeProcess): Promise<MemorySample> {
  await sleep(SETTLE_MS);
  const before = lastSample(node)?.samples ?? 0;
  node.signal("SIGUSR2");
  return untilReady(node, async () => {
    const sample = lastSample(node);
    return sample !== undefined && sample.samples > before && sample;
  });
}

function lastSample(node: NodeProcess): MemorySample | undefined {
  const text = node.logLines.findLast((line) => line.includes('"msg":"memory"'));
  return text === undefined ? undefined : (JSON.parse(text) as MemorySample);
}

function lastPhases(phases: readonly PhaseMemory[], kind: PhaseKind): readonly PhaseMemory[] {
  return phases.filter((phase) => phase.kind === kind).slice(-LEVEL_PHASES);
}

function printMemory(phases: readonly PhaseMemory[]): void {
  const rows = phases.map(({ kind, nodes }) => [
    PHASE_NAMES[kind],
    nodes.map(({ heldBytes }) => (heldBytes / MIB).toFixed(1)).join(" / "),
    nodes.map(({ residentBytes }) => Math.round(residentBytes / MIB)).join(" / "),
  ]);
  printTable(["at the end of", "MiB in use by each node", "MiB resident"], rows);
  // The lowest sample is compared, because a node's memory swings with the writes, and only a leak raises the minimum.
  const lowestMib = (kind: PhaseKind, position: number): number =>
    Math.min(...lastPhases(phases, kind).map(({ nodes }) => nodes[position]?.heldBytes ?? Infinity)) / MIB;
  const left = phases[0]?.nodes.map((_, position) => lowestMib("afterwards", position) - lowestMib("before", position));
  console.log(`left by the floods, MiB of each node: ${left?.map((mib) => mib.toFixed(1)).join(" / ")}`);
}
