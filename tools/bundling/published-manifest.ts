import { INSTALLED_PACKAGES } from "./bundle-options.ts";
import { SOURCE_CONDITION, type ExportsMap, type Manifest } from "../workspace/workspace.ts";

/** A program is a bundle, and loads only these from `node_modules`. The self-test reads the file of `mime-db`. */
const NEXT_TO_PROGRAMS = new Set([...INSTALLED_PACKAGES, "@aspenjs/node", "@aspenjs/tui", "mime-db"]);

/** The manifest of a built package. pnpm calls this before it packs or publishes (`.pnpmfile.mjs`). */
export function publishedManifest({ scripts: _scripts, devDependencies: _tools, ...manifest }: Manifest): Manifest {
  const { bin, dependencies = {}, imports } = manifest;
  const exports = withoutSources(manifest.exports ?? {});
  const needed = Object.entries(dependencies).filter(([name]) => bin === undefined || NEXT_TO_PROGRAMS.has(name));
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

/** The declaration of a source file takes its place. */
function withoutSources(map: ExportsMap): ExportsMap {
  const entries = Object.entries(map).flatMap(([key, to]): [string, string | ExportsMap][] => {
    if (key !== SOURCE_CONDITION) return [[key, typeof to === "string" ? to : withoutSources(to)]];
    return typeof to === "string" ? [["types", to.replace(/src\/(.+)\.ts$/, "dist/$1.d.ts")]] : [];
  });
  return Object.fromEntries(entries);
}
