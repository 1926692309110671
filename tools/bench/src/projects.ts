/** The two installations that a command compares: the working tree and the last release. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { Command, program } from "commander";
import { hasRelease, LAST_RELEASE } from "../../e2e/src/earlier-release.ts";
import { buildProject } from "../../packaging/built-project.ts";
import { installCommit } from "../../packaging/git-installation.ts";
import { TemporaryDirectory } from "./clean-up.ts";

export interface ProjectFlags {
  readonly installed?: string;
  readonly release?: string;
}

export function commandWithProjects(name: string): Command {
  return new Command(name)
    .option("--installed <directory>", "a project in which aspen is installed; by default the working tree is built")
    .option("--release <directory>", `the same for the other side; by default ${LAST_RELEASE.version} is installed`);
}

/** Returns the folders of both projects, and makes those that the flags do not name. */
export async function prepareProjects(flags: ProjectFlags): Promise<{ current: string; release: string }> {
  for (const project of [flags.installed, flags.release]) {
    if (project !== undefined && !existsSync(join(project, "node_modules/aspen"))) {
      program.error(`aspen is not installed in ${project}`);
    }
  }
  return { current: flags.installed ?? (await builtTree()), release: flags.release ?? (await installedRelease()) };
}

async function builtTree(): Promise<string> {
  const { path } = new TemporaryDirectory();
  await buildProject(path);
  return path;
}

async function installedRelease(): Promise<string> {
  const { version, commit } = LAST_RELEASE;
  if (!(await hasRelease(LAST_RELEASE))) {
    program.error(`this clone lacks the commit of ${version}: fetch its history, or give --release`);
  }
  const project = await installCommit(commit, new TemporaryDirectory().path);
  return project ?? program.error(`${version} could not be installed`);
}
