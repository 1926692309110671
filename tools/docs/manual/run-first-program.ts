/**
 * Runs the first program of README.md on the sources of this checkout. Its data stays in `examples/.aspen`.
 *
 *     pnpm hello
 */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ROOT_DIRECTORY } from "../../support/helpers/workspace.ts";
import { linkSources } from "./installation.ts";
import { pagePrograms } from "./page-programs.ts";

const [program] = pagePrograms(readFileSync(join(ROOT_DIRECTORY, "README.md"), "utf8"));
if (program === undefined) throw new Error("README.md has no program");
const cwd = join(ROOT_DIRECTORY, "examples/.aspen");
mkdirSync(cwd, { recursive: true });
const scratch = mkdtempSync(join(tmpdir(), "aspen-hello-"));
try {
  const [node, ...flags] = linkSources(scratch).node;
  writeFileSync(join(scratch, "main.mjs"), program.code);
  process.exitCode = spawnSync(node, [...flags, join(scratch, "main.mjs")], { cwd, stdio: "inherit" }).status ?? 1;
} finally {
  rmSync(scratch, { recursive: true });
}
