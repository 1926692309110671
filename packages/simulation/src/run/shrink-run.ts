/**
 * Makes a failing run smaller while the same checker still fails. Removes the everyday phase, faults after the
 * violation, other faults (delta debugging, Zeller and Hildebrandt 2002), and finally clients and groups of keys.
 */
import type { PlannedFault } from "../faults/fault-plan.ts";
import type { RunOptions } from "../options/run-options.ts";
import type { RunReport } from "./simulate-run.ts";

/** How to repeat a run, and how many repetitions shrinking may take. */
export interface ShrinkOptions {
  readonly simulate: (options: RunOptions) => Promise<RunReport>;
  readonly runsMax: number;
  readonly onSmaller?: (report: RunReport) => void;
}

/** The smallest failing run that was found, and how many runs it took. */
export interface ShrunkRun {
  readonly report: RunReport;
  readonly runs: number;
}

/** Looks for a smaller run that still fails, by repeating a failed one with fewer faults and less work. */
export async function shrinkRun(failing: RunReport, options: ShrinkOptions): Promise<ShrunkRun> {
  const shrinker = new Shrinker(failing, options);
  await shrinker.dropEverydayPhase();
  await shrinker.dropLaterFaults();
  await shrinker.dropFaults();
  await shrinker.simplify();
  return { report: shrinker.best, runs: shrinker.runs };
}

class Shrinker {
  readonly #options: ShrinkOptions;
  best: RunReport;
  runs = 0;

  constructor(failing: RunReport, options: ShrinkOptions) {
    this.best = failing;
    this.#options = options;
  }

  /**
   * Tries to drop the run's calm last phase, which most violations precede. Failing that, drops its needless faults.
   */
  async dropEverydayPhase(): Promise<void> {
    if (await this.#try({ ...this.best.options, everydayMs: 0, mishaps: [] })) return;
    for (let position = this.best.options.mishaps.length - 1; position >= 0; position -= 1) {
      await this.#try({ ...this.best.options, mishaps: this.best.options.mishaps.toSpliced(position, 1) });
    }
  }

  async dropLaterFaults(): Promise<void> {
    const { violation, options } = this.best;
    const endMs = (violation?.atUs ?? 0) / 1_000;
    await this.#try({ ...options, plan: options.plan.filter(({ atMs }) => atMs < endMs) });
  }

  async dropFaults(): Promise<void> {
    let pieces = 2;
    while (pieces <= this.best.options.plan.length && this.#mayRun) {
      const isSmaller = await this.#dropOnePiece(pieces);
      if (isSmaller) pieces = Math.max(2, pieces - 1);
      else if (pieces === this.best.options.plan.length) return;
      else pieces = Math.min(this.best.options.plan.length, pieces * 2);
    }
    if (this.best.options.plan.length === 1) await this.#try({ ...this.best.options, plan: [] });
  }

  async simplify(): Promise<void> {
    await this.#lower("clientCount", 1);
    await this.#lower("lockHolderCount", 0);
    await this.#lower("watcherCount", 0);
    if (this.best.options.groupCount > 1) await this.#try({ ...this.best.options, groupCount: 1 });
    if (this.best.options.nodeCount > 3) await this.#try({ ...this.best.options, nodeCount: 3 });
  }

  async #lower(count: "clientCount" | "lockHolderCount" | "watcherCount", min: number): Promise<void> {
    while (this.best.options[count] > min) {
      const { options } = this.best;
      if (!(await this.#try({ ...options, [count]: options[count] - 1 }))) return;
    }
  }

  get #mayRun(): boolean {
    return this.runs < this.#options.runsMax;
  }

  async #dropOnePiece(pieces: number): Promise<boolean> {
    const { plan } = this.best.options;
    for (let piece = 0; piece < pieces && this.#mayRun; piece += 1) {
      const from = Math.floor((piece * plan.length) / pieces);
      const to = Math.floor(((piece + 1) * plan.length) / pieces);
      const rest: readonly PlannedFault[] = [...plan.slice(0, from), ...plan.slice(to)];
      if (await this.#try({ ...this.best.options, plan: rest })) return true;
    }
    return false;
  }

  /** Runs with these options, and keeps them as the best so far if the same checker still fails. */
  async #try(options: RunOptions): Promise<boolean> {
    if (!this.#mayRun) return false;
    this.runs += 1;
    const report = await this.#options.simulate(options);
    if (report.violation === undefined || report.violation.checker !== this.best.violation?.checker) return false;
    this.best = report;
    this.#options.onSmaller?.(report);
    return true;
  }
}
