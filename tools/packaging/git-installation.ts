/** The installation that README.md describes. It takes a minute of CPU time, so all checks share one. */
import { cpSync, existsSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { oldestNodeDirectory } from "../suites/help-examples/src/oldest-node.ts";
import type { NpmVersion } from "../suites/help-examples/src/pinned-npm.ts";
import { requireCommand } from "../support/helpers/run-command.ts";
import { ROOT_DIRECTORY } from "../support/helpers/workspace.ts";
import { check } from "./checks.ts";
import { readmeSteps, userEnvironment } from "./user-shell.ts";

/** The time limit of an installation. It is generous, because other builds may share the machine. */
const INSTALL_TIMEOUT_MS = 900_000;

/**
 * Installs the current files by the README's commands. These leave the tarball of `aspen` in the project.
 * @returns the project, in and below which programs can import `aspen`; `undefined` if the installation has failed
 */
export async function installFromGit(scratch: string, npm: NpmVersion = 11): Promise<string | undefined> {
  const repository = await commitCurrentFiles(join(scratch, "repository"));
  return install(readmeSteps(repository), join(scratch, "from-git"), npm);
}

/** Makes a repository of the current files, committed or not, and returns its folder. */
export async function commitCurrentFiles(repository: string): Promise<string> {
  const files = await requireCommand("git", ["ls-files", "-co", "--exclude-standard", "--deduplicate"], {
    cwd: ROOT_DIRECTORY,
  });
  for (const file of files.trim().split("\n")) {
    if (existsSync(join(ROOT_DIRECTORY, file))) cpSync(join(ROOT_DIRECTORY, file), join(repository, file));
  }
  await commitFolder(repository);
  return repository;
}

/** Turns a folder into a repository with one commit. */
export async function commitFolder(repository: string): Promise<void> {
  const identity = ["-c", "user.name=check-packages", "-c", "user.email=check-packages@localhost"];
  await requireCommand("git", ["init", "--quiet"], { cwd: repository });
  await requireCommand("git", ["add", "--all"], { cwd: repository });
  await requireCommand("git", [...identity, "commit", "--quiet", "--message", "Current files"], { cwd: repository });
}

/**
 * Installs a commit of this repository, and returns the project's folder, or `undefined` if the installation failed.
 */
export function installCommit(commit: string, scratch: string): Promise<string | undefined> {
  // The commit may have another version than the README.
  const steps = readmeSteps(`${ROOT_DIRECTORY}#${commit}`).replace(/aspen-[\d.]+tgz/, "aspen-*.tgz");
  return install(steps, join(scratch, `from-${commit}`), 11);
}

async function install(steps: string, project: string, npm: NpmVersion): Promise<string | undefined> {
  mkdirSync(project);
  writeFileSync(join(project, "package.json"), "{}");
  // A user may build Aspen with the oldest supported Node.js, which comes with npm 11.
  const oldest = npm === 11 ? oldestNodeDirectory() : undefined;
  const env = userEnvironment(dirname(project), { npm, node: join(oldest ?? dirname(process.execPath), "node") });
  const options = { cwd: project, env, timeoutMs: INSTALL_TIMEOUT_MS };
  return (await check(`the README's installation, npm ${npm}`, "sh", ["-ec", steps], options)) ? project : undefined;
}
