/**
 * Runs the tests below the working directory, each once. The last line is `N passed, N failed`, and `, N skipped` when
 * tests were skipped.
 *
 *     node tools/support/test-runner/run-tests.ts [options] [paths and other arguments of vitest…]
 *
 *     --tier NAME|all    `unit` unless given
 *     --seed N           the first seed of every search; a new one unless given
 *     --seconds N        the time of each search
 *     --no-skips         a skipped test fails
 */
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SEARCH_SEED_VARIABLE, SEARCH_TIME_VARIABLE, searchMs, searchSeed } from "@aspenjs/seeds";
import { runCommand, type CommandOutcome } from "../helpers/run-command.ts";
import { readWorkspace, ROOT_DIRECTORY } from "../helpers/workspace.ts";
import { COUNTS_FILE_VARIABLE, type TestCounts } from "./test-count-reporter.ts";
import { FOLDER_VARIABLE, TIERS } from "./tiers.ts";

const OPTION_VALUES = new Map([
  ["--tier", new RegExp(`^(${TIERS.join("|")}|all)$`)],
  ["--seed", /^\d+$/],
  ["--seconds", /^\d+$/],
]);

const { options, vitestArguments } = readArguments(process.argv.slice(2));
const tier = options.get("--tier") ?? "unit";
/** `vitest.config.ts` gives these tiers a fixed seed. */
const isRepeatable = tier === "unit" || tier === "system";
const seed = options.get("--seed") ?? String(searchSeed);
const isOpenEnded = ["long", "exhaustive", "all"].includes(tier) || options.has("--seconds");
/** The time limit of the whole run, in case it hangs outside of any test. */
const timeoutMs = (isOpenEnded ? 12 * 60 : 40) * 60_000;
const title = `${tier} tests`;

console.log(isRepeatable ? title : `${title}, with --seed ${seed}`);
const scratch = mkdtempSync(join(tmpdir(), "aspen-tests-"));
const countsFile = join(scratch, "counts.json");
try {
  const outcome = await runVitest();
  process.exitCode = report(outcome, readCounts());
} finally {
  rmSync(scratch, { recursive: true });
}

function readArguments(given: string[]) {
  const read = { options: new Map<string, string>(), vitestArguments: [] as string[] };
  for (let word = given.shift(); word !== undefined; word = given.shift()) {
    const [name = "", inlineValue] = word.split("=", 2);
    const allowed = OPTION_VALUES.get(name);
    if (allowed !== undefined) {
      const value = inlineValue ?? given.shift() ?? "";
      if (!allowed.test(value)) throw new Error(`${name} must match ${allowed.source}, and "${value}" does not`);
      read.options.set(name, value);
    } else if (word === "--no-skips") read.options.set(word, "");
    else read.vitestArguments.push(word);
  }
  return read;
}

function runVitest(): Promise<CommandOutcome> {
  const words = [
    join(ROOT_DIRECTORY, "node_modules/vitest/vitest.mjs"),
    "run",
    "--reporter=default",
    `--reporter=${join(import.meta.dirname, "test-count-reporter.ts")}`,
    ...(tier === "all" ? [] : [`--project=${tier}*`]),
  ];
  const env = {
    [COUNTS_FILE_VARIABLE]: countsFile,
    [SEARCH_SEED_VARIABLE]: seed,
    [SEARCH_TIME_VARIABLE]: String(options.has("--seconds") ? Number(options.get("--seconds")) * 1_000 : searchMs),
  };
  // In the folder of a package, Vitest still runs at the root, whose configuration then lists only that package's files.
  const folder = readWorkspace().find(({ directory }) => directory === process.cwd())?.folder;
  const place = folder === undefined ? { env } : { cwd: ROOT_DIRECTORY, env: { ...env, [FOLDER_VARIABLE]: folder } };
  return runCommand(process.execPath, [...words, ...vitestArguments], { ...place, timeoutMs, isEchoed: true });
}

function readCounts(): TestCounts {
  if (!existsSync(countsFile)) return { passed: 0, failed: 0, skipped: [], retried: [], broken: [] };
  return JSON.parse(readFileSync(countsFile, "utf8")) as TestCounts;
}

function report({ hasTimedOut, exitCode }: CommandOutcome, counts: TestCounts): number {
  const { passed, failed, skipped, retried, broken } = counts;
  const failures = broken.map((problem) => problem.split("\n")[0] ?? "");
  const maySkip = !options.has("--no-skips");
  for (const line of retried) console.log(line);
  for (const { name, reason } of skipped) {
    if (maySkip) console.log(`skipped: ${name} (${reason})`);
    else failures.push(`${name} was skipped (${reason})`);
  }
  if (hasTimedOut) failures.push(`the run was ended after ${timeoutMs} ms`);
  if (failed + failures.length === 0) {
    if (passed === 0) failures.push(`no test ran among the ${title}`);
    else if (exitCode !== 0) failures.push(`vitest ended with ${exitCode ?? "a signal"}`);
  }
  for (const failure of failures) console.log(`failed: ${failure}`);
  const failedCount = failed + failures.length;
  const skippedText = maySkip && skipped.length > 0 ? `, ${skipped.length} skipped` : "";
  console.log(`${passed} passed, ${failedCount} failed${skippedText}`);
  return failedCount === 0 ? 0 : 1;
}
