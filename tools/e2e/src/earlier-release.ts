import { execFile } from "node:child_process";
import { mkdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

const ROOT = fileURLToPath(new URL("../../..", import.meta.url));
const INSTALL_MS_MAX = 600_000;
/** What its programs need, and what its lockfile covers. */
const PARTS = ["apps", "packages", "tools", "package.json", "pnpm-lock.yaml", "pnpm-workspace.yaml", ".pnpmfile.mjs"];

const run = promisify(execFile);

/** A release as its commit in the history of this repository. */
export interface EarlierRelease {
  readonly version: string;
  readonly commit: string;
}

export const RELEASE_0_1_0: EarlierRelease = {
  version: "0.1.0",
  commit: "3c5f71e11dea31cd5ef149bb84820d6ad27fff4f",
};

/** Writes data directories of format 2, with files of changes next to the state. */
export const RELEASE_OF_FORMAT_2: EarlierRelease = {
  version: "0.2.0",
  commit: "3bad18559d79e2cf2e97de10e4422b8647d956eb",
};

/** The main files of a release. */
export interface EarlierPrograms {
  /** `aspen` */
  readonly aspen: string;
  /** `aspen-node` */
  readonly node: string;
}

/** Whether the commit is there. A shallow clone, or a copy without history, does not have it. */
export async function hasRelease({ commit }: EarlierRelease): Promise<boolean> {
  return run("git", ["cat-file", "-e", `${commit}^{commit}`], { cwd: ROOT }).then(
    () => true,
    () => false,
  );
}

/** Unpacks the sources of a release into a new directory, and installs what its own lockfile names. */
export async function installRelease({ commit }: EarlierRelease, directory: string): Promise<EarlierPrograms> {
  const archive = `${directory}.tar`;
  await mkdir(directory);
  await run("git", ["archive", "--output", archive, commit, ...PARTS], { cwd: ROOT });
  await run("tar", ["-xf", archive, "-C", directory]);
  const manifest = await readFile(join(directory, "package.json"), "utf8");
  const { packageManager } = JSON.parse(manifest) as { readonly packageManager: string };
  const install = ["install", "--frozen-lockfile", "--prod", "--filter", "@aspenjs/cli..."];
  await run("npx", ["-y", packageManager, ...install], { cwd: directory, timeout: INSTALL_MS_MAX });
  const mainOf = (name: string) => join(directory, "apps", name, "src", "main.ts");
  return { aspen: mainOf("cli"), node: mainOf("node") };
}
