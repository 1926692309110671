import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** The fields of a package.json that the tools read. Any of them may be missing. */
export interface Manifest {
  readonly name?: string;
  readonly version?: string;
  readonly description?: string;
  readonly license?: string;
  readonly private?: boolean;
  readonly type?: string;
  readonly sideEffects?: boolean;
  readonly files?: readonly string[];
  readonly scripts?: Readonly<Record<string, string>>;
  readonly bin?: string | Readonly<Record<string, string>>;
  readonly engines?: Readonly<Record<string, string>>;
  readonly repository?: { readonly url?: string; readonly directory?: string };
  readonly exports?: ExportsMap;
  readonly imports?: ExportsMap;
  readonly typesVersions?: object;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
  readonly optionalDependencies?: Readonly<Record<string, string>>;
  /** The packages that users install themselves if they use certain entry points. */
  readonly peerDependencies?: Readonly<Record<string, string>>;
  readonly peerDependenciesMeta?: Readonly<Record<string, object>>;
}

/** The `exports` or `imports` of a package.json, which map subpaths and conditions to files. */
export interface ExportsMap {
  readonly [key: string]: string | ExportsMap;
}

export interface WorkspacePackage {
  /** Relative to the root, with forward slashes: `packages/ports`. */
  readonly folder: string;
  readonly directory: string;
  readonly manifest: Manifest;
}

export const ROOT_DIRECTORY = join(import.meta.dirname, "../../..");
/** The folders that contain the private packages of `tools`. */
export const TOOL_GROUPS = ["tools", "tools/docs", "tools/suites", "tools/support"];

export const SOURCE_CONDITION = "@aspenjs/source";
/** The export condition that bundlers set for web pages and workers. It comes first in an entry point's conditions. */
export const BROWSER_CONDITION = "browser";

export function readManifest(directory: string): Manifest {
  return JSON.parse(readFileSync(join(directory, "package.json"), "utf8")) as Manifest;
}

/** Returns the folders with a package.json below these folders, sorted by path. */
export function readWorkspace(groups: readonly string[] = ["packages", "apps"]): WorkspacePackage[] {
  return groups
    .filter((group) => existsSync(join(ROOT_DIRECTORY, group)))
    .flatMap((group) => readdirSync(join(ROOT_DIRECTORY, group)).map((name) => `${group}/${name}`))
    .filter((folder) => existsSync(join(ROOT_DIRECTORY, folder, "package.json")))
    .sort()
    .map((folder) => {
      const directory = join(ROOT_DIRECTORY, folder);
      return { folder, directory, manifest: readManifest(directory) };
    });
}

/** Returns the relative paths of the files under a directory, without the output of builds and installations. */
export function listFiles(directory: string): string[] {
  if (!existsSync(directory)) return [];
  return readdirSync(directory, { withFileTypes: true })
    .filter((entry) => !["node_modules", "dist", ".turbo", "coverage"].includes(entry.name))
    .flatMap((entry) => {
      if (!entry.isDirectory()) return [entry.name];
      return listFiles(join(directory, entry.name)).map((path) => `${entry.name}/${path}`);
    })
    .sort();
}

/** Import specifiers of the code that a package exports: `@aspenjs/ports`, `@aspenjs/ports/testing`. */
export function entryPoints(manifest: Manifest): string[] {
  const name = manifest.name ?? "";
  return Object.keys(manifest.exports ?? {})
    .filter((subpath) => subpath !== "./package.json")
    .map((subpath) => name + subpath.slice(1));
}

/**
 * The source of each entry point, relative to the root: `packages/ports/src/index.ts` for `@aspenjs/ports`.
 * @param platform with `browser`, only the entry points that have a source of their own for pages
 */
export function entrySources(
  { folder, manifest }: Pick<WorkspacePackage, "folder" | "manifest">,
  platform?: typeof BROWSER_CONDITION,
): ReadonlyMap<string, string> {
  const sources = Object.entries(manifest.exports ?? {}).flatMap(([subpath, target]) => {
    const source = targetOf(platform === undefined ? target : targetOf(target, platform), SOURCE_CONDITION);
    return typeof source === "string"
      ? [[`${manifest.name}${subpath.slice(1)}`, folder + source.slice(1)] as const]
      : [];
  });
  return new Map(sources);
}

/** The sources of the entry points for all platforms, relative to the root. */
export function allEntrySources(target: WorkspacePackage): string[] {
  return [...entrySources(target).values(), ...entrySources(target, BROWSER_CONDITION).values()];
}

function targetOf(target: string | ExportsMap | undefined, condition: string): string | ExportsMap | undefined {
  return typeof target === "object" ? target[condition] : undefined;
}
