import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdir, mkdtemp, readFile, rename, rm, writeFile } from "node:fs/promises";
import { homedir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { inspect, promisify } from "node:util";
import { RUN_DIRECTORY_VARIABLE } from "../../../support/test-runner/run-directory.ts";
import { eventually } from "./bounded-wait.ts";

const ROOT = fileURLToPath(new URL("../../../..", import.meta.url));
const INSTALL_MS_MAX = 600_000;
/** The paths to extract from a release's commit: what its programs need, and every package that its lockfile covers. */
const PARTS = ["apps", "packages", "tools", "package.json", "pnpm-lock.yaml", "pnpm-workspace.yaml", ".pnpmfile.mjs"];

/**
 * Installed releases are kept here for later runs. The folder is outside the checkout, so that a release cannot resolve
 * the checkout's packages, and outside any `node_modules`, where Node.js does not run TypeScript.
 */
const CACHE = join(process.env["XDG_CACHE_HOME"] || join(homedir(), ".cache"), "aspen-test-releases");

const run = promisify(execFile);

/** An earlier release, identified by its commit in the history of this repository. */
export interface EarlierRelease {
  readonly version: string;
  readonly commit: string;
}

export const LAST_RELEASE: EarlierRelease = {
  version: "0.8.0",
  commit: "baa0da7d6023cc9cc6bc800670344d9fd44ec253",
};

/** The main files of a release. */
export interface EarlierPrograms {
  /** The main file of the server `aspen-node`. */
  readonly node: string;
  /** The module that exports `open`. */
  readonly embedded: string;
}

/** Returns whether this repository has the release's commit. A shallow clone, or a copy without history, lacks it. */
export async function hasRelease({ commit }: EarlierRelease): Promise<boolean> {
  return run("git", ["cat-file", "-e", `${commit}^{commit}`], { cwd: ROOT }).then(
    () => true,
    () => false,
  );
}

/** Installs a release, unless an earlier run on this machine has installed its commit. */
export async function installRelease(release: EarlierRelease): Promise<EarlierPrograms> {
  const directory = join(CACHE, `${release.commit}-${process.platform}-${process.arch}`);
  if (!existsSync(directory)) await installOnceInRun(release, directory);
  return {
    node: join(directory, "apps/node/src/main.ts"),
    embedded: join(directory, "packages/embedded/src/index.ts"),
  };
}

/** The first test of a run that asks for a release installs it, and the others wait for that. */
async function installOnceInRun(release: EarlierRelease, directory: string): Promise<void> {
  const runDirectory = process.env[RUN_DIRECTORY_VARIABLE];
  if (runDirectory === undefined) throw new Error("only tests can install a release");
  const claim = join(runDirectory, release.version);
  const failed = `${claim}.failed`;
  const isFirst = (await mkdir(claim, { recursive: true })) !== undefined;
  if (isFirst) await installAtomically(release, directory).catch((error: unknown) => writeFile(failed, inspect(error)));
  await eventually(INSTALL_MS_MAX, `${release.version} is installed`, () => [directory, failed].some(existsSync));
  // The rename fails if another run has installed the release meanwhile, and that installation is as good.
  if (existsSync(directory)) return;
  throw new Error(`${release.version} cannot be installed: ${await readFile(failed, "utf8")}`);
}

/** The directory appears by a rename, so no run finds half an installation, even after an interrupted run. */
async function installAtomically(release: EarlierRelease, directory: string): Promise<void> {
  await mkdir(CACHE, { recursive: true });
  const unfinished = await mkdtemp(join(CACHE, "unfinished-"));
  try {
    await unpackAndInstall(release, unfinished);
    await rename(unfinished, directory);
  } finally {
    await rm(unfinished, { recursive: true, force: true });
  }
}

/** Extracts the release's commit, and installs the dependencies that its own lockfile names. */
async function unpackAndInstall({ version, commit }: EarlierRelease, directory: string): Promise<void> {
  console.log(`installing release ${version} into ${CACHE}`);
  const archive = join(directory, "release.tar");
  await run("git", ["archive", "--output", archive, commit, ...PARTS], { cwd: ROOT });
  await run("tar", ["-xf", archive, "-C", directory]);
  await rm(archive);
  const manifest = await readFile(join(directory, "package.json"), "utf8");
  const { packageManager } = JSON.parse(manifest) as { readonly packageManager: string };
  // `--prod` is not used, because the libraries that a package bundles are among its `devDependencies`.
  const install = ["install", "--frozen-lockfile", "--filter=@aspenjs/cli...", "--filter=@aspenjs/embedded..."];
  // Every version is pinned, so nothing that npm or pnpm has cached needs to be checked with the registry.
  const words = ["-y", "--prefer-offline", packageManager, ...install, "--prefer-offline"];
  await run("npx", words, { cwd: directory, timeout: INSTALL_MS_MAX });
}
