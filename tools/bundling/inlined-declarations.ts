/**
 * Gives a package the type declarations of the other packages of Aspen whose code it contains, so that its types need
 * nothing but its `dependencies`.
 */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { dirname, join, posix } from "node:path";
import {
  allEntrySources,
  entrySources,
  readWorkspace,
  type Manifest,
  type WorkspacePackage,
} from "../workspace/workspace.ts";

/** A comment matches as a whole, so that the imports of its examples stay as they are. */
const COMMENT_OR_IMPORT = /\/\*[\s\S]*?\*\/|(?<=\bfrom |\bimport[( ])"(?<specifier>[^"]+)"/g;

/** The entry points of the workspace that users of this package do not get with its dependencies, with their sources. */
export function ownEntrySources(manifest: Manifest): ReadonlyMap<string, string> {
  const own = readWorkspace().filter(({ manifest: { name = "" } }) => !isInstalledWith(manifest, name));
  return new Map(own.flatMap((each) => [...entrySources(each)]));
}

/**
 * Copies the declarations that the entry points of a package reach. Those of other packages go to `inlined/NAME`.
 * @param compiled has the declarations in the folders of their sources: `packages/api/src/index.d.ts`
 * @param output the folder `dist` of the package
 */
export function copyDeclarations(target: WorkspacePackage, compiled: string, output: string): void {
  const sources = ownEntrySources(target.manifest);
  const placeOf = (source: string): string =>
    source.startsWith(`${target.folder}/`)
      ? posix.relative(`${target.folder}/src`, source)
      : source.replace(/^[^/]+\/([^/]+)\/src\//, "inlined/$1/");
  const reached = new Set(allEntrySources(target));
  for (const source of reached) {
    const place = placeOf(source);
    const link = (match: string, specifier: string | undefined): string => {
      if (specifier === undefined || isBuiltin(specifier) || isInstalledWith(target.manifest, specifier)) return match;
      const imported = specifier.startsWith(".")
        ? posix.join(posix.dirname(source), specifier.replace(/\.js$/, ".ts"))
        : sources.get(specifier);
      if (imported === undefined) throw new Error(`the types of ${target.folder} need ${specifier}, in ${source}`);
      reached.add(imported);
      const path = posix.relative(posix.dirname(place), placeOf(imported)).replace(/\.ts$/, ".js");
      return `"${path.startsWith(".") ? "" : "./"}${path}"`;
    };
    const text = readFileSync(join(compiled, declarationOf(source)), "utf8").replaceAll(COMMENT_OR_IMPORT, link);
    const file = join(output, declarationOf(place));
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, withDisposable(place.startsWith("inlined/") ? asCopy(text) : text));
  }
}

function asCopy(text: string): string {
  return (
    text
      // With this mark, the compiler would refuse an object of a class where the copy of that class is expected.
      .replaceAll(/^ +#private;\r?\n/gm, "")
      // An index brings files along that the package does not use. They must not make users install the types of Node.js.
      .replaceAll(/^import .* from "node:/gm, "// @ts-ignore\n$&")
  );
}

/** The default libraries of the compiler do not have it yet. */
function withDisposable(text: string): string {
  return /disposable|Symbol\.(async)?dispose/i.test(text) ? `/// <reference lib="esnext.disposable" />\n${text}` : text;
}

function isInstalledWith({ dependencies, peerDependencies }: Manifest, specifier: string): boolean {
  const names = Object.keys({ ...dependencies, ...peerDependencies });
  return names.some((name) => `${specifier}/`.startsWith(`${name}/`));
}

function declarationOf(source: string): string {
  return source.replace(/\.ts$/, ".d.ts");
}
