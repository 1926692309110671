/**
 * `pnpm check` lints and tests what differs from the branch `main`, or from the commit in `TURBO_SCM_BASE`.
 *
 * Types are checked as one incremental program. Packages import each other's sources, so a program for each dependent
 * package would check the same files many times.
 */
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { runCommand } from "../support/helpers/run-command.ts";
import { readWorkspace, ROOT_DIRECTORY } from "../support/helpers/workspace.ts";
import { filesOfTier } from "../support/test-runner/tiers.ts";
import { scopeOf } from "./change-scope.ts";

const VERIFY = "tools/checks/verify.ts";

const base = process.env["TURBO_SCM_BASE"] ?? mainBranch();
const changed = changedFiles();
const { packages, otherPaths, toolFolders } = scopeOf(
  changed,
  readWorkspace().map(({ folder }) => folder),
);
const paths = otherPaths.filter((path) => existsSync(join(ROOT_DIRECTORY, path)));
const testedTools = toolFolders.filter((folder) => filesOfTier(ROOT_DIRECTORY, "unit", folder.slice(0, -1)).length > 0);

console.log(`Files that differ from ${base}: ${changed.length}`);
await run("node", [VERIFY, "--only", paths.length > 0 ? "format,lint,types,layers" : "types", ...paths]);
if (!paths.includes(".")) await runInPackages("lint");
if (process.exitCode === 1) {
  console.log('No test has run. Correct the faults above first; "pnpm fix" corrects formatting and simple lint.');
} else {
  await runInPackages("test");
  if (testedTools.length > 0) await run("node", ["tools/support/test-runner/run-tests.ts", ...testedTools]);
  console.log(`Tested: ${[...packages, ...testedTools].join(", ") || "nothing"}. "pnpm test" runs all unit tests.`);
}

async function runInPackages(task: string): Promise<void> {
  if (packages.length === 0) return;
  await run("turbo", ["run", task, "--continue", ...packages.map((folder) => `--filter=./${folder}`)]);
}

async function run(command: string, words: readonly string[]): Promise<void> {
  const { exitCode } = await runCommand(command, words, { cwd: ROOT_DIRECTORY, isEchoed: true });
  if (exitCode !== 0) process.exitCode = 1;
}

function mainBranch(): string {
  const name = git(
    "for-each-ref",
    "--count=1",
    "--format=%(refname:short)",
    "refs/heads/main",
    "refs/remotes/origin/main",
  ).trim();
  if (name === "") throw new Error("this clone has no branch main; set TURBO_SCM_BASE to the commit to compare with");
  return name;
}

/** Includes new and deleted files. A moved file counts in both places. */
function changedFiles(): string[] {
  const tracked = git("diff", "-z", "--name-only", "--no-renames", "--merge-base", base, "--");
  const untracked = git("ls-files", "-z", "--others", "--exclude-standard");
  return (tracked + untracked).split("\0").filter((file) => file !== "");
}

function git(...words: string[]): string {
  return execFileSync("git", words, { cwd: ROOT_DIRECTORY, encoding: "utf8" });
}
