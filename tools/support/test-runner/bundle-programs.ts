/**
 * Builds the programs of `apps` and the scripts of threads as they are shipped, and lays them out as an installation
 * does. This runs before the tests and benchmarks that start processes. Those still name the sources, and
 * `use-build.mjs` runs the build instead.
 */
import { createHash } from "node:crypto";
import {
  existsSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { build } from "esbuild";
import { BUNDLE_OPTIONS } from "../../packaging/bundling/bundle-options.ts";
import { bundleProgram, PROGRAMS, type Program } from "../../packaging/bundling/program-bundle.ts";
import { publishedManifest } from "../../packaging/bundling/published-manifest.ts";
import { withScriptTexts } from "../../packaging/bundling/script-text.ts";
import { linkInstalledPackages } from "../../packaging/built-project.ts";
import { listFiles, readManifest, readWorkspace, ROOT_DIRECTORY } from "../helpers/workspace.ts";

const PRELOAD = pathToFileURL(join(ROOT_DIRECTORY, "tools/support/test-runner/use-build.mjs")).href;
const FOLDER = join(ROOT_DIRECTORY, "node_modules/.cache/programs");
/** A build that no run has asked for in this time is removed. Even the longest run of tests takes less. */
const UNUSED_MS_MAX = 12 * 3_600_000;

/** Vitest's global setup. Several Vitest projects call it, and only the first call of a run builds the programs. */
export async function setup(): Promise<void> {
  const nodeOptions = process.env["NODE_OPTIONS"] ?? "";
  if (nodeOptions.includes(PRELOAD)) return;
  const directory = await buildPrograms();
  process.env["NODE_OPTIONS"] = `${nodeOptions} --import=${PRELOAD}?${basename(directory)}`.trim();
}

/**
 * Builds the programs, unless a build of the same sources exists.
 * @returns a folder that has the programs in its `node_modules`
 */
export async function buildPrograms(): Promise<string> {
  const kept = join(FOLDER, hashOfSources());
  if (!existsSync(kept)) {
    const made = join(FOLDER, `new-${process.pid}`);
    rmSync(made, { recursive: true, force: true });
    await Promise.all(PROGRAMS.map((program) => install(program, join(made, "node_modules/@aspenjs", program))));
    await buildScripts(join(made, "scripts"));
    await installS3(join(made, "node_modules/@aspenjs/s3"));
    try {
      renameSync(made, kept);
    } catch (error) {
      // A run that started at the same time was faster.
      if (!existsSync(kept)) throw error;
      rmSync(made, { recursive: true });
    }
  }
  utimesSync(kept, new Date(), new Date());
  removeUnused();
  return kept;
}

/** Builds a program into `directory`, and links its dependencies there. */
async function install(program: Program, directory: string): Promise<void> {
  const source = join(ROOT_DIRECTORY, "apps", program);
  const manifest = publishedManifest(readManifest(source));
  await bundleProgram(program, join(directory, "dist"));
  writeFileSync(join(directory, "package.json"), JSON.stringify(manifest));
  for (const name of Object.keys(manifest.dependencies ?? {})) {
    if (!PROGRAMS.some((other) => name === `@aspenjs/${other}`)) linkDependency(name, source, directory);
  }
}

/** The programs and scripts load this optional package by its name, and cannot run its sources. */
async function installS3(directory: string): Promise<void> {
  const source = join(ROOT_DIRECTORY, "packages/s3");
  const outfile = join(directory, "dist/index.js");
  await build({ ...BUNDLE_OPTIONS, entryPoints: [join(source, "src/index.ts")], format: "esm", outfile });
  writeFileSync(join(directory, "package.json"), JSON.stringify(publishedManifest(readManifest(source))));
  linkS3Client(directory);
}

/** Gives a project or package the client of S3, which users install themselves. */
export function linkS3Client(directory: string): void {
  linkDependency("@aws-sdk/client-s3", join(ROOT_DIRECTORY, "packages/s3"), directory);
}

function linkDependency(name: string, source: string, directory: string): void {
  const link = join(directory, "node_modules", name);
  mkdirSync(dirname(link), { recursive: true });
  symlinkSync(realpathSync(join(source, "node_modules", name)), link, "junction");
}

/** Builds each module `NAME.script.ts` of the packages into `NAME.script.mjs`, which holds the script as text. */
async function buildScripts(directory: string): Promise<void> {
  await build({
    ...BUNDLE_OPTIONS,
    entryPoints: globSync("packages/*/src/**/*.script.ts", { cwd: ROOT_DIRECTORY }),
    outdir: directory,
    entryNames: "[name]",
    outExtension: { ".js": ".mjs" },
    format: "esm",
    plugins: [withScriptTexts],
  });
  linkInstalledPackages(directory);
  // Users install this optional package themselves, and the script that runs iroh needs it.
  linkDependency("@number0/iroh", join(ROOT_DIRECTORY, "packages/iroh"), directory);
}

function hashOfSources(): string {
  const folders = readWorkspace().map(({ folder }) => folder);
  const sources = [...folders.map((folder) => `${folder}/src`), "tools/packaging/bundling"]
    .flatMap((folder) => listFiles(join(ROOT_DIRECTORY, folder)).map((path) => `${folder}/${path}`))
    .filter((path) => !/\.test\.tsx?$/.test(path));
  const settings = folders.flatMap((folder) => [`${folder}/package.json`, `${folder}/tsconfig.json`]);
  const shared = [
    "pnpm-lock.yaml",
    "tsconfig.base.json",
    "tools/support/test-runner/bundle-programs.ts",
    "tools/support/helpers/workspace.ts",
  ];
  // The root's path is part of the hash, because a build links to its dependencies by absolute paths.
  const hash = createHash("sha256").update(ROOT_DIRECTORY);
  for (const path of [...sources, ...settings, ...shared]) {
    hash.update(path).update(readFileSync(join(ROOT_DIRECTORY, path)));
  }
  return hash.digest("hex").slice(0, 16);
}

function removeUnused(): void {
  for (const name of readdirSync(FOLDER)) {
    const folder = join(FOLDER, name);
    const status = statSync(folder, { throwIfNoEntry: false });
    const isUnused = status !== undefined && Date.now() - status.mtimeMs > UNUSED_MS_MAX;
    if (isUnused) rmSync(folder, { recursive: true, force: true });
  }
}
