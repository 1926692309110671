/**
 * Starts `examples/notes` on the sources of this checkout. Its data stays in `examples/notes/.aspen`.
 *
 *     pnpm notes [flags of its server…]
 */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ROOT_DIRECTORY } from "../../support/helpers/workspace.ts";
import { copyNotesOnSources } from "./notes-example.ts";

const scratch = mkdtempSync(join(tmpdir(), "aspen-notes-"));
// Ctrl-C is ignored here: the server gets it too, and this process must outlive it to remove the copied files.
process.on("SIGINT", () => {});
try {
  const [node, ...start] = copyNotesOnSources(scratch).command;
  const flags = ["--data", join(ROOT_DIRECTORY, "examples/notes/.aspen"), ...process.argv.slice(2)];
  process.exitCode = spawnSync(node, [...start, ...flags], { stdio: "inherit" }).status ?? 1;
} finally {
  rmSync(scratch, { recursive: true });
}
