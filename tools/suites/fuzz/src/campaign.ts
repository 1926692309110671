/**
 * A fuzzing campaign for one target. It runs the seeds and regressions first, and then mutations of every input that
 * reached new code. Now and then it runs one input of the largest size.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import { sample } from "fast-check";
import type { Coverage } from "./coverage.ts";
import { Examiner } from "./examiner.ts";
import { extremes } from "./extremes.ts";
import { isSameFailure, type Finding } from "./finding.ts";
import { minimized } from "./minimizer.ts";
import { nextInput } from "./next-input.ts";
import { SeededRandom } from "./seeded-random.ts";
import type { AnyTarget } from "./target.ts";

export interface CampaignOptions {
  readonly seed: number;
  readonly durationMs: number;
  /** The clock that measures the campaign's duration. The default is real time. */
  readonly nowMs?: () => number;
  readonly regressions: readonly Uint8Array[];
  /** The coverage that guides the search. Without it, inputs that reach new code do not join the corpus. */
  readonly coverage: Coverage | undefined;
  /** Tells whether an input also hangs without coverage counting, which makes a decoder many times slower. */
  readonly hangsUncounted?: (input: Uint8Array) => boolean;
  readonly isMinimizing: boolean;
  readonly findingsMax: number;
  readonly signal?: AbortSignal;
  /** Called with every input before it is decoded. */
  readonly onInput?: (input: Uint8Array) => void;
  readonly onProgress?: (progress: Progress) => void;
}

export interface Progress {
  readonly elapsedMs: number;
  readonly executions: number;
  readonly corpusSize: number;
  readonly blocks: number;
  readonly findings: readonly Finding[];
}

const BATCH_INPUTS = 256;
/** One full-size input runs per this many batches, because it takes as long as many small ones, which find more. */
const BATCHES_PER_EXTREME = 4;
const SAMPLED_VALUES = 48;
const PROGRESS_MS = 2_000;

export async function runCampaign(target: AnyTarget, options: CampaignOptions): Promise<Progress> {
  const campaign = new Campaign(target, options);
  await campaign.run();
  return campaign.progress;
}

class Campaign {
  readonly #target: AnyTarget;
  readonly #options: CampaignOptions;
  readonly #examiner: Examiner;
  readonly #random: SeededRandom;
  readonly #seeds: Uint8Array[] = [];
  readonly #found: Uint8Array[] = [];
  readonly #findings: Finding[] = [];
  readonly #nowMs: () => number;
  readonly #startedAtMs: number;
  #toldAtMs = performance.now();

  constructor(target: AnyTarget, options: CampaignOptions) {
    this.#target = target;
    this.#options = options;
    this.#examiner = new Examiner(target, options.onInput);
    this.#random = new SeededRandom(options.seed);
    this.#nowMs = options.nowMs ?? (() => performance.now());
    this.#startedAtMs = this.#nowMs();
  }

  get progress(): Progress {
    return {
      elapsedMs: this.#nowMs() - this.#startedAtMs,
      executions: this.#examiner.executions,
      corpusSize: this.#seeds.length + this.#found.length,
      blocks: this.#options.coverage?.blocks ?? 0,
      findings: this.#findings,
    };
  }

  async run(): Promise<void> {
    const { regressions, coverage } = this.#options;
    coverage?.add(coverage.take());
    this.#seeds.push(...this.#target.seeds(), ...(await this.#valuesAsBytes()));
    this.#examine([...this.#seeds, ...regressions]);
    coverage?.add(coverage.take());
    const largest = extremes(this.#target.frameBytesMax, this.#seeds[0] ?? new Uint8Array());
    for (let batches = 1; !this.#isOver(); batches += 1) {
      this.#runBatch();
      const extreme = batches % BATCHES_PER_EXTREME === 0 ? largest.next().value : undefined;
      if (extreme !== undefined) this.#examine([extreme]);
      this.#tell();
      await nextTurn();
    }
  }

  #isOver(): boolean {
    const { durationMs, findingsMax, signal } = this.#options;
    const isLate = this.#nowMs() - this.#startedAtMs >= durationMs;
    return isLate || this.#findings.length >= findingsMax || signal?.aborted === true;
  }

  #tell(): void {
    if (performance.now() - this.#toldAtMs < PROGRESS_MS) return;
    this.#toldAtMs = performance.now();
    this.#options.onProgress?.(this.progress);
  }

  async #valuesAsBytes(): Promise<readonly Uint8Array[]> {
    const { values, encode } = this.#target;
    if (values === undefined || encode === undefined) return [];
    const samples = await sample(values, { seed: this.#options.seed, numRuns: SAMPLED_VALUES });
    return samples.flatMap((value) => {
      const problem = this.#examiner.examineValue(value);
      if (problem !== undefined) this.#note(problem);
      return problem === undefined ? [Uint8Array.from(encode.write(value))] : [];
    });
  }

  #runBatch(): void {
    const { coverage } = this.#options;
    const corpus = { seeds: this.#seeds, found: this.#found };
    const batch = Array.from({ length: BATCH_INPUTS }, () => nextInput(this.#target, corpus, this.#random));
    const findings = this.#examine(batch);
    if (coverage === undefined || this.#isOver()) return;
    const taken = coverage.take();
    // A batch with a hang is not bisected for its new inputs, because the hang would repeat at every step.
    if (findings.some(({ kind }) => kind === "hang")) coverage.add(taken);
    else if (coverage.isNew(taken)) this.#keepNew(batch, coverage);
  }

  /** Runs halves of a batch again to find the inputs that reached new code. */
  #keepNew(inputs: readonly Uint8Array[], coverage: Coverage): void {
    this.#examiner.examine(inputs);
    const taken = coverage.take();
    if (!coverage.isNew(taken)) return;
    const [input, ...others] = inputs;
    if (others.length === 0) {
      coverage.add(taken);
      if (input !== undefined) this.#found.push(input);
      return;
    }
    const half = inputs.length >> 1;
    this.#keepNew(inputs.slice(0, half), coverage);
    this.#keepNew(inputs.slice(half), coverage);
  }

  #examine(inputs: readonly Uint8Array[]): readonly Finding[] {
    const findings = this.#examiner.examine(inputs);
    for (const finding of findings) this.#note(finding);
    return findings;
  }

  /** Records a finding, minimized if so configured, unless the same failure is known already. */
  #note(finding: Finding): void {
    if (this.#findings.some((known) => isSameFailure(known, finding))) return;
    if (finding.kind === "hang" && this.#options.hangsUncounted?.(finding.input) === false) return;
    this.#findings.push(this.#options.isMinimizing ? minimized(finding, this.#examiner) : finding);
  }
}
