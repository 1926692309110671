/**
 * Bundles the entry points of a package that need libp2p, together with libp2p. As dependencies, these libraries would
 * add a hundred packages to every installation, also to one that uses only the other entry points.
 */
import { globSync, rmSync } from "node:fs";
import { join, posix, relative, sep } from "node:path";
import { build, type Metafile, type Plugin } from "esbuild";
import { allEntrySources, ROOT_DIRECTORY, type WorkspacePackage } from "../../support/helpers/workspace.ts";
import { BUNDLE_OPTIONS } from "./bundle-options.ts";
import { FOR_LIBRARIES } from "./library-plugins.ts";
import { installedWith, placeOf } from "./module-places.ts";

/** The folder, in `src` and in `dist`, of the only modules that may import libp2p. */
const FOLDER = "libp2p";

/** Replaces the built modules of that folder by one bundle for each of its entry points. */
export function bundleLibp2pEntries(target: WorkspacePackage, outDir: string): Promise<Metafile[]> {
  for (const file of globSync(`${FOLDER}/**/*.js`, { cwd: outDir })) rmSync(join(outDir, file));
  const entries = allEntrySources(target).filter((source) => placeOf(target, source).startsWith(`${FOLDER}/`));
  return Promise.all(
    entries.map(async (source) => {
      const place = placeOf(target, source);
      const { metafile } = await build({
        ...BUNDLE_OPTIONS,
        entryPoints: [source],
        outfile: join(outDir, `${place}.js`),
        format: "esm",
        external: installedWith(target).filter((name) => name.startsWith("@aspenjs/")),
        plugins: [withSharedModules(target, posix.dirname(place)), ...FOR_LIBRARIES],
      });
      return metafile;
    }),
  );
}

/** Imports the package's other modules from their built files, so that no class exists twice. */
function withSharedModules(target: WorkspacePackage, from: string): Plugin {
  return {
    name: "shared-modules",
    setup(context) {
      context.onResolve({ filter: /^\.\.\/.*\.ts$/ }, ({ path, resolveDir }) => {
        const place = placeOf(target, relative(ROOT_DIRECTORY, join(resolveDir, path)).replaceAll(sep, "/"));
        if (place.startsWith(`${FOLDER}/`)) return undefined;
        return { path: posix.relative(from, `${place}.js`), external: true };
      });
    },
  };
}
