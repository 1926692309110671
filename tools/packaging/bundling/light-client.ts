/**
 * Builds the light client `@aspenjs/connect`: the client and everything that it imports except libp2p, as one folder of
 * ES modules. The package's own build, the installation from git and the tests all use this code.
 */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { join } from "node:path";
import { build, type Metafile, type Plugin } from "esbuild";
import { BROWSER_CONDITION, entrySources, readManifest, ROOT_DIRECTORY } from "../../support/helpers/workspace.ts";
import { BUNDLE_OPTIONS } from "./bundle-options.ts";
import { bundleProblems } from "./bundle-problems.ts";
import { chunkNames, withChunkNames } from "./chunk-names.ts";
import { licenseTexts } from "./license-texts.ts";

export const LIGHT_CLIENT_FOLDER = "packages/connect";

const LIBP2P_PACKAGE = /node_modules\/(libp2p|@libp2p\/[^/]+|@chainsafe\/[^/]+)\//;

/** @param output the folder `dist` of the package */
export async function bundleLightClient(output: string): Promise<void> {
  const { metafile } = await build({
    ...BUNDLE_OPTIONS,
    entryPoints: entryPointsFor(),
    outdir: output,
    format: "esm",
    splitting: true,
    plugins: [withoutLibp2p],
  });
  const metafiles = [metafile, await bundleForPages(output)];
  const problems = metafiles.flatMap((each) => [...bundleProblems(each, []), ...lightnessProblems(each)]);
  if (problems.length > 0) throw new Error(`${LIGHT_CLIENT_FOLDER} cannot be bundled:\n${problems.join("\n")}`);
  writeFileSync(join(output, "THIRD-PARTY-LICENSES.txt"), licenseTexts(metafiles));
  renameChunks(output, metafiles);
}

function entryPointsFor(platform?: typeof BROWSER_CONDITION): string[] {
  const manifest = readManifest(join(ROOT_DIRECTORY, LIGHT_CLIENT_FOLDER));
  return [...entrySources({ folder: LIGHT_CLIENT_FOLDER, manifest }, platform).values()];
}

/** The chunks of both builds are named together, because they share one folder. */
function renameChunks(output: string, metafiles: readonly Metafile[]): void {
  const names = chunkNames(Object.fromEntries(metafiles.flatMap(({ outputs }) => Object.entries(outputs))));
  for (const [oldName, newName] of names) {
    const oldPath = join(output, `${oldName}.js`);
    const code = withChunkNames(readFileSync(oldPath, "utf8"), names, "js");
    rmSync(oldPath);
    writeFileSync(join(output, `${newName}.js`), code);
  }
}

/** Builds the entry points for browsers. With esbuild's platform `browser`, importing a Node.js module is an error. */
async function bundleForPages(output: string): Promise<Metafile> {
  const { metafile } = await build({
    ...BUNDLE_OPTIONS,
    entryPoints: entryPointsFor(BROWSER_CONDITION),
    platform: "browser",
    target: "es2023",
    outdir: output,
    format: "esm",
    // Keeps each `import()`, so that the user's bundler can split the page there.
    splitting: true,
  });
  return metafile;
}

function lightnessProblems({ inputs, outputs }: Metafile): string[] {
  const libp2p = new Set(Object.keys(inputs).flatMap((path) => LIBP2P_PACKAGE.exec(path)?.[1] ?? []));
  const loaded = Object.values(outputs).flatMap(({ imports }) => imports.filter(({ external }) => external === true));
  // `require` calls are refused: an ES module has no `require`, and one made from `import.meta.url` would fail when a
  // user bundles the client as CommonJS.
  const refused = loaded.filter(({ path, kind }) => !isBuiltin(path) || kind === "require-call");
  return [
    ...[...libp2p].map((name) => `it contains ${name}: the client must reach libp2p only through libp2p-node.ts`),
    ...refused.map(({ path, kind }) => `it loads ${path} by ${kind}: only modules of Node.js may be imported`),
  ];
}

const withoutLibp2p: Plugin = {
  name: "without-libp2p",
  setup(context) {
    context.onResolve({ filter: /\/libp2p-node\.ts$/ }, () => ({
      path: join(ROOT_DIRECTORY, LIGHT_CLIENT_FOLDER, "src/without-libp2p.ts"),
    }));
  },
};
