/** Runs the commands of the manual as they are printed, on a machine that has neither Python nor a compiler. */
import { existsSync, mkdtempSync, readFileSync, symlinkSync } from "node:fs";
import { delimiter, join } from "node:path";
import { pinnedNpm, type NpmVersion } from "../suites/help-examples/src/pinned-npm.ts";
import { fencedBlocks } from "../support/helpers/readme-example.ts";
import { ROOT_DIRECTORY } from "../support/helpers/workspace.ts";

export interface UserMachine {
  readonly npm: NpmVersion;
  /** The program `node`. The default is the one that runs. */
  readonly node?: string;
  /** The default is `true`. A slim container image has no git. */
  readonly hasGit?: boolean;
}

/** The place in the manual's commands at which a user puts the URL of the repository. */
const REPOSITORY = "/path/to/aspen";
/** What npm, Aspen and the shell scripts of git and pnpm start. */
const SYSTEM_PROGRAMS = ["sh", "env", "flock", "basename", "dirname", "readlink", "sed", "uname"];

/** Returns the environment of a shell that finds only Node.js, npm and a few programs of every Linux system. */
export function userEnvironment(scratch: string, machine: UserMachine): Record<string, string> {
  const programs = mkdtempSync(join(scratch, "programs-"));
  symlinkSync(machine.node ?? process.execPath, join(programs, "node"));
  for (const name of ["npm", "npx"] as const) symlinkSync(pinnedNpm(machine.npm, name), join(programs, name));
  const folders = (process.env["PATH"] ?? "").split(delimiter);
  for (const name of [...SYSTEM_PROGRAMS, ...(machine.hasGit === false ? [] : ["git"])]) {
    const found = folders.map((folder) => join(folder, name)).find((path) => existsSync(path));
    if (found !== undefined) symlinkSync(found, join(programs, name));
  }
  return {
    PATH: programs,
    PYTHON: "",
    NODE_OPTIONS: "",
    // These settings only save time and requests.
    NODE_COMPILE_CACHE: process.env["NODE_COMPILE_CACHE"] ?? join(scratch, "compiled"),
    npm_config_audit: "false",
    npm_config_fund: "false",
    npm_config_update_notifier: "false",
  };
}

/** Returns the first block of a page that is in this language and contains this text. */
export function blockOf(page: string, language: string, text: string): string {
  const blocks = fencedBlocks(readFileSync(join(ROOT_DIRECTORY, page), "utf8"));
  const block = blocks.find((each) => each.language === language && each.code.includes(text));
  if (block === undefined) throw new Error(`${page} has no ${language} block with ${text}`);
  return block.code;
}

/** Puts a repository, which may end in `#COMMIT`, into commands of the manual. */
export function withRepository(commands: string, repository: string): string {
  return commands.replaceAll(REPOSITORY, () => `'${repository}'`);
}

/** The commands with which README.md installs Aspen. */
export function readmeSteps(repository: string): string {
  return withRepository(blockOf("README.md", "sh", REPOSITORY), repository);
}
