/**
 * Builds the package that `npm install git+https://…` installs, with nothing but the root's `dependencies` and
 * `devDependencies`.
 *
 * The packages keep their folders, below `dist/node_modules`, because they start some of their files as processes.
 * `dist/exports` offers their entry points: `aspen/client` is `@aspenjs/client`, and `aspen` is `@aspenjs/embedded`.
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
import { bundleLightClient, LIGHT_CLIENT_FOLDER } from "../bundling/light-client.ts";
import { bundleProgram, PROGRAMS, type Program } from "../bundling/program-bundle.ts";
import {
  entryPoints,
  installedManifest,
  readWorkspace,
  ROOT_DIRECTORY,
  type WorkspacePackage,
} from "../workspace/workspace.ts";

const DIST = join(ROOT_DIRECTORY, "dist");
const COMPILED = join(DIST, "compiled");
const MODULES = join(ROOT_DIRECTORY, "node_modules");

const packages = readWorkspace();
await withLinks(packages, async () => {
  compile();
  removeFaultPoints();
  await Promise.all([...PROGRAMS.map((program) => replaceWithBundle(program)), buildLightClient()]);
  const scripts = join(COMPILED, BUNDLED_SCRIPTS_SOURCE.replace(/\.ts$/, ".js"));
  writeFileSync(scripts, await bundledScriptsModule());
});
for (const { folder, manifest } of packages) {
  for (const entryPoint of entryPoints(manifest)) offer(entryPoint.slice("@aspenjs/".length), entryPoint);
  if (folder === LIGHT_CLIENT_FOLDER) continue;
  const directory = join(DIST, "node_modules", manifest.name ?? "");
  write(join(directory, "package.json"), JSON.stringify(installedManifest(manifest), undefined, 2));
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
  const manifest = { ...installedManifest(source.manifest), description, license, engines };
  write(join(directory, "package.json"), JSON.stringify(manifest, undefined, 2));
  copyFileSync(join(source.directory, "README.md"), join(directory, "README.md"));
  for (const file of ["LICENSE", "LICENSE.apache", "LICENSE.mit"]) {
    copyFileSync(join(ROOT_DIRECTORY, file), join(directory, file));
  }
  copyFileSync(join(import.meta.dirname, "pack-connect.mjs"), join(DIST, "pack-connect.mjs"));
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
  const code = `export * from "${entryPoint}";\n`;
  write(join(DIST, "exports", `${name}.js`), code);
  // The default libraries of the compiler lack `AsyncDisposable`, and a web project has no types of Node.js that add it.
  write(join(DIST, "exports", `${name}.d.ts`), `/// <reference lib="esnext.disposable" />\n${code}`);
}

function write(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}
