/**
 * Builds the package that `npm install git+https://…` installs, with nothing but the root's `dependencies` and
 * `devDependencies`.
 *
 * `dist/exports` offers the entry points of the packages: `aspen/client` is `@aspenjs/client`, and `aspen` is
 * `@aspenjs/embedded`. They lead Node.js and the bundlers of servers to `dist/chunks`, where the modules are joined with libp2p and
 * most other libraries, so that they load fast. They lead compilers and the bundlers of pages to the built packages in
 * `dist/node_modules`, which `aspen-pack` packs. The root's `dependencies` are only what these two need besides: native code,
 * and the libraries of pages and of types.
 */
import { copyFileSync, mkdirSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import { buildPackages } from "../bundling/build-packages.ts";
import { BUNDLE_OPTIONS } from "../bundling/bundle-options.ts";
import { readWorkspace, ROOT_DIRECTORY, type WorkspacePackage } from "../workspace/workspace.ts";
import { copyPackages } from "./copy-packages.ts";
import { buildChunks, offerEntryPoints } from "./entry-points.ts";

const DIST = join(ROOT_DIRECTORY, "dist");
const MODULES = join(ROOT_DIRECTORY, "node_modules");

const packages = readWorkspace();
await withLinks(packages, async () => {
  await buildPackages(packages);
  await Promise.all([buildChunks(DIST), buildPackCommands()]);
});
copyPackages(join(DIST, "node_modules"));
offerEntryPoints(DIST);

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
