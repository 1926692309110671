/** Writes the `.d.ts` files of built packages with the native compiler, which is much faster than the one in tsup. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { dirname, join, posix } from "node:path";
import { requireCommand } from "../../support/helpers/run-command.ts";
import {
  allEntrySources,
  entrySources,
  readWorkspace,
  ROOT_DIRECTORY,
  type WorkspacePackage,
} from "../../support/helpers/workspace.ts";
import { installedWith, placeOf, withBuiltImports } from "./module-places.ts";

const MODULES = join(ROOT_DIRECTORY, "node_modules");
const SOURCES = new Map(readWorkspace().flatMap((each) => [...entrySources(each)]));
/**
 * The build of this package contains the types of other packages. For it all packages are compiled, because the
 * compiler emits nothing for a file that it found only through `node_modules`.
 */
const WITH_INLINED_TYPES = "packages/connect";

export async function writeDeclarations(targets: readonly WorkspacePackage[]): Promise<void> {
  const typed = targets.filter((target) => allEntrySources(target).length > 0).map(({ folder }) => folder);
  if (typed.length === 0) return;
  const folders = typed.includes(WITH_INLINED_TYPES) ? [...typed, "packages/*"] : typed;
  const compiled = mkdtempSync(join(MODULES, ".declarations-"));
  const compilerOptions = {
    noEmit: false,
    noCheck: true,
    declaration: true,
    emitDeclarationOnly: true,
    rootDir: ROOT_DIRECTORY,
    outDir: compiled,
  };
  try {
    const include = folders.map((folder) => `../../${folder}/src`);
    const project = { extends: "../../tsconfig.base.json", compilerOptions, include, exclude: ["../../**/*.test.ts"] };
    writeFileSync(join(compiled, "tsconfig.json"), JSON.stringify(project));
    await requireCommand(process.execPath, [join(MODULES, "@typescript/native/bin/tsc"), "-p", compiled]);
    for (const target of targets) copyReached(target, compiled);
  } finally {
    rmSync(compiled, { recursive: true });
  }
}

function copyReached(target: WorkspacePackage, compiled: string): void {
  const installed = installedWith(target);
  const reached = new Set(allEntrySources(target));
  for (const source of reached) {
    const original = readFileSync(join(compiled, source.replace(/\.ts$/, ".d.ts")), "utf8");
    const text = withBuiltImports(target, source, original, (specifier) => {
      if (isBuiltin(specifier) || installed.some((name) => `${specifier}/`.startsWith(`${name}/`))) return undefined;
      const imported = specifier.startsWith(".")
        ? posix.join(posix.dirname(source), specifier.replace(/\.js$/, ".ts"))
        : SOURCES.get(specifier);
      if (imported === undefined) throw new Error(`the types of ${target.folder} need ${specifier}, in ${source}`);
      reached.add(imported);
      return imported;
    });
    const place = placeOf(target, source);
    const file = join(target.directory, "dist", `${place}.d.ts`);
    const isCopy = place.startsWith("inlined/");
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, withDisposable(withOptionalLibp2p(isCopy ? asCopy(text) : text)));
  }
}

function asCopy(text: string): string {
  return text
    // With `#private`, the compiler would treat a class and its copy as incompatible types.
    .replaceAll(/^ +#private;\r?\n/gm, "")
    // An index file pulls in modules that the package does not use. They must not make users install `@types/node`.
    .replaceAll(/^import .* from "node:/gm, "// @ts-ignore\n$&");
}

/**
 * Lets the types compile without gossipsub and multiaddr, which an installation from git has only inside its bundles.
 * Their types matter only to users who bring their own libp2p, and who therefore install both.
 */
function withOptionalLibp2p(text: string): string {
  return text.replaceAll(/^import .* from "(@libp2p\/gossipsub|@multiformats\/multiaddr)"/gm, "// @ts-ignore\n$&");
}

/** Adds a reference to the types of `Disposable` where needed, because the compiler's default libraries lack them. */
function withDisposable(text: string): string {
  return /disposable|Symbol\.(async)?dispose/i.test(text) ? `/// <reference lib="esnext.disposable" />\n${text}` : text;
}
