/**
 * Runs the tests; the last line is `N passed, N failed`, and `, N skipped` when tests were skipped.
 *
 *     node tools/test-runner/run-tests.ts [vitest arguments…]
 *     node tools/test-runner/run-tests.ts --search [--seconds N] [--seed N] [--start-within N] [--confirm] [vitest arguments…]
 *
 * With `--search` it runs the searches instead (`*.search.test.ts`), which share N seconds and begin with the seed N.
 * With `--start-within`, the seed decides their order, and those that have not started after N seconds are reported as
 * skipped. With `--confirm`, a failure counts only if it repeats with the same seed.
 */
import { existsSync, globSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SEARCH_SEED_VARIABLE, SEARCH_TIME_VARIABLE, searchSeed } from "@aspenjs/search";
import { runCommand } from "../workspace/run-command.ts";
import { START_LIMIT_VARIABLE } from "../search/src/start-limit.ts";
import { COUNTS_FILE_VARIABLE, type TestCounts } from "./test-count-reporter.ts";
import { ROOT_DIRECTORY } from "../workspace/workspace.ts";

const RUN_TIMEOUT_MS = 40 * 60_000;
const SEARCH_SECONDS_DEFAULT = 240;
/** As many search files as `vitest.config.ts` runs at the same time. */
const SEARCH_WORKERS = 4;

const { isSearch, isConfirmed, env, vitestArguments, startLimit } = readArguments(process.argv.slice(2));
const run = await runVitest(vitestArguments, startLimit);
process.exitCode = isConfirmed && run.counts.failedFiles.length > 0 ? await confirm(run) : report(run);

interface TestRun {
  readonly exitCode: number | undefined;
  readonly hasTimedOut: boolean;
  readonly counts: TestCounts;
}

async function runVitest(given: readonly string[], limit: Readonly<Record<string, string>> = {}): Promise<TestRun> {
  const scratch = mkdtempSync(join(tmpdir(), "aspen-tests-"));
  const countsFile = join(scratch, "counts.json");
  const { exitCode, hasTimedOut } = await runCommand(
    "vitest",
    [
      "run",
      "--reporter=default",
      "--reporter=./tools/test-runner/test-count-reporter.ts",
      `--project=${isSearch ? "" : "!"}search*`,
      ...given,
    ],
    {
      cwd: ROOT_DIRECTORY,
      env: { ...env, ...limit, [COUNTS_FILE_VARIABLE]: countsFile },
      timeoutMs: RUN_TIMEOUT_MS,
      isEchoed: true,
    },
  );
  const counts: TestCounts = existsSync(countsFile)
    ? (JSON.parse(readFileSync(countsFile, "utf8")) as TestCounts)
    : { passed: 0, failed: 0, failedFiles: [], skipped: [], broken: [] };
  rmSync(scratch, { recursive: true });
  return { exitCode, hasTimedOut, counts };
}

/**
 * Searches the failed files again with the same seed, one at a time so that they do not slow each other down. Only what
 * fails again counts as failed.
 */
async function confirm(first: TestRun): Promise<number> {
  const { failedFiles } = first.counts;
  console.log(`searching again, with the same seed: ${failedFiles.join(", ")}`);
  const flags = vitestArguments.filter((argument) => argument.startsWith("-"));
  const second = await runVitest([...flags, "--no-file-parallelism", ...failedFiles]);
  for (const file of failedFiles) {
    if (!second.counts.failedFiles.includes(file)) console.log(`failed once, not again: ${file}`);
  }
  const passed = first.counts.passed + first.counts.failed - second.counts.failed;
  return report({ ...second, counts: { ...second.counts, passed, skipped: first.counts.skipped } });
}

interface TestArguments {
  readonly isSearch: boolean;
  readonly isConfirmed: boolean;
  readonly env: Readonly<Record<string, string>>;
  readonly vitestArguments: readonly string[];
  /** Variables for the first run only. */
  readonly startLimit?: Readonly<Record<string, string>>;
}

function readArguments(given: readonly string[]): TestArguments {
  if (!given.includes("--search")) return { isSearch: false, isConfirmed: false, env: {}, vitestArguments: given };
  const rest: string[] = [];
  const options = new Map<string, string>();
  for (let position = 0; position < given.length; position += 1) {
    const [name = "", inlineValue] = (given[position] ?? "").split("=", 2);
    if (name === "--search" || name === "--confirm") continue;
    if (!["--seconds", "--seed", "--start-within"].includes(name)) {
      rest.push(given[position] ?? "");
      continue;
    }
    const value = inlineValue ?? given[(position += 1)] ?? "";
    if (!/^\d+$/.test(value)) throw new Error(`${name} takes a whole number, not "${value}"`);
    options.set(name, value);
  }
  const seconds = Number(options.get("--seconds") ?? SEARCH_SECONDS_DEFAULT);
  const seed = options.get("--seed") ?? String(searchSeed);
  console.log(`the searches begin with seed ${seed}`);
  const within = options.get("--start-within");
  const shuffled = ["--sequence.shuffle.files", `--sequence.seed=${seed}`];
  return {
    isSearch: true,
    isConfirmed: given.includes("--confirm"),
    vitestArguments: within === undefined ? rest : [...rest, ...shuffled],
    startLimit: within === undefined ? {} : { [START_LIMIT_VARIABLE]: String(Date.now() + Number(within) * 1_000) },
    env: { [SEARCH_TIME_VARIABLE]: String(timeOfEachSearch(seconds, rest)), [SEARCH_SEED_VARIABLE]: seed },
  };
}

/** Every file holds one search, except the tests in a browser. Paths among vitest's arguments choose files by a part of their name. */
function timeOfEachSearch(seconds: number, vitestArguments: readonly string[]): number {
  const filters = vitestArguments.filter((argument) => !argument.startsWith("-"));
  const files = globSync("{packages,apps,tools}/*/{src,test}/**/*.search.test.ts", {
    cwd: ROOT_DIRECTORY,
    exclude: ["tools/browser/**"],
  });
  const chosen = files.filter((file) => filters.length === 0 || filters.some((filter) => file.includes(filter)));
  const rounds = Math.ceil(Math.max(1, chosen.length) / SEARCH_WORKERS);
  return Math.floor((seconds * 1_000) / rounds);
}

function report({ counts: { passed, failed, skipped, broken }, hasTimedOut, exitCode }: TestRun): number {
  for (const { name, reason } of skipped) console.log(`skipped: ${name} (${reason})`);
  const failures = broken.map((problem) => problem.split("\n")[0] ?? "");
  const isSilent = failed + failures.length === 0;
  if (hasTimedOut) failures.push(`the run was ended after ${RUN_TIMEOUT_MS} ms`);
  if (!hasTimedOut && isSilent && passed === 0) failures.push("no test ran");
  if (!hasTimedOut && isSilent && passed > 0 && exitCode !== 0) {
    failures.push(`vitest ended with ${exitCode ?? "a signal"}`);
  }
  for (const failure of failures) console.log(`failed: ${failure}`);
  const failedCount = failed + failures.length;
  const skippedText = skipped.length === 0 ? "" : `, ${skipped.length} skipped`;
  console.log(`${passed} passed, ${failedCount} failed${skippedText}`);
  return failedCount === 0 ? 0 : 1;
}
