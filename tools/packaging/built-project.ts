/**
 * A project in which Node.js finds `aspen` as after an installation from git, built from the working tree in seconds. It has
 * the same chunks, but neither types nor programs, and it links to the dependencies of the checkout.
 */
import { copyFileSync, mkdirSync, realpathSync, symlinkSync } from "node:fs";
import { rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { buildCode } from "./bundling/build-packages.ts";
import { INSTALLED_PACKAGES } from "./bundling/bundle-options.ts";
import { readWorkspace, ROOT_DIRECTORY } from "../support/helpers/workspace.ts";
import { buildChunks, LIBRARIES, offerEntryPoints } from "./entry-points.ts";

/** Replaces `node_modules/aspen` in the project. */
export async function buildProject(project: string): Promise<void> {
  const installed = join(project, "node_modules/aspen");
  const dist = join(installed, "dist");
  await rm(installed, { recursive: true, force: true });
  await Promise.all(LIBRARIES.map((library) => buildCode(library)));
  await buildChunks(dist);
  offerEntryPoints(dist);
  copyFileSync(join(ROOT_DIRECTORY, "package.json"), join(installed, "package.json"));
  linkInstalledPackages(installed);
}

/** Lets the bundles in a directory find the packages that they do not contain. */
export function linkInstalledPackages(directory: string): void {
  const packages = readWorkspace();
  for (const name of INSTALLED_PACKAGES) {
    const user = packages.find(({ manifest }) => manifest.dependencies?.[name] !== undefined);
    const link = join(directory, "node_modules", name);
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(realpathSync(join(user?.directory ?? ROOT_DIRECTORY, "node_modules", name)), link, "junction");
  }
}
