import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { traceText } from "../observation/trace.ts";
import { runScenario, type Scenario, type ScenarioOptions, type ScenarioReport } from "../scenario/run-scenario.ts";

/** With how many seeds a scenario runs as a test, and on which cluster. */
export interface SimulateOptions extends ScenarioOptions {
  /** Number of seeds, starting with 1. Default 10. The environment variable ASPEN_SIM_SEEDS overrides it. */
  readonly seeds?: number;
  readonly timeoutMs?: number;
}

const FOLDER = "docs/simulations";
const SEEDS_DEFAULT = 10;
const TIMEOUT_MS_DEFAULT = 120_000;
const LINES_SHOWN = 60;

/** The functions of a test framework, such as Vitest, with which scenarios are registered as tests. */
export interface TestFramework {
  readonly describe: (name: string, declare: () => void) => unknown;
  readonly test: (name: string, run: () => Promise<void>, timeoutMs: number) => unknown;
}

/** Declares one test for each seed of a scenario. */
export type Simulate = (name: string, options: SimulateOptions, scenario: Scenario) => void;

/**
 * Creates a function that declares scenarios as tests, with all checkers. A failing seed writes its trace to
 * `docs/simulations`, and its error contains the command that repeats it.
 */
export function createSimulate({ describe, test }: TestFramework): Simulate {
  return (name, options, scenario) => {
    describe(name, () => {
      for (const seed of chosenSeeds(options)) {
        const run = async (): Promise<void> => {
          const report = await runScenario(seed, scenario, options);
          if (report.violation !== undefined) throw failureOf(name, report);
        };
        test(`seed ${seed}`, run, options.timeoutMs ?? TIMEOUT_MS_DEFAULT);
      }
    });
  };
}

function chosenSeeds({ seeds = SEEDS_DEFAULT }: SimulateOptions): readonly number[] {
  const one = process.env["ASPEN_SIM_SEED"];
  if (one !== undefined) return [Number(one)];
  const count = Number(process.env["ASPEN_SIM_SEEDS"] ?? seeds);
  return Array.from({ length: count }, (_, position) => position + 1);
}

/**
 * Turns a test's name into a pattern for `vitest -t`, with dots for characters that are special in a shell or regex.
 */
function patternOf(name: string): string {
  return name.replaceAll(/[^\p{L}\p{N} ,:_-]/gu, ".");
}

function failureOf(name: string, report: ScenarioReport): Error {
  const { seed, violation, events } = report;
  const reproduce = `ASPEN_SIM_SEED=${seed} vitest run -t "${patternOf(name)}"`;
  const path = join(FOLDER, `${name.replaceAll(/[^a-z0-9]+/gi, "-")}-seed${seed}.json`);
  mkdirSync(FOLDER, { recursive: true });
  writeFileSync(path, `${JSON.stringify({ name, reproduce, ...report }, undefined, 2)}\n`);
  const lastEvents = events.slice(-LINES_SHOWN).map(traceText).join("\n");
  return new Error(
    `${violation?.checker}: ${violation?.message}\n\nrepeat: ${reproduce}\nfull trace: ${path}\n\n${lastEvents}\n\n${violation?.stack ?? ""}`,
  );
}
