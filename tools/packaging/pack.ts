/**
 * The command `aspen-pack`, which writes tarballs of single packages, because a package manager cannot install one
 * folder of a repository.
 */
import { spawnSync } from "node:child_process";
import { hash } from "node:crypto";
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative, resolve, sep } from "node:path";
import { parseArgs } from "node:util";
import { readManifest, type Manifest } from "../support/helpers/workspace.ts";

const SCOPE = "@aspenjs/";
const INSTALLERS = { "pnpm-lock.yaml": "pnpm add", "yarn.lock": "yarn add", "package-lock.json": "npm install" };
const USAGE = `Usage: aspen-pack NAME... [--out FOLDER]

Writes the tarballs of these packages of Aspen, and of those that they need, into FOLDER (default: aspen-packages).
Prints the command that installs them. Keep the folder with your project, whose package.json will refer to it.
Packages that the project already has as tarballs are packed again, so that all are of the same build.

The command also installs the native drivers of the packages that you name. To leave out a driver, name only the entry
point that you use: log-store/segments does not need lmdb.`;
/** The drivers that only one entry point of their package needs. */
const ENTRY_OF_DRIVER: Readonly<Record<string, string>> = { lmdb: "lmdb", "better-sqlite3": "fs" };

interface Wanted {
  /** The name of a package, with its scope. */
  readonly name: string;
  /** The entry point, such as `segments`. Without one, the whole package is wanted. */
  readonly entry: string | undefined;
}

/**
 * @param modules has the built packages, as `copyPackages` leaves them
 * @param isInProject whether the printed command will run in the current folder, and so may have relative paths
 */
export function runPack(modules: string, isInProject: boolean): void {
  const scope = join(modules, SCOPE);
  const packages = new Map(readdirSync(scope).map((name) => [SCOPE + name, readManifest(join(scope, name))]));
  const help = `${USAGE}\n\nNames: ${readdirSync(scope).join(", ")}`;
  let exitCode = 2;
  try {
    const { values, positionals } = parseArgs({
      allowPositionals: true,
      options: { out: { type: "string", default: "aspen-packages" }, help: { type: "boolean", short: "h" } },
    });
    if (values.help === true) return console.log(help);
    const wanted = positionals.map((word) => wantedBy(word, packages));
    const names = wanted.map(({ name }) => name);
    if (names.length === 0) throw new Error("name at least one package");
    exitCode = 1;
    const out = resolve(values.out);
    const project = isInProject ? process.cwd() : out;
    const installer = installerOf(project);
    const manifests = manifestsFor(names, packages, dependenciesOf(project));
    const written = writeTarballs(manifests, modules, out);
    const tarballs = installer === "yarn add" ? written.map(nameByContent) : written;
    const paths = tarballs.map((path) => (isInProject ? `./${relative(project, path)}` : path).replaceAll(sep, "/"));
    const drivers = new Set(wanted.flatMap((each) => driversFor(each, manifests)));
    console.error(`The tarballs are in ${out}. Install them in your project with:`);
    console.log(installer, ...paths.map((path) => (/^[\w@./:-]+$/.test(path) ? path : `"${path}"`)), ...drivers);
  } catch (error) {
    console.error(`aspen-pack: ${(error as Error).message}${exitCode === 2 ? `\n\n${help}` : ""}`);
    process.exitCode = exitCode;
  }
}

function wantedBy(word: string, packages: ReadonlyMap<string, Manifest>): Wanted {
  const [, folder, entry] = /^(?:@aspenjs\/|aspen\/)?([^/]*)(?:\/(.+))?/.exec(word) ?? [];
  const name = SCOPE + folder;
  const manifest = packages.get(name);
  if (manifest === undefined) throw new Error(`there is no package ${name}`);
  if (entry !== undefined && !(`./${entry}` in (manifest.exports ?? {}))) {
    throw new Error(`${name} has no entry point ${entry}`);
  }
  return { name, entry };
}

function driversFor({ name, entry }: Wanted, manifests: readonly Manifest[]): string[] {
  const drivers = manifests.filter((manifest) => manifest.name === name).flatMap(driversOf);
  return drivers
    .filter(([driver]) => entry === undefined || (ENTRY_OF_DRIVER[driver] ?? entry) === entry)
    .map((driver) => driver.join("@"));
}

function manifestsFor(
  names: readonly string[],
  packages: ReadonlyMap<string, Manifest>,
  installed: Readonly<Record<string, string>>,
): Manifest[] {
  const tarballs = Object.keys(installed).filter((name) => installed[name]?.endsWith(".tgz"));
  const needed = withNeeded([...names, ...tarballs], packages);
  const used = new Set([installed, ...needed.map(({ dependencies = {} }) => dependencies)].flatMap(Object.keys));
  return needed.map((manifest) => withOwnDrivers(manifest, used));
}

function withNeeded(names: readonly string[], packages: ReadonlyMap<string, Manifest>): Manifest[] {
  const needed = new Set(names);
  for (const name of needed) {
    const { peerDependencies = {}, peerDependenciesMeta = {} } = packages.get(name) ?? {};
    for (const peer of Object.keys(peerDependencies)) if (!(peer in peerDependenciesMeta)) needed.add(peer);
  }
  return [...needed].sort().flatMap((name) => packages.get(name) ?? []);
}

/**
 * Returns the native drivers of a package, which are its peers with an exact version. They are peers so that only
 * direct users of the package have to install them.
 */
function driversOf({ peerDependencies = {} }: Manifest): [name: string, version: string][] {
  return Object.entries(peerDependencies).filter(
    ([name, version]) => !name.startsWith(SCOPE) && /^[\d.]+$/.test(version),
  );
}

/**
 * Turns a native driver that is installed anyway from a peer into a dependency, because a peer would forbid the project
 * any other version of it.
 */
function withOwnDrivers(manifest: Manifest, used: ReadonlySet<string>): Manifest {
  const own = Object.fromEntries(driversOf(manifest).filter(([name]) => used.has(name)));
  const others = <Value>(peers: Readonly<Record<string, Value>> = {}): Record<string, Value> =>
    Object.fromEntries(Object.entries(peers).filter(([name]) => !(name in own)));
  return {
    ...manifest,
    dependencies: { ...manifest.dependencies, ...own },
    peerDependencies: others(manifest.peerDependencies),
    peerDependenciesMeta: others(manifest.peerDependenciesMeta),
  };
}

function writeTarballs(manifests: readonly Manifest[], modules: string, out: string): string[] {
  mkdirSync(out, { recursive: true });
  const copies = mkdtempSync(join(tmpdir(), "aspen-pack-"));
  try {
    for (const manifest of manifests) {
      const { name = "" } = manifest;
      cpSync(join(modules, name), join(copies, name), { recursive: true });
      writeFileSync(join(copies, name, "package.json"), JSON.stringify(manifest, null, 2));
    }
    return runNpmPack(manifests, copies, out);
  } finally {
    rmSync(copies, { recursive: true });
  }
}

function runNpmPack(manifests: readonly Manifest[], modules: string, out: string): string[] {
  // npm needs a shell, because it is a batch file on Windows. The user's paths stay out of the command line, to avoid
  // quoting.
  const { status, stderr } = spawnSync(
    `npm pack --loglevel=error ${manifests.map(({ name }) => `./${name}`).join(" ")}`,
    {
      cwd: modules,
      env: { ...process.env, npm_config_pack_destination: out },
      shell: true,
    },
  );
  if (status !== 0) throw new Error(`"npm pack" has failed; it needs npm, and must write to ${out}\n${String(stderr)}`);
  return manifests.map(({ name = "", version }) => join(out, `${name.replace(SCOPE, "aspenjs-")}-${version}.tgz`));
}

/** Adds a hash to the tarball's name, because Yarn 1 installs old content from its cache for a name that it knows. */
function nameByContent(tarball: string): string {
  const renamed = tarball.replace(/\.tgz$/, `-${hash("sha256", readFileSync(tarball)).slice(0, 8)}.tgz`);
  renameSync(tarball, renamed);
  return renamed;
}

function dependenciesOf(directory: string): Record<string, string> {
  const project = upwardsFrom(directory).find((folder) => existsSync(join(folder, "package.json")));
  const { dependencies, devDependencies }: Manifest = project === undefined ? {} : readManifest(project);
  return { ...dependencies, ...devDependencies };
}

function installerOf(directory: string): string {
  const found = upwardsFrom(directory).flatMap((folder) =>
    Object.entries(INSTALLERS).filter(([lockfile]) => existsSync(join(folder, lockfile))),
  );
  return found[0]?.[1] ?? "npm install";
}

function upwardsFrom(directory: string): string[] {
  return dirname(directory) === directory ? [directory] : [directory, ...upwardsFrom(dirname(directory))];
}
