/** The packages that people install alone: the first steps of their READMEs, and the property test of their functions. */
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { onFreePorts } from "../docs/manual/free-ports.ts";
import { amount } from "../support/helpers/amount.ts";
import { fencedBlocks, readmeExample } from "../support/helpers/readme-example.ts";
import { runCommand } from "../support/helpers/run-command.ts";
import { ROOT_DIRECTORY } from "../support/helpers/workspace.ts";
import { check, PROGRAM_TIMEOUT_MS, record } from "./checks.ts";
import { footprintOf } from "./footprint.ts";
import { userEnvironment } from "./user-shell.ts";

const SINGLE_PACKAGES = ["raft", "log-store", "state-machine", "tls", "transport", "discovery", "blobs", "docs-crdt"];
/** The README of Raft promises this for its example, and that it has no native code. */
const RAFT_EXAMPLE_BYTES_MAX = 10e6;

/**
 * Runs the installation commands of each README in a new project, and then its first example. It prints the size of each
 * installation. `.ci/run` does this for Raft, and `pnpm test:all` for all.
 * @param fromGit a project with the tarball of `aspen`, which replaces the README's slow `npm pack`
 */
export async function checkFirstSteps(fromGit: string): Promise<void> {
  const tarball = readdirSync(fromGit).find((file) => file.endsWith(".tgz")) ?? "";
  for (const name of amount({ small: ["raft"], large: SINGLE_PACKAGES })) {
    const readme = readFileSync(join(ROOT_DIRECTORY, "packages", name, "README.md"), "utf8");
    const steps = fencedBlocks(readme).find(({ language }) => language === "sh")?.code ?? "";
    const cwd = mkdtempSync(join(dirname(fromGit), `${name}-`));
    writeFileSync(join(cwd, "package.json"), '{ "type": "module" }');
    writeFileSync(join(cwd, "example.ts"), await onFreePorts(readmeExample(readme) ?? "throw 'no example'"));
    cpSync(join(fromGit, tarball), join(cwd, tarball));
    const options = { cwd, env: userEnvironment(dirname(fromGit), { npm: 11 }), timeoutMs: PROGRAM_TIMEOUT_MS * 2 };
    const script = `${steps.replace(/^npm pack .*/m, "")}\nnode example.ts`;
    if (!(await check(`installation and example of ${name}`, "sh", ["-ec", script], options))) continue;
    const { packages, bytes, nativeFiles } = footprintOf(cwd);
    const problems = [...nativeFiles, ...(bytes > RAFT_EXAMPLE_BYTES_MAX ? ["it is too large"] : [])];
    const size = `${packages.length} packages, ${(bytes / 1e6).toFixed(1)} MB`;
    record(`size of the example of ${name}: ${size}`, name === "raft" ? problems : []);
  }
}

/** Runs `tools/suites/entries` in a project that has installed the tarballs of all packages. */
export async function checkPublicFunctions(project: string): Promise<void> {
  const cwd = join(project, "entries");
  cpSync(join(ROOT_DIRECTORY, "tools/suites/entries/src"), cwd, { recursive: true });
  mkdirSync(join(cwd, "node_modules"));
  symlinkSync(join(ROOT_DIRECTORY, "node_modules/fast-check"), join(cwd, "node_modules/fast-check"), "junction");
  const flags = ["--samples", amount({ small: "2", large: "10" })];
  const options = { cwd, timeoutMs: PROGRAM_TIMEOUT_MS * 3 };
  const { exitCode, output } = await runCommand(process.execPath, ["main.ts", ...flags], options);
  const untested = SINGLE_PACKAGES.filter((name) => !new RegExp(`^${name}: [1-9]`, "m").test(output));
  const problems = [...(exitCode === 0 ? [] : [output]), ...untested.map((name) => `no call of ${name} ran`)];
  if (record("public functions of the single packages", problems)) {
    console.log(output.replaceAll(/^(?=.)/gm, "        "));
  }
}
