/** The installation that README.md describes. It takes a minute of CPU time, so all checks share one. */
import { cpSync, existsSync, mkdirSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { oldestNodeDirectory } from "../walk/src/oldest-node.ts";
import { requireCommand } from "../workspace/run-command.ts";
import { ROOT_DIRECTORY } from "../workspace/workspace.ts";
import { check, NPM_FLAGS } from "./checks.ts";

/** The time limit of an installation. It is generous, because other builds may share the machine. */
const INSTALL_TIMEOUT_MS = 900_000;

/**
 * Installs the current files, committed or not, from a repository of their own.
 * @returns the project, in and below which programs can import `aspen`; `undefined` if the installation has failed
 */
export async function installFromGit(scratch: string): Promise<string | undefined> {
  const repository = join(scratch, "repository");
  const files = await requireCommand("git", ["ls-files", "-co", "--exclude-standard", "--deduplicate"], {
    cwd: ROOT_DIRECTORY,
  });
  for (const file of files.trim().split("\n")) {
    if (existsSync(join(ROOT_DIRECTORY, file))) cpSync(join(ROOT_DIRECTORY, file), join(repository, file));
  }
  const identity = ["-c", "user.name=check-packages", "-c", "user.email=check-packages@localhost"];
  await requireCommand("git", ["init", "--quiet"], { cwd: repository });
  await requireCommand("git", ["add", "--all"], { cwd: repository });
  await requireCommand("git", [...identity, "commit", "--quiet", "--message", "Current files"], { cwd: repository });
  return installRepository(repository, join(scratch, "from-git"));
}

/**
 * Installs a commit of this repository, and returns the project's folder, or `undefined` if the installation failed.
 */
export function installCommit(commit: string, scratch: string): Promise<string | undefined> {
  return installRepository(`${ROOT_DIRECTORY}#${commit}`, join(scratch, `from-${commit}`));
}

async function installRepository(repository: string, project: string): Promise<string | undefined> {
  mkdirSync(project);
  writeFileSync(join(project, "package.json"), "{}");
  // The oldest supported Node.js comes first in the path, because a user's installation may build Aspen with it.
  const env = { PATH: [oldestNodeDirectory() ?? dirname(process.execPath), process.env["PATH"]].join(delimiter) };
  const install = ["install", ...NPM_FLAGS, `git+file://${repository}`];
  const options = { cwd: project, env, timeoutMs: INSTALL_TIMEOUT_MS };
  return (await check("npm install git+file://…", "npm", install, options)) ? project : undefined;
}
