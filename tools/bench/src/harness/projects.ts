/** The installations that a command compares: the working tree and the last release. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { Command, InvalidArgumentError, program } from "commander";
import { hasRelease, LAST_RELEASE, type EarlierRelease } from "../../../suites/e2e/src/earlier-release.ts";
import { buildProject } from "../../../packaging/built-project.ts";
import { installCommit, installFromGit } from "../../../packaging/git-installation.ts";
import { TemporaryDirectory } from "./clean-up.ts";

const VERSIONS = ["current", LAST_RELEASE.version];

export const VERSION_CHOICES = `some of ${VERSIONS.join(", ")}, or projects in which aspen is installed`;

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
  return { current: await prepareCurrent(flags.installed), release: await prepareRelease(flags.release) };
}

export async function prepareCurrent(project: string | undefined): Promise<string> {
  return project === undefined ? builtTree() : requireAspen(project);
}

export async function prepareRelease(project: string | undefined): Promise<string> {
  return project === undefined ? installedRelease(LAST_RELEASE) : requireAspen(project);
}

export function versionList(text: string): readonly string[] {
  const versions = text.split(",");
  if (versions.every((version) => VERSIONS.includes(version) || hasAspen(version))) return versions;
  throw new InvalidArgumentError(VERSION_CHOICES);
}

/** Returns the project for an item of `versionList`, which is built or installed first unless the item is a folder. */
export async function prepareVersion(version: string): Promise<string> {
  if (version === "current") return builtTree();
  return version === LAST_RELEASE.version ? installedRelease(LAST_RELEASE) : version;
}

/** Installs the working tree as a user would, which takes much longer than building it. Returns the project. */
export async function installedTree(): Promise<string> {
  return (await installFromGit(new TemporaryDirectory().path)) ?? program.error("aspen could not be installed");
}

/** Returns the project, or ends the program if Aspen is not installed in it. */
export function requireAspen(project: string): string {
  return hasAspen(project) ? project : program.error(`aspen is not installed in ${project}`);
}

function hasAspen(project: string): boolean {
  return existsSync(join(project, "node_modules/aspen"));
}

async function builtTree(): Promise<string> {
  const { path } = new TemporaryDirectory();
  await buildProject(path);
  return path;
}

async function installedRelease(release: EarlierRelease): Promise<string> {
  const { version, commit } = release;
  if (!(await hasRelease(release))) {
    program.error(`this clone lacks the commit of ${version}: fetch its history, or name a project that has it`);
  }
  const project = await installCommit(commit, new TemporaryDirectory().path);
  return project ?? program.error(`${version} could not be installed`);
}
