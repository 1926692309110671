/**
 * Builds the package that `npm install git+https://…` installs, with nothing but the root's `dependencies` and
 * `devDependencies`.
 *
 * `dist/exports` offers the entry points of the packages: `aspen/client` is `@aspenjs/client`, and `aspen` is
 * `@aspenjs/embedded`. They lead compilers and bundlers to the built packages in `dist/node_modules`, which `aspen-pack`
 * packs. They lead Node.js to `dist/chunks`, where the same modules are joined so that they load fast.
 */
import { copyFileSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { build } from "esbuild";
import { buildPackages } from "../bundling/build-packages.ts";
import { BUNDLE_OPTIONS } from "../bundling/bundle-options.ts";
import { bundleLibrary } from "../bundling/library-bundle.ts";
import { LIGHT_CLIENT_FOLDER } from "../bundling/light-client.ts";
import {
  entryPoints,
  entrySources,
  readWorkspace,
  ROOT_DIRECTORY,
  type WorkspacePackage,
} from "../workspace/workspace.ts";
import { copyPackages } from "./copy-packages.ts";

const DIST = join(ROOT_DIRECTORY, "dist");
const MODULES = join(ROOT_DIRECTORY, "node_modules");
/** The entry points whose types occur in the signatures of other packages. */
const SHARED_TYPES = ["api", "api/views", "protocol"];

const packages = readWorkspace();
const chunkSources = new Map(
  packages
    .filter(({ folder }) => folder.startsWith("packages/") && folder !== LIGHT_CLIENT_FOLDER)
    .flatMap((source) => [...entrySources(source)]),
);
await withLinks(packages, async () => {
  await buildPackages(packages);
  await Promise.all([buildChunks(), buildPackCommands()]);
});
copyPackages(join(DIST, "node_modules"));
const offered = packages.flatMap(({ manifest }) => entryPoints(manifest).map((name) => name.slice("@aspenjs/".length)));
for (const name of offered) offer(name, `@aspenjs/${name}`);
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

async function buildPackCommands(): Promise<void> {
  const contents = `#!/usr/bin/env node
    import { runPack } from "./pack.ts"; runPack(import.meta.dirname + "/node_modules", true);`;
  const stdin = { contents, resolveDir: import.meta.dirname };
  await build({ ...BUNDLE_OPTIONS, stdin, format: "esm", outfile: join(DIST, "pack.mjs") });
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

function offer(name: string, entryPoint: string): void {
  const path = join(DIST, "exports", name);
  const code = `export * from "${entryPoint}";\n`;
  const dist = "../".repeat(name.split("/").length);
  const chunk = `${dist}chunks/${chunkOf(entryPoint)}`;
  const isChunk = chunkSources.has(entryPoint);
  write(`${path}.js`, code);
  write(`${path}.mjs`, isChunk ? `export * from "${chunk}.js";\n` : code);
  write(`${path}.cjs`, `module.exports = require("${isChunk ? `${chunk}.cjs` : entryPoint}");\n`);
  // The default libraries of the compiler lack `AsyncDisposable`, and a web project has no types of Node.js that add it.
  const library = `/// <reference lib="esnext.disposable" />\n`;
  // To write an inferred type into a user's declarations, the compiler must have loaded an entry point that exports it.
  const related = offered.filter((other) => SHARED_TYPES.includes(other) || name.startsWith(`${other}/`));
  const head = (extension: string): string =>
    library + related.map((other) => `import type {} from "${dist}exports/${other}.${extension}";\n`).join("");
  write(`${path}.d.ts`, head("js") + code);
  // Only some settings of a user's compiler refuse this import of an ES module, so the error cannot be marked as expected.
  write(`${path}.d.cts`, `${head("cjs")}// @ts-ignore: both formats have the types of the ES module.\n${code}`);
}

function write(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}
