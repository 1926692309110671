/**
 * Builds each package into its own `dist`. Turbo calls this once for each package. An installation from git has neither
 * pnpm nor Turbo, and calls it for all packages at once.
 */
import { globSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, posix } from "node:path";
import { build as esbuild, type Metafile, type Plugin } from "esbuild";
import { build as tsup } from "tsup";
import { allEntrySources, ROOT_DIRECTORY, type WorkspacePackage } from "../../support/helpers/workspace.ts";
import { BUNDLE_OPTIONS } from "./bundle-options.ts";
import { bundleProblems } from "./bundle-problems.ts";
import { bundleLibp2pEntries } from "./bundled-entries.ts";
import { writeDeclarations } from "./declarations.ts";
import { licenseTexts } from "./license-texts.ts";
import { bundleLightClient, LIGHT_CLIENT_FOLDER } from "./light-client.ts";
import { installedWith, placeOf, withBuiltImports } from "./module-places.ts";
import { bundleProgram, PROGRAMS } from "./program-bundle.ts";
import { bundledLibraries } from "./published-manifest.ts";
import { scriptMetafiles, withScriptTexts } from "./script-text.ts";

export async function buildPackages(targets: readonly WorkspacePackage[]): Promise<void> {
  for (const { directory } of targets) rmSync(join(directory, "dist"), { recursive: true, force: true });
  await Promise.all([writeDeclarations(targets), ...targets.map((target) => buildCode(target))]);
}

/** Builds a package without its types. */
export function buildCode(target: WorkspacePackage, output = join(target.directory, "dist")): Promise<void> {
  const program = PROGRAMS.find((name) => target.folder === `apps/${name}`);
  if (program !== undefined) return bundleProgram(program, output);
  return target.folder === LIGHT_CLIENT_FOLDER ? bundleLightClient(output) : buildLibrary(target, output);
}

/** Builds one file for each module, so that a user's bundler can drop the unused modules. */
async function buildLibrary(target: WorkspacePackage, outDir: string): Promise<void> {
  const modules = await reachedModules(target);
  const sources = new Map(Object.keys(modules).map((source) => [join(ROOT_DIRECTORY, source), source]));
  const builtImports: Plugin = {
    name: "built-imports",
    setup(context) {
      context.onLoad({ filter: /./ }, ({ path }) => {
        const source = sources.get(path) ?? path;
        const find = (specifier: string): string | undefined =>
          modules[source]?.imports.find(({ original }) => original === specifier)?.path;
        return { contents: withBuiltImports(target, source, readFileSync(path, "utf8"), find), loader: "default" };
      });
    },
  };
  await tsup({
    entry: Object.fromEntries([...sources].map(([path, source]) => [placeOf(target, source), path])),
    outDir,
    config: false,
    tsconfig: join(target.directory, "tsconfig.json"),
    format: "esm",
    bundle: false,
    splitting: false,
    silent: true,
    // The simulation sets the hook for faults, which all other packages lose.
    define: target.folder === "packages/simulation" ? {} : BUNDLE_OPTIONS.define,
    esbuildPlugins: [withScriptTexts, builtImports],
  });
  const bundles = [
    ...(await scriptMetafiles(Object.keys(modules))),
    ...(bundledLibraries(target.manifest).length > 0 ? await bundleLibp2pEntries(target, outDir) : []),
  ];
  const problems = bundles.flatMap((metafile) => bundleProblems(metafile, installedWith(target)));
  if (problems.length > 0) {
    throw new Error(`parts of ${target.folder} cannot be bundled:\n${problems.join("\n")}`);
  }
  if (bundles.length > 0) writeFileSync(join(outDir, "THIRD-PARTY-LICENSES.txt"), licenseTexts(bundles));
}

/** Returns the modules that the entry points of a package reach, without those of its installed dependencies. */
async function reachedModules(target: WorkspacePackage): Promise<Metafile["inputs"]> {
  // All platform modules are built, because the user's runtime or bundler picks one by `imports` in package.json.
  const platforms = globSync(posix.join(target.folder, "src/platform/*/!(*.test).ts"), { cwd: ROOT_DIRECTORY });
  const { metafile } = await esbuild({
    ...BUNDLE_OPTIONS,
    entryPoints: [...new Set([...allEntrySources(target), ...platforms])],
    external: ["#platform/*", ...installedWith(target), ...bundledLibraries(target.manifest)],
    format: "esm",
    outdir: "unused",
    write: false,
    logLevel: "error",
  });
  return metafile.inputs;
}
