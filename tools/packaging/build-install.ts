/** Builds `aspen` in the clone that npm makes of a git URL, which has only the root's `dependencies` and `devDependencies`. */
import { mkdirSync, symlinkSync, unlinkSync } from "node:fs";
import { join } from "node:path";
import { readWorkspace, ROOT_DIRECTORY } from "../support/helpers/workspace.ts";
import { buildAspen } from "./build-aspen.ts";

const MODULES = join(ROOT_DIRECTORY, "node_modules");

// The packages find each other by name while they are built, as in a checkout.
const links = readWorkspace().map(({ directory, manifest }) => ({
  directory,
  link: join(MODULES, manifest.name ?? ""),
}));
mkdirSync(join(MODULES, "@aspenjs"), { recursive: true });
for (const { directory, link } of links) symlinkSync(directory, link, "junction");
try {
  await buildAspen(join(ROOT_DIRECTORY, "dist"));
} finally {
  for (const { link } of links) unlinkSync(link);
}
