import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { inspect, promisify } from "node:util";
import { RUN_DIRECTORY_VARIABLE } from "../../test-runner/run-directory.ts";
import { eventually } from "./bounded-wait.ts";

const ROOT = fileURLToPath(new URL("../../..", import.meta.url));
const INSTALL_MS_MAX = 600_000;
/** The paths to extract from a release's commit: what its programs need, and every package that its lockfile covers. */
const PARTS = ["apps", "packages", "tools", "package.json", "pnpm-lock.yaml", "pnpm-workspace.yaml", ".pnpmfile.mjs"];

const run = promisify(execFile);

/** An earlier release, identified by its commit in the history of this repository. */
export interface EarlierRelease {
  readonly version: string;
  readonly commit: string;
}

export const RELEASE_0_1_0: EarlierRelease = {
  version: "0.1.0",
  commit: "3c5f71e11dea31cd5ef149bb84820d6ad27fff4f",
};

/** The release that writes data directories of format 2, which have files of changes next to the state file. */
export const RELEASE_OF_FORMAT_2: EarlierRelease = {
  version: "0.2.0",
  commit: "3bad18559d79e2cf2e97de10e4422b8647d956eb",
};

export const RELEASE_0_3_0: EarlierRelease = {
  version: "0.3.0",
  commit: "764d0208a720035674cd7d9b63f190d18227418b",
};

export const LAST_RELEASE: EarlierRelease = {
  version: "0.4.0",
  commit: "843f6da44ac7ac1b660263132db20048ecae120c",
};

/** The main files of a release. */
export interface EarlierPrograms {
  /** The main file of the command line `aspen`. */
  readonly aspen: string;
  /** The main file of the server `aspen-node`. */
  readonly node: string;
  /** The module that exports `open`. It exists from release 0.3.0 on. */
  readonly embedded: string;
}

/** Returns whether this repository has the release's commit. A shallow clone, or a copy without history, lacks it. */
export async function hasRelease({ commit }: EarlierRelease): Promise<boolean> {
  return run("git", ["cat-file", "-e", `${commit}^{commit}`], { cwd: ROOT }).then(
    () => true,
    () => false,
  );
}

/** Installs a release once for a whole test run. The first test that asks installs it, and the others wait for that. */
export async function installRelease(release: EarlierRelease): Promise<EarlierPrograms> {
  const runDirectory = process.env[RUN_DIRECTORY_VARIABLE];
  if (runDirectory === undefined) throw new Error("only tests can install a release");
  const directory = join(runDirectory, release.version);
  const installed = `${directory}.installed`;
  const failed = `${directory}.failed`;
  const isFirst = (await mkdir(directory, { recursive: true })) !== undefined;
  if (isFirst) {
    await unpackAndInstall(release, directory).then(
      () => writeFile(installed, ""),
      (error: unknown) => writeFile(failed, inspect(error)),
    );
  }
  await eventually(INSTALL_MS_MAX, `${release.version} is installed`, () => [installed, failed].some(existsSync));
  if (existsSync(failed)) throw new Error(`${release.version} cannot be installed: ${await readFile(failed, "utf8")}`);
  return {
    aspen: join(directory, "apps/cli/src/main.ts"),
    node: join(directory, "apps/node/src/main.ts"),
    embedded: join(directory, "packages/embedded/src/index.ts"),
  };
}

/** Extracts the release's commit, and installs the dependencies that its own lockfile names. */
async function unpackAndInstall({ version, commit }: EarlierRelease, directory: string): Promise<void> {
  console.log(`installing release ${version}`);
  const archive = `${directory}.tar`;
  await run("git", ["archive", "--output", archive, commit, ...PARTS], { cwd: ROOT });
  await run("tar", ["-xf", archive, "-C", directory]);
  const manifest = await readFile(join(directory, "package.json"), "utf8");
  const { packageManager } = JSON.parse(manifest) as { readonly packageManager: string };
  // `--prod` is not used, because the libraries that a package bundles are among its `devDependencies`.
  const install = ["install", "--frozen-lockfile", "--filter=@aspenjs/cli...", "--filter=@aspenjs/embedded..."];
  await run("npx", ["-y", packageManager, ...install], { cwd: directory, timeout: INSTALL_MS_MAX });
}
