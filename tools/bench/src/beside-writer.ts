import type { KeyValueStore } from "@aspenjs/kv";
import { inBatches, inParallel } from "./harness/callers.ts";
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
  readonly run: (isOver: () => boolean) => Promise<void>;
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
  const writeWhile = (writers: number, latenciesMs: number[], isWanted: (writes: number) => boolean) =>
    inParallel(writers, async (writer) => {
      for (let count = writer; isWanted(latenciesMs.length); count += writers) {
        const startMs = performance.now();
        await store.write({ kind: "set", key: `a/${(count * 7_919) % keys}`, value: VALUE });
        latenciesMs.push(performance.now() - startMs);
      }
    });
  const writeOnePhase = async (latenciesMs: number[]): Promise<void> => {
    const endMs = performance.now() + seconds * 1_000;
    await writeWhile(callers, latenciesMs, () => performance.now() < endMs);
  };
  const settle = async (kind: PhaseKind): Promise<void> => {
    for (let phase = 0; phase < SETTLING_PHASES_MAX; phase += 1) {
      await writeWhile(SETTLING_CALLERS, [], (writes) => writes < SETTLING_WRITES);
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
