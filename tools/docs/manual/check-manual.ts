/** Type-checks and runs the programs of all pages, and those in `examples`. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { allOf, check, PROGRAM_TIMEOUT_MS, record } from "../../packaging/checks.ts";
import { requireCommand } from "../../support/helpers/run-command.ts";
import { startTrialCluster } from "../../support/helpers/trial-cluster.ts";
import { ROOT_DIRECTORY, SOURCE_CONDITION } from "../../support/helpers/workspace.ts";
import { checkExamples } from "./example-failovers.ts";
import { onFreePorts } from "./free-ports.ts";
import { copyExamples, NODE_WITH_SOURCES, type Command, type Installation } from "./installation.ts";
import { pagePrograms } from "./page-programs.ts";

interface Program {
  /** The page and the line where the program starts, as `PAGE:LINE`. */
  readonly title: string;
  readonly file: string;
  /** The command that runs the program. It is `undefined` for a browser program, which is only type-checked. */
  readonly node: Command | undefined;
}

const RUNNING_MAX = 2;
/** Matches the pages for contributors. Their programs use tools that are never built, so they run on the sources. */
const FOR_CONTRIBUTORS = /^(tools\/|(CONTRIBUTING|RECIPES)\.md$)/;
const NEEDS_NODE_24 = /^\s*(await )?using \w+ =/m;

/**
 * Type-checks and runs the manual's programs.
 * @param chosen the pages or folders to check, relative to the repository's root; all of them if it is empty
 */
export async function checkManual(installation: Installation, chosen: readonly string[] = []): Promise<void> {
  const directory = join(installation.directory, "manual");
  const isChosen = (path: string): boolean => chosen.length === 0 || chosen.some((start) => path.startsWith(start));
  const hasExamples = isChosen("examples/");
  mkdirSync(directory);
  writeFileSync(join(directory, "package.json"), JSON.stringify({ type: "module" }));
  if (hasExamples) copyExamples("examples", join(directory, "examples"));
  const waiting = await writePrograms((await listPages()).filter(isChosen), directory, installation);
  if (waiting.length === 0 && !hasExamples) throw new Error(`there is no program in ${chosen.join(" or ")}`);
  await checkTypes(directory, waiting.length, installation);

  const cluster = await startTrialCluster(installation.aspen, join(directory, "cluster"), hasExamples ? 3 : 1);
  const runWaiting = async (): Promise<void> => {
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) await run(next, cluster.ticket);
  };
  try {
    await allOf(Array.from({ length: RUNNING_MAX }, runWaiting));
    if (hasExamples) await checkExamples(join(directory, "examples"), installation.node, cluster);
  } finally {
    await cluster.stop();
  }
}

/** Lists the Markdown pages. API reports are left out, because their code blocks are declarations, not programs. */
async function listPages(): Promise<string[]> {
  const list = ["ls-files", "-z", "-co", "--exclude-standard", "--deduplicate", "*.md", ":!*/api-report.md"];
  const paths = (await requireCommand("git", list, { cwd: ROOT_DIRECTORY })).split("\0");
  return paths.filter((path) => path !== "" && existsSync(join(ROOT_DIRECTORY, path)));
}

async function writePrograms(pages: readonly string[], directory: string, { node }: Installation): Promise<Program[]> {
  const programs: Program[] = [];
  for (const page of pages) {
    try {
      for (const { line, language, code, isForBrowser } of pagePrograms(
        readFileSync(join(ROOT_DIRECTORY, page), "utf8"),
      )) {
        const file = join(directory, `${page}.${line}.${language}`);
        mkdirSync(dirname(file), { recursive: true });
        writeFileSync(file, await onFreePorts(code));
        const needsCurrentNode = FOR_CONTRIBUTORS.test(page) || NEEDS_NODE_24.test(code);
        const runner = needsCurrentNode ? NODE_WITH_SOURCES : node;
        programs.push({ title: `${page}:${line}`, file, node: isForBrowser === true ? undefined : runner });
      }
    } catch (error) {
      record(page, [String(error)]);
    }
  }
  return programs;
}

/**
 * Type-checks the programs with the compiler settings that the guides advise. The export condition for sources is
 * always set, and has no effect on an installed package, which has none.
 */
async function checkTypes(directory: string, programCount: number, installation: Installation): Promise<void> {
  const compilerOptions = {
    strict: true,
    module: "nodenext",
    noEmit: true,
    allowJs: true,
    checkJs: true,
    skipLibCheck: true,
    types: ["node"],
    typeRoots: [join(ROOT_DIRECTORY, "node_modules/@types")],
    customConditions: [SOURCE_CONDITION],
    allowImportingTsExtensions: true,
    moduleDetection: "force",
    ...installation.compilerOptions,
  };
  writeFileSync(join(directory, "tsconfig.json"), JSON.stringify({ compilerOptions }));
  await check(`types of ${programCount} programs of the manual`, "tsc", ["--pretty", "false"], { cwd: directory });
}

/** Runs one program of the manual, which must exit by itself before the timeout. */
async function run({ title, file, node: command }: Program, ticket: string): Promise<void> {
  if (command === undefined) return;
  const [node, ...flags] = command;
  const cwd = `${file}.directory`;
  mkdirSync(cwd);
  await check(title, node, [...flags, file], { cwd, env: { ASPEN_TICKET: ticket }, timeoutMs: PROGRAM_TIMEOUT_MS });
}
