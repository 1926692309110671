import type { KeyValueStore } from "@aspenjs/kv";
import { callFor, callTimes, inBatches, latencyMsOf } from "./harness/callers.ts";
import { quantile } from "./harness/statistics.ts";
import { formatRatio, printTable } from "./harness/table.ts";

export interface BesideWriterOptions {
  /** Number of keys that the writer sets in turn. */
  readonly keys: number;
  readonly callers: number;
  /** Each round has one phase without the disturbance, and one with it. */
  readonly rounds: number;
  /** The duration of each phase. */
  readonly seconds: number;
}

export type PhaseKind = "before" | "quiet" | "disturbed" | "afterwards";

interface Disturbance {
  readonly name: string;
  /** Runs until `isOver` returns true. */
  readonly run: (isOver: () => boolean) => Promise<unknown>;
  /**
   * Is called after each phase, while nothing is written. The phases `before` and `afterwards` are repeated until it
   * returns true, up to a limit. For other phases its result is ignored.
   */
  readonly observe?: (kind: PhaseKind) => Promise<boolean>;
}

const VALUE = new Uint8Array(256).fill(120);
const PAIRS_PER_WRITE = 500;
/** The writes of one phase before or after the measured rounds. Many callers share them, so that it takes seconds. */
const SETTLING_WRITES = 10_000;
const SETTLING_CALLERS = 256;
const SETTLING_PHASES_MAX = 20;

/**
 * Measures what a disturbance costs a writer. The writer runs throughout, and the disturbance runs in every second
 * phase. Prints the writer's latencies with and without it.
 */
export async function measureBesideWriter(
  store: KeyValueStore,
  { keys, callers, rounds, seconds }: BesideWriterOptions,
  { name, run, observe }: Disturbance,
): Promise<void> {
  const write = (position: number) => store.write({ kind: "set", key: `a/${(position * 7_919) % keys}`, value: VALUE });
  const writeOnePhase = (latenciesMs: number[]) =>
    callFor(callers, seconds * 1_000, async (position) => latenciesMs.push(await latencyMsOf(() => write(position))));
  const settle = async (kind: PhaseKind): Promise<void> => {
    for (let phase = 0; phase < SETTLING_PHASES_MAX; phase += 1) {
      await callTimes(SETTLING_CALLERS, SETTLING_WRITES, write);
      if ((await observe?.(kind)) !== false) return;
    }
  };

  const quietMs: number[] = [];
  const disturbedMs: number[] = [];
  await inBatches({ count: keys, size: PAIRS_PER_WRITE }, (positions) =>
    store.write({ kind: "setMulti", pairs: positions.map((position) => ({ key: `a/${position}`, value: VALUE })) }),
  );
  await settle("before");
  for (let round = 0; round < rounds; round += 1) {
    await writeOnePhase(quietMs);
    await observe?.("quiet");
    let isOver = false;
    const disturbance = run(() => isOver);
    await writeOnePhase(disturbedMs);
    isOver = true;
    await disturbance;
    await observe?.("disturbed");
  }
  if (observe !== undefined) await settle("afterwards");
  printLatencies(name, quietMs, disturbedMs);
}

function printLatencies(disturbance: string, quietMs: readonly number[], disturbedMs: readonly number[]): void {
  const rowOf = (title: string, latenciesMs: readonly number[]) => [
    `${title} ${disturbance}`,
    latenciesMs.length,
    ...[0.5, 0.99].map((share) => quantile(latenciesMs, share).toFixed(1)),
  ];
  printTable(["phases", "writes", "p50 ms", "p99 ms"], [rowOf("without", quietMs), rowOf("with", disturbedMs)]);
  console.log(`p99 of the writer: ${formatRatio(quantile(disturbedMs, 0.99), quantile(quietMs, 0.99))} times`);
}
