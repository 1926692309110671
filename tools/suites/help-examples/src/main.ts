/**
 * Runs the examples of the help texts on the build that the tests use. `pnpm verify` uses an installation from git.
 *
 *     pnpm tool help-examples [--oldest] [scene…]
 */
import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { parseArgs } from "node:util";
import { buildPrograms } from "../../../support/test-runner/bundle-programs.ts";
import { PROGRAMS } from "../../../packaging/bundling/program-bundle.ts";
import { readManifest } from "../../../support/helpers/workspace.ts";
import { oldestNodeDirectory } from "./oldest-node.ts";
import { listCommands, walkCommands } from "./walk.ts";

const { values, positionals } = parseArgs({ options: { oldest: { type: "boolean" } }, allowPositionals: true });
const nodeDirectory = values.oldest === true ? oldestNodeDirectory() : dirname(process.execPath);
if (nodeDirectory === undefined) throw new Error("the oldest Node.js is pinned for Linux only");
const built = await buildPrograms();
const binDirectory = mkdtempSync(join(tmpdir(), "aspen-bin-"));
try {
  for (const program of PROGRAMS) {
    const directory = join(built, "node_modules/@aspenjs", program);
    for (const [name, path] of Object.entries(readManifest(directory).bin ?? {})) {
      symlinkSync(join(directory, path), join(binDirectory, name));
    }
  }
  const installation = { binDirectory, nodeDirectory };
  const tree = await listCommands(installation);
  const problems = await walkCommands(installation, tree, positionals.length > 0 ? positionals : undefined);
  for (const problem of problems) console.log(`FAILED  ${problem.replaceAll("\n", "\n        ")}`);
  console.log(`${tree.length} commands, ${problems.length} problems`);
  process.exitCode = problems.length === 0 ? 0 : 1;
} finally {
  rmSync(binDirectory, { recursive: true });
}
