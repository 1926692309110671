/**
 * Decides where a module and its declaration go in the `dist` of a package. Code that the package imports from its
 * `devDependencies` is copied to `inlined/NAME`, so that users install less: `raft` needs three packages, not eight.
 */
import { posix } from "node:path";
import type { WorkspacePackage } from "../../support/helpers/workspace.ts";
import { publishedManifest } from "./published-manifest.ts";

/** A doc comment matches as a whole, so that the imports of its examples stay as they are. */
const COMMENT_OR_IMPORT = /^ *\/\*\*[\s\S]*?\*\/|(?<=\bfrom |\bimport |\bimport\(\s*)["'](?<specifier>[^"'\n]+)["']/gm;

export function installedWith({ manifest }: WorkspacePackage): string[] {
  return Object.keys({ ...publishedManifest(manifest).dependencies, ...manifest.peerDependencies });
}

/**
 * Returns the path of a built module, relative to `dist` and without an extension.
 * @param source relative to the root
 */
export function placeOf({ folder }: WorkspacePackage, source: string): string {
  return source
    .replace(/\.[jt]s$/, "")
    .replace(/^.*node_modules\//, "inlined/")
    .replace(/^((?:packages|apps)\/([^/]+))\/src\//, (_, owner, name) =>
      owner === folder ? "" : `inlined/@aspenjs/${name}/`,
    );
}

/**
 * Rewrites the imports in a module's text, so that they point to the built files.
 * @param find returns the source file that a specifier names, or `undefined` if the import stays as it is
 */
export function withBuiltImports(
  target: WorkspacePackage,
  source: string,
  text: string,
  find: (specifier: string) => string | undefined,
): string {
  return text.replaceAll(COMMENT_OR_IMPORT, (match, specifier: string | undefined) => {
    const imported = specifier === undefined ? undefined : find(specifier);
    if (imported === undefined) return match;
    const path = posix.relative(posix.dirname(placeOf(target, source)), `${placeOf(target, imported)}.js`);
    return `"${path.startsWith(".") ? "" : "./"}${path}"`;
  });
}
