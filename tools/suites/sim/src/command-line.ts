import { availableParallelism } from "node:os";
import { drawRunOptions, type RunChoices } from "@aspenjs/simulation";
import { FAULT_POINTS, FAULTS } from "@aspenjs/simulation/internal";
import { Command, InvalidArgumentError, Option } from "commander";
import { CANARIES } from "./canaries.ts";
import { canaryTable, searchCanary, searchText, SEED_BUDGET, type CanarySearch } from "./canary-search.ts";
import { readArtifact } from "./failure-report.ts";
import { searchSeeds } from "./seed-search.ts";
import { replayRun, showRun } from "./show-run.ts";
import { STATE_KINDS, type StateKind } from "./state-directory.ts";
import { searchSuite, showSuite } from "./suite-search.ts";
import { SUITES, type SuiteName } from "./suites.ts";

interface RunFlags {
  readonly seed?: number;
  readonly replay?: string;
  readonly from: number;
  readonly seeds: number;
  readonly nodes?: number;
  readonly clients?: number;
  readonly seconds?: number;
  readonly everyday?: number;
  readonly faults?: readonly string[];
  readonly state: StateKind;
  readonly workers: number;
  readonly twice: boolean;
  readonly trace: boolean;
  readonly keep: boolean;
}

type SuiteFlags = Pick<RunFlags, "seed" | "from" | "seeds" | "workers" | "twice" | "trace">;

const FAILED_EXIT_CODE = 1;
const SIGINT_EXIT_CODE = 130;

interface CanaryFlags {
  readonly from: number;
  readonly seeds: number;
  readonly finds: number;
  readonly only?: readonly string[];
  readonly workers: number;
}

const EXIT_CODES = `
Exit code: 0 if all runs passed, 1 if one failed, 2 for wrong arguments, 130 if interrupted.
With --replay: 0 if the result is as recorded, also for a recorded failure; 1 otherwise.`;

/** Creates the command line of `pnpm sim`. It throws `CommanderError` for wrong arguments, and sets the exit code. */
export function createCommandLine(): Command {
  const program = new Command("sim")
    .description("Simulates whole clusters. A seed decides everything that happens.")
    .enablePositionalOptions()
    .exitOverride()
    .option("--seed <n>", "simulate one seed in this process", parseWholeNumber)
    .option("--replay <file>", "repeat the run of an artifact, with its state kind")
    .option("--from <n>", "first seed", parseWholeNumber, 1)
    .option("--seeds <n>", "number of seeds", parsePositive, 100)
    .option("--nodes <n>", "initial number of nodes: 1 to 9", parseWholeNumber)
    .option("--clients <n>", "number of clients", parseWholeNumber)
    .option("--seconds <n>", "virtual seconds of the chaos phase: many faults at the same time", parseWholeNumber)
    .option("--everyday <n>", "virtual seconds of the everyday phase: one fault at a time", parseWholeNumber)
    .option("--faults <names>", "only these faults, separated by commas; none: no faults", parseFaultNames)
    .addOption(new Option("--state <kind>", "where nodes keep their state").choices(STATE_KINDS).default("memory"))
    .option("--workers <n>", "number of processes", parsePositive, availableParallelism())
    .option("--twice", "simulate each seed twice and compare the traces", false)
    .option("--trace", "with --seed or --replay: print the trace", false)
    .option("--keep", "with --seed: write an artifact and a timeline even if the run passes", false)
    .addHelpText("after", `\nFaults: ${FAULTS.map(({ name }) => name).join(", ")}, ${FAULT_POINTS}\n${EXIT_CODES}`)
    .action(async (flags: RunFlags) => {
      // `??=` keeps the exit code that Ctrl-C may have set already.
      if (!(await simulate(flags, program))) process.exitCode ??= FAILED_EXIT_CODE;
    });
  for (const suite of Object.keys(SUITES) as SuiteName[]) {
    program
      .command(suite)
      .description(SUITES[suite].description)
      .option("--seed <n>", "simulate one seed in this process", parseWholeNumber)
      .option("--from <n>", "first seed", parseWholeNumber, 1)
      .option("--seeds <n>", "number of seeds", parsePositive, 100)
      .option("--workers <n>", "number of processes", parsePositive, availableParallelism())
      .option("--twice", "simulate each seed twice and compare the traces", false)
      .option("--trace", "with --seed: print the trace", false)
      .action(async (flags: SuiteFlags) => {
        if (!(await simulateSuite(suite, flags))) process.exitCode ??= FAILED_EXIT_CODE;
      });
  }
  program
    .command("canaries")
    .description("plant one bug after another and count the seeds until it is found")
    .option("--from <n>", "first seed", parseWholeNumber, 1)
    .option("--seeds <n>", "maximal number for each bug", parsePositive, SEED_BUDGET)
    .option("--finds <n>", "go on until this many seeds have found each bug, to measure its rate", parsePositive, 1)
    .option("--only <names>", "only these bugs, separated by commas", parseCanaryNames)
    .option("--workers <n>", "number of processes", parsePositive, availableParallelism())
    .action(async ({ from, seeds, finds, only, workers }: CanaryFlags) => {
      const chosen = CANARIES.filter(({ name }) => only?.includes(name) ?? true);
      const options = { firstSeed: from, seedsMax: seeds, findsMax: finds, workerCount: workers };
      const searches: CanarySearch[] = [];
      for (const canary of chosen) {
        const search = await searchCanary(canary, options);
        console.error(searchText(search));
        searches.push(search);
      }
      console.log(canaryTable(searches));
      if (searches.some((search) => search.finds.length === 0)) process.exitCode = FAILED_EXIT_CODE;
    });
  return program;
}

/** @returns whether all runs passed */
async function simulate(flags: RunFlags, program: Command): Promise<boolean> {
  const { replay, seed, from, seeds } = flags;
  if (replay !== undefined) {
    return replayRun(
      validArgument(program, () => readArtifact(replay)),
      flags.trace,
    );
  }
  const choices: RunChoices = {
    nodeCount: flags.nodes,
    clientCount: flags.clients,
    chaosMs: millisecondsOf(flags.seconds),
    everydayMs: millisecondsOf(flags.everyday),
    faults: flags.faults,
  };
  if (seed !== undefined) {
    return showRun({
      options: validArgument(program, () => drawRunOptions(seed, choices)),
      stateKind: flags.state,
      isTraced: flags.trace,
      isKept: flags.keep,
    });
  }
  // The options are validated with the last seed only: if that is in range, all earlier ones are.
  validArgument(program, () => drawRunOptions(from + seeds - 1, choices));
  return searchSeeds({
    seeds: Array.from({ length: seeds }, (_, position) => from + position),
    workerCount: flags.workers,
    isTwice: flags.twice,
    stateKind: flags.state,
    choices,
    signal: interruption(),
  });
}

/** @returns whether all runs passed */
function simulateSuite(suite: SuiteName, { seed, from, seeds, workers, twice, trace }: SuiteFlags): Promise<boolean> {
  if (seed !== undefined) return showSuite(suite, seed, trace);
  return searchSuite({
    suite,
    seeds: Array.from({ length: seeds }, (_, position) => from + position),
    workerCount: workers,
    isTwice: twice,
    signal: interruption(),
  });
}

/** Returns a signal that aborts on Ctrl-C, which also sets the exit code. */
function interruption(): AbortSignal {
  const stopping = new AbortController();
  process.once("SIGINT", () => {
    process.exitCode = SIGINT_EXIT_CODE;
    stopping.abort();
  });
  return stopping.signal;
}

/**
 * Calls `read`. An error with a `code` stems from the arguments, so it is printed as a usage error, without a stack.
 */
function validArgument<Value>(program: Command, read: () => Value): Value {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof Error && "code" in error)) throw error;
    return program.error(`error: ${error.message}`);
  }
}

function parseWholeNumber(text: string): number {
  const value = Number(text);
  if (!/^\d+$/.test(text) || !Number.isSafeInteger(value)) throw new InvalidArgumentError("a whole number is expected");
  return value;
}

function millisecondsOf(seconds: number | undefined): number | undefined {
  return seconds === undefined ? undefined : seconds * 1_000;
}

function parsePositive(text: string): number {
  const count = parseWholeNumber(text);
  if (count === 0) throw new InvalidArgumentError("at least one is needed");
  return count;
}

function parseFaultNames(text: string): readonly string[] {
  return text === "none" ? [] : parseNames(text, [...FAULTS, { name: FAULT_POINTS }]);
}

function parseCanaryNames(text: string): readonly string[] {
  return parseNames(text, CANARIES);
}

function parseNames(text: string, items: readonly { readonly name: string }[]): readonly string[] {
  const names = text.split(",");
  const unknown = names.filter((name) => !items.some((item) => item.name === name));
  if (unknown.length > 0) throw new InvalidArgumentError(`unknown: ${unknown.join(", ")}`);
  return names;
}
