import { drawRunOptions, type RunChoices, type RunMetrics } from "@aspenjs/simulation";
import { sumMetrics } from "@aspenjs/simulation/internal";
import { reportDifference } from "./difference-report.ts";
import { reportFailure } from "./failure-report.ts";
import type { StateKind } from "./state-directory.ts";
import { DETERMINISM, type SeedCrash, type SeedResult } from "./worker-message.ts";
import { crashText, simulateSeeds } from "./worker-pool.ts";

export interface SeedSearchOptions {
  readonly seeds: readonly number[];
  readonly workerCount: number;
  readonly isTwice: boolean;
  readonly stateKind: StateKind;
  readonly choices: RunChoices;
  readonly signal: AbortSignal;
}

/** Simulates all seeds, also after a violation, and reports the first violation. @returns whether all seeds passed */
export async function searchSeeds(options: SeedSearchOptions): Promise<boolean> {
  const { stateKind, seeds, choices, signal } = options;
  const startMs = performance.now();
  const progress = new Progress(seeds.length);
  const failed: SeedResult[] = [];
  let doneCount = 0;
  let crashCount = 0;
  let cpuMs = 0;
  let total: RunMetrics | undefined;
  const onResult = (result: SeedResult): boolean => {
    doneCount += 1;
    cpuMs += result.cpuMs;
    const { metrics } = result;
    if (metrics !== undefined) total = total === undefined ? metrics : sumMetrics(total, metrics);
    if (result.violation !== undefined) {
      progress.clear();
      failed.push(result);
      console.log(`seed ${result.seed}: ${result.violation.checker}: ${result.violation.message}`);
    }
    progress.show(doneCount, total?.virtualMs ?? 0, failed.length);
    return true;
  };
  const onCrash = (crash: SeedCrash): void => {
    crashCount += 1;
    progress.clear();
    console.log(crashText(crash));
  };
  await simulateSeeds({ ...options, onResult, onCrash });
  progress.clear();
  if (total !== undefined) {
    console.log(JSON.stringify(total, undefined, 2));
    const virtualMs = options.isTwice ? 2 * total.virtualMs : total.virtualMs;
    console.log(speedText(virtualMs, performance.now() - startMs, cpuMs, options.workerCount));
  }
  const [first] = failed;
  if (first !== undefined && !signal.aborted) await reportFirst(first, choices, stateKind);
  const interrupted = signal.aborted ? ", interrupted" : "";
  const crashed = crashCount === 0 ? "" : `, ${crashCount} crashes of the simulation`;
  console.log(`${doneCount} of ${seeds.length} seeds${interrupted}, ${failed.length} violations${crashed}`);
  return failed.length === 0 && doneCount === seeds.length;
}

async function reportFirst({ seed, violation }: SeedResult, choices: RunChoices, stateKind: StateKind): Promise<void> {
  // Ctrl-C gets its default action back, which ends the process, because shrinking here would starve a listener.
  process.removeAllListeners("SIGINT");
  const isDeterminism = violation?.checker === DETERMINISM;
  console.log(isDeterminism ? `comparing two runs of seed ${seed}` : `shrinking seed ${seed}`);
  const report = isDeterminism ? reportDifference : reportFailure;
  console.log(`written: ${await report(drawRunOptions(seed, choices), stateKind)}`);
}

function speedText(virtualMs: number, realMs: number, cpuMs: number, workerCount: number): string {
  const hours = (virtualMs / 3_600_000).toFixed(2);
  const perWorker = (virtualMs / realMs / workerCount).toFixed(0);
  const perCpu = (virtualMs / Math.max(1, cpuMs)).toFixed(0);
  return (
    `simulated ${hours} h in ${(realMs / 1_000).toFixed(1)} s with ${workerCount} workers: ` +
    `each ${perWorker} times faster than real time, ${perCpu} times by CPU time`
  );
}

const BAR_WIDTH = 30;
const TERMINAL_INTERVAL_MS = 100;
const PLAIN_INTERVAL_MS = 10_000;

/** Writes to standard error: a progress bar on a terminal, a line now and then elsewhere. */
class Progress {
  readonly #seedCount: number;
  readonly #startMs = performance.now();
  #shownMs = 0;
  #isShown = false;

  constructor(seedCount: number) {
    this.#seedCount = seedCount;
  }

  show(doneCount: number, virtualMs: number, violationCount: number): void {
    const nowMs = performance.now();
    const intervalMs = process.stderr.isTTY ? TERMINAL_INTERVAL_MS : PLAIN_INTERVAL_MS;
    if (nowMs - this.#shownMs < intervalMs && doneCount < this.#seedCount) return;
    this.#shownMs = nowMs;
    this.#isShown = true;
    const filled = Math.floor((BAR_WIDTH * doneCount) / this.#seedCount);
    const bar = "█".repeat(filled) + "░".repeat(BAR_WIDTH - filled);
    const perSecond = ((doneCount * 1_000) / Math.max(1, nowMs - this.#startMs)).toFixed(1);
    const hours = (virtualMs / 3_600_000).toFixed(2);
    const text = `${bar} ${doneCount}/${this.#seedCount} seeds, ${perSecond}/s, ${hours} h simulated, ${violationCount} violations`;
    process.stderr.write(process.stderr.isTTY ? `\r${text}\u001b[K` : `${text}\n`);
  }

  /** Erases the progress bar. It must be called before any other output. */
  clear(): void {
    if (this.#isShown && process.stderr.isTTY) process.stderr.write("\r\u001b[K");
    this.#isShown = false;
  }
}
