/**
 * Builds the package that `npm install git+https://…` installs, with nothing but the root's `dependencies` and
 * `devDependencies`.
 *
 * `dist/exports` offers the entry points of the packages: `aspen/client` is `@aspenjs/client`, and `aspen` is
 * `@aspenjs/embedded`. They lead Node.js to the chunks in `dist/chunks`, which load fast. They lead compilers and bundlers to
 * the packages in `dist/node_modules`, which have a file for each module, so that a bundler can drop what is unused.
 * The programs are bundles, as in their published packages. The light client is a complete package, of which
 * `aspen-pack-connect` makes a tarball.
 */
import { spawnSync } from "node:child_process";
import {
  copyFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { BUNDLED_SCRIPTS_SOURCE, bundledScriptsModule } from "../bundling/bundled-scripts.ts";
import { copyDeclarations } from "../bundling/inlined-declarations.ts";
import { bundleLibrary } from "../bundling/library-bundle.ts";
import { bundleLightClient, LIGHT_CLIENT_FOLDER } from "../bundling/light-client.ts";
import { bundleProgram, PROGRAMS, type Program } from "../bundling/program-bundle.ts";
import {
  entryPoints,
  entrySources,
  installedManifest,
  readWorkspace,
  ROOT_DIRECTORY,
  type WorkspacePackage,
} from "../workspace/workspace.ts";

const DIST = join(ROOT_DIRECTORY, "dist");
const COMPILED = join(DIST, "compiled");
const MODULES = join(ROOT_DIRECTORY, "node_modules");

const packages = readWorkspace();
const chunkSources = new Map(
  packages
    .filter(({ folder }) => folder.startsWith("packages/") && folder !== LIGHT_CLIENT_FOLDER)
    .flatMap((source) => [...entrySources(source)]),
);
await withLinks(packages, async () => {
  compile();
  removeFaultPoints();
  await Promise.all([...PROGRAMS.map((program) => replaceWithBundle(program)), buildLightClient(), buildChunks()]);
  const scripts = join(COMPILED, BUNDLED_SCRIPTS_SOURCE.replace(/\.ts$/, ".js"));
  // A standalone build of Next.js would lack what only the texts import.
  writeFileSync(scripts, `import "better-sqlite3";\n${await bundledScriptsModule()}`);
});
for (const source of packages) {
  const { folder, manifest } = source;
  for (const entryPoint of entryPoints(manifest)) offer(entryPoint.slice("@aspenjs/".length), entryPoint);
  if (folder === LIGHT_CLIENT_FOLDER) continue;
  const directory = join(DIST, "node_modules", manifest.name ?? "");
  write(join(directory, "package.json"), JSON.stringify(manifestOf(source), undefined, 2));
  renameSync(join(COMPILED, folder, "src"), join(directory, "dist"));
}
rmSync(COMPILED, { recursive: true });
offer("index", "@aspenjs/embedded");

/** The packages find each other by name while they are built, as in a checkout. */
async function withLinks(sources: readonly WorkspacePackage[], work: () => Promise<void>): Promise<void> {
  const links = sources.map(({ directory, manifest }) => ({ directory, link: join(MODULES, manifest.name ?? "") }));
  mkdirSync(join(MODULES, "@aspenjs"), { recursive: true });
  for (const { directory, link } of links) symlinkSync(directory, link, "junction");
  try {
    await work();
  } finally {
    for (const { link } of links) rmSync(link);
  }
}

function compile(): void {
  const compiler = [join(MODULES, "@typescript/native/bin/tsc"), "-p", "tools/packaging/tsconfig.install.json"];
  const { status } = spawnSync(process.execPath, compiler, { cwd: ROOT_DIRECTORY, stdio: "inherit" });
  if (status !== 0) throw new Error(`the compiler ended with ${status ?? "a signal"}`);
}

/** The declarations of types stay. */
async function replaceWithBundle(program: Program): Promise<void> {
  const directory = join(COMPILED, "apps", program, "src");
  mkdirSync(directory, { recursive: true });
  for (const file of scriptsIn(directory)) rmSync(file);
  await bundleProgram(program, directory);
}

async function buildLightClient(): Promise<void> {
  const source = packages.find(({ folder }) => folder === LIGHT_CLIENT_FOLDER);
  if (source === undefined) throw new Error(`${LIGHT_CLIENT_FOLDER} is missing`);
  const { name = "", description, license, engines } = source.manifest;
  const directory = join(DIST, "node_modules", name);
  await bundleLightClient(join(directory, "dist"));
  copyDeclarations(source, COMPILED, join(directory, "dist"));
  const manifest = { ...manifestOf(source), description, license, engines };
  write(join(directory, "package.json"), JSON.stringify(manifest, undefined, 2));
  copyFileSync(join(source.directory, "README.md"), join(directory, "README.md"));
  for (const file of ["LICENSE", "LICENSE.apache", "LICENSE.mit"]) {
    copyFileSync(join(ROOT_DIRECTORY, file), join(directory, file));
  }
  copyFileSync(join(import.meta.dirname, "pack-connect.mjs"), join(DIST, "pack-connect.mjs"));
}

function buildChunks(): Promise<void> {
  const entries = Object.fromEntries([...chunkSources].map(([entryPoint, source]) => [chunkOf(entryPoint), source]));
  return bundleLibrary(
    entries,
    "../node_modules/@aspenjs/embedded/dist/system/bundled-scripts.js",
    join(DIST, "chunks"),
  );
}

function chunkOf(entryPoint: string): string {
  return entryPoint.replace("@aspenjs", "aspen").replaceAll("/", ".");
}

/** With `"module": "commonjs"`, TypeScript 5 does not read `exports`. */
function manifestOf({ manifest }: WorkspacePackage): object {
  const types = Object.entries(manifest.publishConfig?.exports ?? {}).flatMap(([subpath, target]) =>
    typeof target === "object" ? [[subpath.slice("./".length) || "index", [target["types"]]] as const] : [],
  );
  return { ...installedManifest(manifest), typesVersions: { "*": Object.fromEntries(types) } };
}

function scriptsIn(directory: string): string[] {
  const paths = readdirSync(directory, { recursive: true, encoding: "utf8" });
  return paths.filter((path) => path.endsWith(".js")).map((path) => join(directory, path));
}

/** They are for simulations: no build contains them. */
function removeFaultPoints(): void {
  for (const file of scriptsIn(COMPILED)) {
    const code = readFileSync(file, "utf8");
    const released = code.replaceAll("globalThis.aspenFaultPoint?.(", "undefined?.(");
    if (released !== code) writeFileSync(file, released);
  }
}

function offer(name: string, entryPoint: string): void {
  const path = join(DIST, "exports", name);
  const code = `export * from "${entryPoint}";\n`;
  const chunk = `${"../".repeat(name.split("/").length)}chunks/${chunkOf(entryPoint)}`;
  const isChunk = chunkSources.has(entryPoint);
  write(`${path}.js`, code);
  write(`${path}.mjs`, isChunk ? `export * from "${chunk}.js";\n` : code);
  write(`${path}.cjs`, `module.exports = require("${isChunk ? `${chunk}.cjs` : entryPoint}");\n`);
  // The default libraries of the compiler lack `AsyncDisposable`, and a web project has no types of Node.js that add it.
  const library = `/// <reference lib="esnext.disposable" />\n`;
  write(`${path}.d.ts`, library + code);
  // Only some settings of a user's compiler refuse this import of an ES module, so the error cannot be marked as expected.
  write(`${path}.d.cts`, `${library}// @ts-ignore: both formats have the types of the ES module.\n${code}`);
}

function write(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}
