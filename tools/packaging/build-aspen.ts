/**
 * Builds the package `aspen`, for an installation from git and for a release.
 *
 * `dist/exports` offers the entry points of the packages: `aspen/client` is `@aspenjs/client`, and `aspen` is
 * `@aspenjs/embedded`. They lead Node.js and the bundlers of servers to `dist/chunks`, where the modules are joined with libp2p and
 * most other libraries, so that they load fast. They lead compilers and the bundlers of pages to the built packages in
 * `dist/node_modules`, which `aspen-pack` packs. The root's `dependencies` are only what these two need besides: native code,
 * and the libraries of pages and of types. `slim-libraries.ts` replaces the two of those that are mostly unused.
 */
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import { buildPackages } from "./bundling/build-packages.ts";
import { BUNDLE_OPTIONS } from "./bundling/bundle-options.ts";
import { readWorkspace } from "../support/helpers/workspace.ts";
import { copyPackages } from "./copy-packages.ts";
import { buildChunks, offerEntryPoints } from "./entry-points.ts";
import { buildSlimLibraries } from "./slim-libraries.ts";

/** Builds every package anew in its own folder, and then `aspen` into `dist`. */
export async function buildAspen(dist: string): Promise<void> {
  await buildPackages(readWorkspace());
  await Promise.all([buildChunks(dist), buildSlimLibraries(dist), buildPackCommands(dist)]);
  copyPackages(join(dist, "node_modules"));
  offerEntryPoints(dist);
}

async function buildPackCommands(dist: string): Promise<void> {
  const contents = `#!/usr/bin/env node
    import { runPack } from "./pack.ts"; runPack(import.meta.dirname + "/node_modules", true);`;
  const stdin = { contents, resolveDir: import.meta.dirname };
  await build({ ...BUNDLE_OPTIONS, stdin, format: "esm", outfile: join(dist, "pack.mjs") });
  copyFileSync(join(import.meta.dirname, "pack-connect.mjs"), join(dist, "pack-connect.mjs"));
}
