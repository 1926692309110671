/** Bundles the programs of `apps`. Their packages, the installation from git and the tests all use this build. */
import { mkdirSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { build, type Metafile } from "esbuild";
import { readManifest, ROOT_DIRECTORY } from "../../support/helpers/workspace.ts";
import { BUNDLE_OPTIONS, COMPACT } from "./bundle-options.ts";
import { bundleProblems } from "./bundle-problems.ts";
import { chunkNames, withChunkNames } from "./chunk-names.ts";
import { bundleCommandLine } from "./command-line-bundle.ts";
import { FOR_LIBRARIES } from "./library-plugins.ts";
import { licenseTexts } from "./license-texts.ts";
import { reachedOutputs } from "./reached-outputs.ts";
import { scriptMetafiles, withScriptTexts } from "./script-text.ts";

export const PROGRAMS = ["cli", "node", "tui"] as const;
export type Program = (typeof PROGRAMS)[number];

/** Maps the name of each bundle to its source file. */
type EntryPoints = Readonly<Record<string, string>>;

/** The entry points that become ES modules. `bundleCommandLine` makes the rest of `aspen`. */
const MODULES: Readonly<Record<Program, EntryPoints>> = {
  cli: { "data-directory": "packages/data-directory/src/fs/index.ts" },
  node: { main: "apps/node/src/main.ts" },
  tui: { main: "apps/tui/src/main.ts", index: "apps/tui/src/index.ts" },
};

/** Defines `require` in each ES module of the bundle, because some bundled dependencies are CommonJS. */
const REQUIRE = `import { createRequire as requireFrom } from "node:module"; const require = requireFrom(import.meta.url);`;

/** @param output the folder `dist` of the program's package */
export async function bundleProgram(program: Program, output: string): Promise<void> {
  const bundles = await Promise.all([
    bundleModules(MODULES[program], output),
    ...(program === "cli" ? [bundleCommandLine(output)] : []),
  ]);
  const modules = bundles.flatMap(({ outputs }) => Object.values(outputs)).flatMap(({ inputs }) => Object.keys(inputs));
  const metafiles = [...bundles, ...(await scriptMetafiles(modules))];
  const { dependencies = {} } = readManifest(join(ROOT_DIRECTORY, "apps", program));
  const problems = metafiles.flatMap((metafile) => bundleProblems(metafile, Object.keys(dependencies)));
  if (problems.length > 0) throw new Error(`apps/${program} cannot be bundled:\n${problems.join("\n")}`);
  writeFileSync(join(output, "THIRD-PARTY-LICENSES.txt"), licenseTexts(metafiles));
}

async function bundleModules(entryPoints: EntryPoints, output: string): Promise<Metafile> {
  const { metafile, outputFiles } = await build({
    ...BUNDLE_OPTIONS,
    ...COMPACT,
    entryPoints,
    outdir: output,
    format: "esm",
    splitting: true,
    banner: { js: REQUIRE },
    plugins: [withScriptTexts, ...FOR_LIBRARIES],
    write: false,
  });
  const names = Object.keys(entryPoints).map((name) => `${name}.js`);
  const paths = Object.keys(metafile.outputs);
  const reached = reachedOutputs(
    metafile,
    paths.filter((path) => names.includes(basename(path))),
  );
  const newNames = chunkNames(reached);
  mkdirSync(output, { recursive: true });
  for (const { path, text } of outputFiles) {
    const name = newNames.get(basename(path, ".js"));
    if (name === undefined) continue;
    const mode = text.startsWith("#!") ? 0o777 : 0o666;
    writeFileSync(join(output, `${name}.js`), withChunkNames(text, newNames, "js"), { mode });
  }
  return metafile;
}
