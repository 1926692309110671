/**
 * Runs before the tests and benchmarks that start processes. It builds the programs of `apps` as they are shipped, and lays
 * them out as an installation does. Tests name the sources all the same: `start-bundled-program.mjs` runs the build in their
 * place.
 */
import { createHash } from "node:crypto";
import {
  existsSync,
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
import { bundleProgram, PROGRAMS, type Program } from "../bundling/program-bundle.ts";
import { publishedManifest } from "../bundling/published-manifest.ts";
import { listFiles, readManifest, readWorkspace, ROOT_DIRECTORY } from "../workspace/workspace.ts";

const PRELOAD = pathToFileURL(join(ROOT_DIRECTORY, "tools/test-runner/start-bundled-program.mjs")).href;
const FOLDER = join(ROOT_DIRECTORY, "node_modules/.cache/programs");
/** The longest run of tests uses its build for less. */
const UNUSED_MS_MAX = 2 * 3_600_000;

/** Several projects name this file; one build serves all of a run. */
export async function setup(): Promise<void> {
  const nodeOptions = process.env["NODE_OPTIONS"] ?? "";
  if (nodeOptions.includes(PRELOAD)) return;
  const directory = await buildPrograms();
  process.env["NODE_OPTIONS"] = `${nodeOptions} --import=${PRELOAD}?${basename(directory)}`.trim();
}

/** Builds only if the sources have changed. @returns a folder that has the programs in its `node_modules` */
export async function buildPrograms(): Promise<string> {
  const kept = join(FOLDER, hashOfSources());
  if (!existsSync(kept)) {
    const made = join(FOLDER, `new-${process.pid}`);
    rmSync(made, { recursive: true, force: true });
    await Promise.all(PROGRAMS.map((program) => install(program, join(made, "node_modules/@aspenjs", program))));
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

/** A program finds the other programs next to it, and besides them only its own dependencies. */
async function install(program: Program, directory: string): Promise<void> {
  const source = join(ROOT_DIRECTORY, "apps", program);
  const manifest = publishedManifest(readManifest(source));
  await bundleProgram(program, join(directory, "dist"));
  writeFileSync(join(directory, "package.json"), JSON.stringify(manifest));
  for (const name of Object.keys(manifest.dependencies ?? {})) {
    if (PROGRAMS.some((other) => name === `@aspenjs/${other}`)) continue;
    const link = join(directory, "node_modules", name);
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(realpathSync(join(source, "node_modules", name)), link, "junction");
  }
}

function hashOfSources(): string {
  const folders = readWorkspace().map(({ folder }) => folder);
  const sources = [...folders.map((folder) => `${folder}/src`), "tools/bundling"]
    .flatMap((folder) => listFiles(join(ROOT_DIRECTORY, folder)).map((path) => `${folder}/${path}`))
    .filter((path) => !/\.test\.tsx?$/.test(path));
  const settings = folders.flatMap((folder) => [`${folder}/package.json`, `${folder}/tsconfig.json`]);
  const shared = [
    "pnpm-lock.yaml",
    "tsconfig.base.json",
    "tools/test-runner/bundle-programs.ts",
    "tools/workspace/workspace.ts",
  ];
  // The links to the dependencies are absolute.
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
