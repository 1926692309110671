import { INSTALLED_PACKAGES } from "./bundle-options.ts";
import { SOURCE_CONDITION, type ExportsMap, type Manifest } from "../../support/helpers/workspace.ts";

/**
 * The only dependencies that a published program keeps, because all others are inside its bundle. `mime-db` stays
 * because the self-test reads its file.
 */
const NEXT_TO_PROGRAMS = new Set([...INSTALLED_PACKAGES, "@aspenjs/node", "@aspenjs/tui", "mime-db"]);

/** The package that has libp2p inside the bundles of two entry points, and the only library that it installs. */
const WITH_BUNDLED_LIBP2P = { name: "@aspenjs/discovery", installs: "dns-packet" };

/** The dependencies of a library that its build contains, and that users therefore do not install. */
export function bundledLibraries({ name, dependencies = {} }: Manifest): string[] {
  if (name !== WITH_BUNDLED_LIBP2P.name) return [];
  return Object.keys(dependencies).filter(
    (each) => !each.startsWith("@aspenjs/") && each !== WITH_BUNDLED_LIBP2P.installs,
  );
}

/** The manifest of a built package. Its dependencies still have the versions of the workspace, such as `workspace:^`. */
export function publishedManifest({ scripts: _scripts, devDependencies: _tools, ...manifest }: Manifest): Manifest {
  const { bin, dependencies = {}, imports } = manifest;
  const exports = withoutSources(manifest.exports ?? {});
  const bundled = bundledLibraries(manifest);
  const needed = Object.entries(dependencies).filter(([name]) =>
    bin === undefined ? !bundled.includes(name) : NEXT_TO_PROGRAMS.has(name),
  );
  const types = Object.entries(exports).flatMap(([subpath, target]) =>
    typeof target === "object" ? [[subpath.slice("./".length) || "index", [target["types"]]] as const] : [],
  );
  return {
    ...manifest,
    dependencies: Object.fromEntries(needed),
    exports,
    ...(imports === undefined ? {} : { imports: withoutSources(imports) }),
    // With `"module": "commonjs"`, TypeScript 5 does not read `exports`.
    typesVersions: { "*": Object.fromEntries(types) },
  };
}

/** The fields of the root's manifest that serve only a clone. `private` keeps a clone from being published as it is. */
const CLONE_FIELDS = new Set(["private", "scripts", "devDependencies", "packageManager"]);

/** The manifest of the published `aspen`. */
export function publishedRootManifest(root: Manifest): Manifest {
  return Object.fromEntries(Object.entries(root).filter(([field]) => !CLONE_FIELDS.has(field)));
}

/** Replaces each source condition by a `types` condition that names the source's built declaration. */
function withoutSources(map: ExportsMap): ExportsMap {
  const entries = Object.entries(map).flatMap(([key, to]): [string, string | ExportsMap][] => {
    if (key !== SOURCE_CONDITION) return [[key, typeof to === "string" ? to : withoutSources(to)]];
    return typeof to === "string" ? [["types", to.replace(/src\/(.+)\.ts$/, "dist/$1.d.ts")]] : [];
  });
  return Object.fromEntries(entries);
}
