/**
 * Checks Aspen as users get it, outside the workspace, in two installations that are made at the same time.
 *
 * The packages: builds and packs each public one, judges its tarball with publint, and installs all together with npm.
 * There it imports every entry point, starts every program and runs the first `ts` block of every README, also of
 * earlier releases. The packages that promise a small installation are also installed alone.
 *
 * The installation from git: runs the examples of all commands (`tools/walk`) and of all pages (`tools/manual`),
 * makes the light client, and uses both clients on Node.js, Bun and Deno. It builds `examples/notes` with Vite and
 * esbuild, and opens it in Chromium.
 *
 * In both it does what the main README tells a newcomer to do, on the oldest and the current Node.js, and measures
 * the bundles of web pages.
 *
 *     pnpm check-packages [folder…]
 *
 * Folders, when given, must include what they depend on. Turbo and pack need pnpm on the PATH, as scripts have it.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { checkManual } from "../manual/check-manual.ts";
import { useInstallation } from "../manual/installation.ts";
import { oldestNodeDirectory } from "../walk/src/oldest-node.ts";
import { listCommands, walkCommands } from "../walk/src/walk.ts";
import { requireCommand } from "../workspace/run-command.ts";
import { startTrialCluster } from "../workspace/trial-cluster.ts";
import { entryPoints, ROOT_DIRECTORY, SOURCE_CONDITION } from "../workspace/workspace.ts";
import { allOf, failedChecks, record } from "./checks.ts";
import { checkEmbeddedDashboard } from "./embedded-dashboard.ts";
import { installFromGit } from "./git-installation.ts";
import { walkNewcomerPath, type NewcomerProject } from "./newcomer-path.ts";
import { checkNotesExample } from "./notes-application.ts";
import { buildAndPack, checkTypes, installPacked, runReleasedExamples, useAsUser } from "./packed-packages.ts";
import { checkClientSize, checkDocumentsSize } from "./page-bundles.ts";
import { checkClients, checkEmbedded } from "./runtimes.ts";
import { checkSmallPackages, installLightClient } from "./small-installations.ts";

const chosen = process.argv.slice(2);
const scratch = mkdtempSync(join(tmpdir(), "aspen-packages-"));
// npm, the builds and the examples start Node.js many times, with the same modules.
process.env["NODE_COMPILE_CACHE"] ??= join(scratch, "compiled");
// The compiler and esbuild end so soon that collecting garbage is wasted.
process.env["GOGC"] ??= "800";
try {
  await allOf([checkPackages(), ...(chosen.length === 0 ? [checkInstallationFromGit()] : [])]);
} finally {
  rmSync(scratch, { recursive: true });
}
console.log(failedChecks() === 0 ? "all packages passed" : `${failedChecks()} checks failed`);
process.exitCode = failedChecks() === 0 ? 0 : 1;

async function checkPackages(): Promise<void> {
  const packed = await buildAndPack(chosen, scratch);
  if (packed === undefined) return;
  await checkSmallPackages(packed, scratch);
  const project = join(scratch, "project");
  if (!(await installPacked(packed, packed, project))) return;
  await checkTypes(
    project,
    packed.flatMap(({ manifest }) => entryPoints(manifest)),
  );
  const aspen =
    chosen.length === 0
      ? [join(project, "node_modules/.bin/aspen")]
      : [`--conditions=${SOURCE_CONDITION}`, join(ROOT_DIRECTORY, "apps/cli/src/main.ts")];
  const cluster = await startTrialCluster(aspen, join(scratch, "cluster"), 1);
  try {
    for (const item of packed) await useAsUser(item, project, cluster.ticket);
    if (chosen.length === 0) await runReleasedExamples(project, cluster.ticket);
  } finally {
    await cluster.stop();
  }
  if (chosen.length > 0) return;
  await checkClientSize(project, "@aspenjs/embedded");
  await checkDocumentsSize(project, "@aspenjs/embedded", "@aspenjs/docs-crdt");
  await onEachNode("newcomer with packages", (nodeDirectory) =>
    newcomerProblems({ directory: project, nodeDirectory, packageName: "@aspenjs/embedded" }),
  );
}

async function checkInstallationFromGit(): Promise<void> {
  const directory = await installFromGit(scratch);
  if (directory !== undefined) await allOf([checkCommands(directory), checkPrograms(directory)]);
}

async function checkCommands(directory: string): Promise<void> {
  const binDirectory = join(directory, "node_modules/.bin");
  const tree = await listCommands({ binDirectory, nodeDirectory: dirname(process.execPath) });
  await onEachNode(`examples of ${tree.length} commands`, (nodeDirectory) =>
    walkCommands({ binDirectory, nodeDirectory }, tree),
  );
}

/** The programs of users, which import `aspen` or the light client. */
async function checkPrograms(directory: string): Promise<void> {
  const light = await installLightClient(directory, scratch);
  if (light !== undefined) await checkClients(directory, light, scratch);
  await checkEmbedded(directory);
  await checkEmbeddedDashboard(directory);
  await onEachNode("newcomer with git", (nodeDirectory) => newcomerProblems({ directory, nodeDirectory }));
  await checkClientSize(directory, "aspen");
  await checkDocumentsSize(directory, "aspen", "aspen/docs-crdt");
  // It comes last, because it adds packages to the project, which could hide a missing dependency from the checks above.
  const installation = useInstallation(directory);
  await allOf([checkManual(installation), checkNotesExample(installation)]);
}

/** On the oldest and the current Node.js at the same time. */
async function onEachNode(title: string, problemsOn: (nodeDirectory: string) => Promise<string[]>): Promise<void> {
  const oldest = oldestNodeDirectory();
  if (oldest === undefined) console.log(`skipped ${title} on the oldest Node.js, which is pinned for Linux only`);
  const runs = [dirname(process.execPath), ...(oldest === undefined ? [] : [oldest])].map(async (nodeDirectory) => {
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
