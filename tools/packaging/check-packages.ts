/**
 * Checks Aspen as users get it, outside the workspace.
 *
 * The installation from git: runs the examples of all commands (`tools/suites/help-examples`) and of all pages (`tools/docs/manual`),
 * makes the light client, and uses both clients on Node.js, Bun and Deno. It builds `examples/notes` with Vite and
 * esbuild, and opens it in Chromium.
 *
 * The single packages: packs them from that installation, judges them with publint, imports every entry point, calls
 * their public functions with wrong arguments (`tools/suites/entries`), and runs the examples of the last release.
 * `test/release.long.test.ts` publishes them, and installs each alone.
 *
 * In both it does what the main README tells a newcomer to do, and measures the bundles of web pages.
 *
 *     pnpm check-packages
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { checkManual } from "../docs/manual/check-manual.ts";
import { useInstallation } from "../docs/manual/installation.ts";
import { oldestNodeDirectory } from "../suites/help-examples/src/oldest-node.ts";
import { listCommands, walkCommands } from "../suites/help-examples/src/walk.ts";
import { amount } from "../support/helpers/amount.ts";
import { requireCommand } from "../support/helpers/run-command.ts";
import { allOf, failedChecks, record } from "./checks.ts";
import { checkEmbeddedDashboard } from "./embedded-dashboard.ts";
import { installFromGit } from "./git-installation.ts";
import { walkNewcomerPath, type NewcomerProject } from "./newcomer-path.ts";
import { checkNotesExample } from "./notes-application.ts";
import { installAll, installSmall } from "./packed-packages.ts";
import { checkClientSize, checkDocumentsSize } from "./page-bundles.ts";
import { checkClients, checkEmbedded } from "./runtimes.ts";
import { checkFirstSteps, checkPublicFunctions } from "./single-packages.ts";
import { checkSlimLibraries } from "./slim-library-checks.ts";

const scratch = mkdtempSync(join(tmpdir(), "aspen-packages-"));
// A compile cache saves time, because npm, the builds and the examples start Node.js often with the same modules.
process.env["NODE_COMPILE_CACHE"] ??= join(scratch, "compiled");
// The compiler and esbuild are Go programs that exit quickly, so they are told to collect garbage less often.
process.env["GOGC"] ??= "800";
try {
  const fromGit = await installFromGit(scratch);
  if (fromGit !== undefined) {
    await checkSlimLibraries(fromGit);
    await allOf([checkCommands(fromGit), checkPackages(fromGit), checkPrograms(fromGit)]);
  }
} finally {
  rmSync(scratch, { recursive: true });
}
console.log(failedChecks() === 0 ? "all packages passed" : `${failedChecks()} checks failed`);
process.exitCode = failedChecks() === 0 ? 0 : 1;

async function checkPackages(fromGit: string): Promise<void> {
  await installSmall(fromGit, "raft");
  await checkFirstSteps(fromGit);
  const project = await installAll(fromGit);
  await checkPublicFunctions(project);
  await checkClientSize(project, "@aspenjs/embedded");
  await checkDocumentsSize(project, "@aspenjs/embedded", "@aspenjs/docs-crdt");
  await onEachNode("newcomer with packages", (nodeDirectory) =>
    newcomerProblems({ directory: project, nodeDirectory, packageName: "@aspenjs/embedded" }),
  );
}

async function checkCommands(directory: string): Promise<void> {
  const binDirectory = join(directory, "node_modules/.bin");
  const tree = await listCommands({ binDirectory, nodeDirectory: dirname(process.execPath) });
  await onEachNode(`examples of ${tree.length} commands`, (nodeDirectory) =>
    walkCommands({ binDirectory, nodeDirectory }, tree),
  );
}

/** Runs programs as users would write them, which import `aspen` or the light client `@aspenjs/connect`. */
async function checkPrograms(directory: string): Promise<void> {
  await checkClients(directory, await installSmall(directory, "connect"), scratch);
  await checkEmbedded(directory);
  await checkEmbeddedDashboard(directory);
  await onEachNode("newcomer with git", (nodeDirectory) => newcomerProblems({ directory, nodeDirectory }));
  await checkClientSize(directory, "aspen");
  await checkDocumentsSize(directory, "aspen", "aspen/docs-crdt");
  // This step comes last, because it adds packages to the project, which could hide a missing dependency from the
  // checks above.
  const installation = useInstallation(directory);
  await allOf([checkManual(installation), checkNotesExample(installation)]);
}

/**
 * Runs a check on the oldest supported Node.js, because the system tests run the same programs on the current one.
 * `pnpm test:all` runs it on both, at the same time.
 */
async function onEachNode(title: string, problemsOn: (nodeDirectory: string) => Promise<string[]>): Promise<void> {
  const oldest = oldestNodeDirectory();
  if (oldest === undefined) console.log(`skipped ${title} on the oldest Node.js, which is pinned for Linux only`);
  const current = dirname(process.execPath);
  const directories = oldest === undefined ? [current] : amount({ small: [oldest], large: [current, oldest] });
  const runs = directories.map(async (nodeDirectory) => {
    const version = await requireCommand(join(nodeDirectory, "node"), ["--version"]);
    const problems = await problemsOn(nodeDirectory).catch((error: unknown) => [String(error)]);
    record(`${title}, Node ${version.trim()}`, problems);
  });
  await Promise.all(runs);
}

async function newcomerProblems(project: NewcomerProject): Promise<string[]> {
  await walkNewcomerPath(project);
  return [];
}
