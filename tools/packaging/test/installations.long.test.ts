/**
 * Every documented installation, by the manual's commands, with each version of npm, and without Python or a compiler.
 * npm 12 builds Aspen once, as `check-packages.ts` does with npm 11. The cases share that build through a repository that has it.
 */
import { copyFileSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { otherRuntimes } from "../../suites/help-examples/src/other-runtimes.ts";
import { NPM_VERSIONS } from "../../suites/help-examples/src/pinned-npm.ts";
import { requireCommand } from "../../support/helpers/run-command.ts";
import { readManifest, ROOT_DIRECTORY } from "../../support/helpers/workspace.ts";
import { NPM_FLAGS } from "../checks.ts";
import { commitCurrentFiles, commitFolder, installFromGit } from "../git-installation.ts";
import { blockOf, readmeSteps, userEnvironment, withRepository, type UserMachine } from "../user-shell.ts";

const PAGE = "docs/operations/install.md";
const INSTALL_MS_MAX = 1_200_000;
const FIRST_RUN = "signed in\n1\n";
const { version } = readManifest(ROOT_DIRECTORY);

let scratch: string;
let tarball: string;
let repository: string;

beforeAll(async () => {
  scratch = mkdtempSync(join(tmpdir(), "aspen-installations-"));
  // A project that has the tarball of `aspen` already saves minutes.
  const project = process.env["ASPEN_HOSTS_PROJECT"] ?? (await installFromGit(scratch, 12));
  if (project === undefined) throw new Error("the installation from git has failed");
  tarball = join(project, `aspen-${version}.tgz`);
  repository = join(scratch, "built");
  mkdirSync(repository);
  await requireCommand("tar", ["-xzf", tarball, "--strip-components=1"], { cwd: repository });
  // Without scripts, npm packs this repository as it is.
  writeFileSync(join(repository, "package.json"), JSON.stringify({ ...readManifest(repository), scripts: {} }));
  await commitFolder(repository);
}, INSTALL_MS_MAX);
afterAll(() => rmSync(scratch, { recursive: true }), INSTALL_MS_MAX);

/** An empty folder with the README's first program, and a shell in it. */
function newProject(machine: UserMachine): { cwd: string; run: (commands: string) => Promise<string> } {
  const home = mkdtempSync(join(scratch, "user-"));
  onTestFinished(() => rmSync(home, { recursive: true }), INSTALL_MS_MAX);
  const cwd = join(home, "project");
  mkdirSync(cwd);
  writeFileSync(join(cwd, "main.mjs"), blockOf("README.md", "js", "open("));
  const env = { ...userEnvironment(scratch, machine), npm_config_prefix: join(home, "global") };
  const run = (commands: string): Promise<string> =>
    requireCommand("sh", ["-ec", withRepository(commands, repository)], { cwd, env, timeoutMs: INSTALL_MS_MAX });
  return { cwd, run };
}

function found(pattern: RegExp, file: string): string {
  return pattern.exec(readFileSync(join(ROOT_DIRECTORY, file), "utf8"))?.[0] ?? expect.fail(`${file} lacks ${pattern}`);
}

describe.each(NPM_VERSIONS)("npm %i", (npm) => {
  test.each([
    ["the README's steps", () => readmeSteps(repository)],
    ["the manual's steps", () => blockOf(PAGE, "sh", "npm install ./aspen-")],
    ["a git dependency", () => `npm init --yes\n${blockOf(PAGE, "sh", "allow-git=root")}`],
  ])("installs by %s, and again by npm ci", async (_name, steps) => {
    const { run } = newProject({ npm });
    await run(steps());
    expect(await run("node main.mjs")).toBe(FIRST_RUN);
    await run("npm ci");
    expect(await run("node main.mjs")).toBe("signed in\n2\n");
  });

  test.each([
    ["npm ci", () => `npm install --package-lock-only ./aspen-*.tgz; ${found(/npm ci --ignore-scripts/, PAGE)}`],
    ["the Dockerfile of the example", () => found(/(?<=^RUN ).*\.tgz/m, "examples/service/Dockerfile")],
  ])("installs in an image without git, by %s", async (_name, steps) => {
    const { cwd, run } = newProject({ npm, hasGit: false });
    copyFileSync(tarball, join(cwd, basename(tarball)));
    await run(steps());
    expect(await run("node main.mjs")).toBe(FIRST_RUN);
  });

  test("installs globally, and by the Dockerfile that aspen-node then prints", async () => {
    const { run } = newProject({ npm });
    await run(blockOf(PAGE, "sh", "--global"));
    const dockerfile = await run("../global/bin/aspen-node service docker");
    const [pack, install] = [/(?<=^# )npm pack .*/m, /(?<=^RUN ).*\.tgz/m].map((line) => line.exec(dockerfile)?.[0]);
    const image = newProject({ npm });
    await image.run(`${pack}\n${install?.replace("/opt/", "./")}`);
    expect(await image.run("../global/bin/aspen --version")).toContain(version);
  });

  test("installs a single package by aspen-pack", async () => {
    const { cwd, run } = newProject({ npm });
    await run(blockOf(PAGE, "sh", "aspen-pack raft"));
    writeFileSync(join(cwd, "example.ts"), blockOf("packages/raft/README.md", "ts", "RaftCore"));
    await run("npm ci && node example.ts");
    expect(globSync("node_modules/{aspen,@aspenjs/raft}", { cwd })).toEqual(["node_modules/@aspenjs/raft"]);
  });

  test("runs the README's first command in a clone", async () => {
    const { cwd, run } = newProject({ npm });
    await commitCurrentFiles(cwd);
    const hello = blockOf("README.md", "sh", " hello").split("\n")[0];
    // The pnpm that runs the tests tells its children to install nothing. The usual cache of npm may have a pnpm whose install
    // script another npm has run.
    const settings = 'unset pnpm_config_verify_deps_before_run; export npm_config_cache="$PWD/../cache"';
    expect(await run(`${settings}; ${hello}`)).toContain(FIRST_RUN);
  });
});

/** Returns the program of a release of Yarn. */
async function installYarn(release: string): Promise<string> {
  const cwd = mkdtempSync(join(scratch, "yarn-"));
  writeFileSync(join(cwd, "package.json"), "{}");
  await requireCommand("npm", ["install", ...NPM_FLAGS, "--ignore-scripts", release], { cwd });
  return join(cwd, "node_modules/.bin/yarn");
}

test.each<[string, () => Promise<string> | string]>([
  ["pnpm 12", async () => (await requireCommand("sh", ["-c", "command -v pnpm"])).trim()],
  ["Yarn 1", () => installYarn("yarn@1.22.22")],
  ["Yarn 4.19", () => installYarn("@yarnpkg/cli-dist@4.19.0")],
  ["Bun 1.5", () => otherRuntimes()?.bun ?? "bun"],
])("%s installs the tarball", async (name, findProgram) => {
  const { cwd, run } = newProject({ npm: 12, hasGit: false });
  const program = await findProgram();
  const commands = found(new RegExp(`(?<=^\\| ${name} +\\| \`)[^\`]+`, "m"), PAGE);
  const registry = (await run("npm config get registry --loglevel=error")).trim();
  copyFileSync(tarball, join(cwd, basename(tarball)));
  writeFileSync(join(cwd, "package.json"), "{}");
  if (name.startsWith("pnpm")) writeFileSync(join(cwd, "pnpm-workspace.yaml"), blockOf(PAGE, "yaml", "allowBuilds"));
  // Yarn has a default registry of its own, and Yarn 1 would take the tarball of an earlier run from its cache.
  const settings =
    name === "Yarn 1" ? `YARN_REGISTRY=${registry} YARN_CACHE_FOLDER=../cache` : `YARN_NPM_REGISTRY_SERVER=${registry}`;
  await run(`export ${settings} YARN_ENABLE_TELEMETRY=0; ${basename(program)}() { '${program}' "$@"; }; ${commands}`);
  expect(await run("node main.mjs")).toBe(FIRST_RUN);
});
