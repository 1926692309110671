import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";

/** The parts of a package.json that the tools judge. Nothing in it is trusted to be there. */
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
  /** Only the root has it. pnpm takes the tools of a checkout from there (`.pnpmfile.mjs`). */
  readonly checkout?: Pick<Manifest, "devDependencies">;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
  /** What users install themselves for some entry points. */
  readonly peerDependencies?: Readonly<Record<string, string>>;
  readonly peerDependenciesMeta?: Readonly<Record<string, object>>;
}

/** Files by subpath, or by condition. */
export interface ExportsMap {
  readonly [key: string]: string | ExportsMap;
}

export interface WorkspacePackage {
  /** Relative to the root, with forward slashes: `packages/api`. */
  readonly folder: string;
  readonly directory: string;
  readonly manifest: Manifest;
}

export const ROOT_DIRECTORY = dirname(dirname(import.meta.dirname));

export const SOURCE_CONDITION = "@aspenjs/source";
/** Bundlers set it for pages and workers. An entry point has it first, with the usual conditions inside. */
export const BROWSER_CONDITION = "browser";

export function readManifest(directory: string): Manifest {
  return JSON.parse(readFileSync(join(directory, "package.json"), "utf8")) as Manifest;
}

/** Every package and app that has a package.json, in order of its folder; of other groups when they are named. */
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

/** Paths of the files under a directory, relative to it, without what builds and installs put there. */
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

/** Import specifiers of the code that a package exports: `@aspenjs/api`, `@aspenjs/api/memory`. */
export function entryPoints(manifest: Manifest): string[] {
  const name = manifest.name ?? "";
  return Object.keys(manifest.exports ?? {})
    .filter((subpath) => subpath !== "./package.json")
    .map((subpath) => name + subpath.slice(1));
}

/**
 * The source of each entry point, relative to the root: `packages/api/src/index.ts` for `@aspenjs/api`.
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
