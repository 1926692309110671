/**
 * The one recipe for the programs of `apps`. Their packages, the installation from git and the tests all use it. A bundle
 * is one flat folder, so a module finds the scripts that it starts next to itself, as it does in the sources.
 */
import { writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { build, type Metafile } from "esbuild";
import { readManifest, ROOT_DIRECTORY } from "../workspace/workspace.ts";
import { BUNDLE_OPTIONS } from "./bundle-options.ts";
import { bundleProblems } from "./bundle-problems.ts";
import { bundleCommandLine } from "./command-line-bundle.ts";
import { licenseTexts } from "./license-texts.ts";

export const PROGRAMS = ["cli", "node", "tui"] as const;
export type Program = (typeof PROGRAMS)[number];

/** Threads and processes that are started by path. */
export const SCRIPTS = [
  "packages/blobs/src/fs/workers/store-worker.ts",
  "packages/data-directory/src/fs/examination/examination-process.ts",
  "packages/iroh/src/system/process/iroh-process.ts",
  "packages/log-store/src/lmdb/audit/probe.ts",
  "packages/state-machine/src/sqlite/maintenance/maintenance-worker.ts",
  "packages/state-machine/src/sqlite/maintenance/writing-worker.ts",
  "packages/state-machine/src/sqlite/queries/sql-process.ts",
  "packages/state-machine/src/sqlite/queries/sql-watchdog.ts",
];

const SCRIPT_ENTRY_POINTS = Object.fromEntries(SCRIPTS.map((source) => [basename(source, ".ts"), source]));

/** Source files by the names of their bundles. */
type EntryPoints = Readonly<Record<string, string>>;

/** The entry points that become ES modules. `bundleCommandLine` makes the rest of `aspen`. */
const MODULES: Readonly<Record<Program, EntryPoints>> = {
  cli: { "data-directory": "packages/data-directory/src/fs/index.ts", ...SCRIPT_ENTRY_POINTS },
  node: { main: "apps/node/src/main.ts", ...SCRIPT_ENTRY_POINTS },
  tui: { main: "apps/tui/src/main.ts", index: "apps/tui/src/index.ts" },
};

/** Some dependencies are CommonJS modules. */
const REQUIRE = `import { createRequire as requireFrom } from "node:module"; const require = requireFrom(import.meta.url);`;

/** @param output the folder `dist` of the program's package */
export async function bundleProgram(program: Program, output: string): Promise<void> {
  const metafiles = await Promise.all([
    bundleModules(MODULES[program], output),
    ...(program === "cli" ? [bundleCommandLine(output)] : []),
  ]);
  const { dependencies = {} } = readManifest(join(ROOT_DIRECTORY, "apps", program));
  const problems = metafiles.flatMap((metafile) => bundleProblems(metafile, Object.keys(dependencies)));
  if (problems.length > 0) throw new Error(`apps/${program} cannot be bundled:\n${problems.join("\n")}`);
  writeFileSync(join(output, "THIRD-PARTY-LICENSES.txt"), licenseTexts(metafiles));
}

async function bundleModules(entryPoints: EntryPoints, output: string): Promise<Metafile> {
  const { metafile } = await build({
    ...BUNDLE_OPTIONS,
    entryPoints,
    outdir: output,
    format: "esm",
    splitting: true,
    banner: { js: REQUIRE },
  });
  return metafile;
}
