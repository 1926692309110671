/**
 * Checks the code blocks of the pages, and the examples, without a build. `check-packages.ts` does the same with the
 * installation from git.
 *
 *     pnpm tool docs:check [page or folder…]
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative, resolve } from "node:path";
import { failedChecks } from "../../packaging/checks.ts";
import { ROOT_DIRECTORY } from "../../support/helpers/workspace.ts";
import { checkManual } from "./check-manual.ts";
import { linkSources } from "./installation.ts";

process.env["NODE_COMPILE_CACHE"] ??= join(ROOT_DIRECTORY, "node_modules/.cache/compiled-sources");
const chosen = process.argv.slice(2).map((path) => relative(ROOT_DIRECTORY, resolve(path)));
const scratch = mkdtempSync(join(tmpdir(), "aspen-manual-"));
try {
  await checkManual(linkSources(scratch), chosen);
} finally {
  rmSync(scratch, { recursive: true });
}
console.log(failedChecks() === 0 ? "all programs passed" : `${failedChecks()} checks failed`);
process.exitCode = failedChecks() === 0 ? 0 : 1;
