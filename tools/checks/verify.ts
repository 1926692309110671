/**
 * Checks everything that a change must keep. Writes nothing but builds and caches; runs every step even when one fails,
 * prints the first failing lines of each, and ends with 1 when any failed. `pnpm fix` corrects formatting and simple
 * lint.
 *
 *     node tools/checks/verify.ts [--only step,step] [--skip step,step] [--list] [--large] [path…]
 *
 * Paths limit the steps `format`, `lint` and `layers` to those files and folders.
 * With `--large`, the steps use the large amounts of `tools/support/helpers/amount.ts`.
 */
import { mkdtempSync, realpathSync, rmdirSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative, sep } from "node:path";
import { parseArgs, stripVTControlCharacters } from "node:util";
import { LARGE_AMOUNTS_VARIABLE } from "../support/helpers/amount.ts";
import { runCommand } from "../support/helpers/run-command.ts";
import { ROOT_DIRECTORY } from "../support/helpers/workspace.ts";

interface Step {
  readonly name: string;
  readonly purpose: string;
  /** The commands run one after the other, also after a failure. The step fails if any of them fails. */
  readonly commands: readonly (readonly [string, ...string[]])[];
  /** Matches the first line to print from the output of a failed step. Without it, printing starts at the top. */
  readonly failureStart?: RegExp;
}

interface StepOutcome {
  readonly step: Step;
  readonly isOk: boolean;
  readonly durationMs: number;
}

const FAILURE_LINES_MAX = 40;
/** How many steps run at the same time. Most steps use one CPU core. */
const RUNNING_MAX = 2;
/** Steps that run with nothing next to them, because tests have deadlines and use all cores. */
const RUN_ALONE = new Set(["network", "tests"]);

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    only: { type: "string" },
    skip: { type: "string" },
    list: { type: "boolean" },
    large: { type: "boolean" },
  },
});
const paths = positionals.map((path) => relative(ROOT_DIRECTORY, realpathSync(path)).replaceAll(sep, "/") || ".");
const isWhole = paths.length === 0 || paths.includes(".");
/** A given path may be one that a tool ignores, as the linter does a page. */
const targets = isWhole ? ["."] : ["--no-error-on-unmatched-pattern", ...paths];

/** The steps start in this order, with the longest first. */
const steps: readonly Step[] = [
  {
    name: "packages",
    purpose: "built, packed, installed elsewhere; the examples of all pages, commands and releases run",
    commands: [["node", "tools/packaging/check-packages.ts"]],
    failureStart: /^FAILED/m,
  },
  {
    name: "network",
    purpose: "the tests of sockets, on the oldest Node.js",
    commands: [["node", "tools/suites/help-examples/src/network-tests.ts"]],
    failureStart: /^.*(Failed Tests|Failed Suites|Unhandled Errors).*$/m,
  },
  { name: "format", purpose: "oxfmt has nothing to change", commands: [["oxfmt", "--check", ...targets]] },
  {
    name: "lint",
    purpose: "oxlint with types: promises, any, sizes, banned calls",
    commands: [["oxlint", "--format=unix", ...targets]],
  },
  {
    name: "types",
    purpose: "the sources and tools as one program, without the tests of packages",
    commands: [["tsc", "-p", ".", "--incremental", "--tsBuildInfoFile", "node_modules/.cache/types.tsbuildinfo"]],
  },
  {
    name: "layers",
    purpose: "who may import whom; no cycles, types included",
    commands: layerCommands(),
  },
  {
    name: "dead-code",
    purpose: "no unused file, export or dependency",
    commands: [["knip", "--no-progress", "--no-config-hints"]],
  },
  {
    name: "api",
    purpose: "the API reports are current, public names have doc comments, no page imports an internal name",
    commands: [["node", "tools/checks/api-report/main.ts", "--check"]],
  },
  {
    name: "workspace",
    purpose: "one version of everything, sorted manifests",
    // The root has dependencies, because it can be installed as a package.
    // Aspen works with two major releases of Keyv and of the SDK of OpenTelemetry, and the tests use both.
    commands: [["sherif", "--ignore-rule", "root-package-dependencies", "-i", "keyv", "-i", "@opentelemetry/api"]],
  },
  {
    name: "anatomy",
    purpose: "every package has the same parts",
    commands: [["node", "tools/checks/check-anatomy.ts"]],
  },
  { name: "specs", purpose: "every invariant is kept and tested", commands: [["node", "tools/checks/check-specs.ts"]] },
  {
    name: "links",
    purpose: "no page has a dead link",
    commands: [["node", "tools/docs/site/src/main.ts", "--links-only"]],
  },
  {
    name: "tests",
    purpose: "the unit tests",
    commands: [["node", "tools/support/test-runner/run-tests.ts"]],
    failureStart: /^.*(Failed Tests|Failed Suites|Unhandled Errors|^failed: ).*$/m,
  },
];

// A compile cache saves time, because most steps start Node.js many times with the same modules.
process.env["NODE_COMPILE_CACHE"] ??= join(ROOT_DIRECTORY, "node_modules/.cache/compiled-sources");
if (values.large === true) process.env[LARGE_AMOUNTS_VARIABLE] = "1";
const chosen = chooseSteps();
const logDirectory = mkdtempSync(join(tmpdir(), "aspen-verify-"));
const startedAtMs = performance.now();
const outcomes: StepOutcome[] = [];
const checks = chosen.filter(({ name }) => !RUN_ALONE.has(name));
await Promise.all(Array.from({ length: RUNNING_MAX }, () => runSteps(checks)));
await runSteps(chosen.filter(({ name }) => RUN_ALONE.has(name)));
const failed = outcomes.filter((outcome) => !outcome.isOk).map((outcome) => outcome.step.name);
const total = seconds(performance.now() - startedAtMs);
console.log(`\n${outcomes.length - failed.length} of ${outcomes.length} steps are green, in ${total}`);
if (failed.length > 0) console.log(`red: ${failed.join(", ")}; whole outputs are in ${logDirectory}`);
else rmdirSync(logDirectory);
process.exitCode = failed.length === 0 ? 0 : 1;

function layerCommands(): Step["commands"] {
  const command = ["depcruise", "--config", ".dependency-cruiser.mjs"] as const;
  if (isWhole) return [[...command, "packages", "apps", "tools"]];
  const code = paths.filter((path) => /^(packages|apps|tools)(\/[^.]+|\/.+\.(tsx?|[cm]?js))?$/.test(path));
  if (code.length === 0) return [];
  // An import of another package is judged but not followed, because reading all lower layers takes most of the time.
  const folders = new Set(code.map((path) => (path.startsWith("tools") ? "tools" : path.split("/", 2).join("/"))));
  return [[...command, "--do-not-follow", `node_modules|^(?!(${[...folders].join("|")})/)`, ...code]];
}

/** Takes steps from the list, one after the other, until it is empty. */
async function runSteps(waiting: Step[]): Promise<void> {
  for (let step = waiting.shift(); step !== undefined; step = waiting.shift()) outcomes.push(await runStep(step));
}

async function runStep(step: Step): Promise<StepOutcome> {
  const stepStartedAtMs = performance.now();
  let isOk = true;
  let failures = "";
  for (const [command, ...commandArguments] of step.commands) {
    const outcome = await runCommand(command, commandArguments, { cwd: ROOT_DIRECTORY, env: { NO_COLOR: "1" } });
    if (outcome.exitCode === 0) continue;
    isOk = false;
    failures += stripVTControlCharacters(outcome.output);
  }
  const durationMs = performance.now() - stepStartedAtMs;
  console.log(`${isOk ? "ok  " : "FAIL"}  ${step.name.padEnd(10)} ${seconds(durationMs).padStart(8)}  ${step.purpose}`);
  if (!isOk) {
    writeFileSync(join(logDirectory, `${step.name}.log`), failures);
    for (const line of firstFailingLines(step, failures)) console.log(`      ${line}`);
  }
  return { step, isOk, durationMs };
}

function firstFailingLines(step: Step, output: string): string[] {
  const start = step.failureStart === undefined ? 0 : Math.max(0, output.search(step.failureStart));
  const lines = output
    .slice(start)
    .split("\n")
    .filter((line) => line.trim() !== "");
  if (lines.length <= FAILURE_LINES_MAX) return lines;
  return [...lines.slice(0, FAILURE_LINES_MAX), `… and ${lines.length - FAILURE_LINES_MAX} lines more`];
}

function chooseSteps(): Step[] {
  if (values.list === true) {
    for (const step of steps) console.log(`${step.name.padEnd(10)} ${step.purpose}`);
    process.exit(0);
  }
  const only = values.only?.split(",");
  const skip = values.skip?.split(",") ?? [];
  const unknown = [...(only ?? []), ...skip].find((name) => !steps.some((step) => step.name === name));
  if (unknown !== undefined) throw new Error(`no step is called ${unknown}; --list shows them`);
  return steps.filter(({ name }) => (only === undefined || only.includes(name)) && !skip.includes(name));
}

function seconds(durationMs: number): string {
  return `${(durationMs / 1_000).toFixed(1)} s`;
}
