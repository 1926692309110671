import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import type { Metafile } from "esbuild";
import { ROOT_DIRECTORY } from "../../support/helpers/workspace.ts";
import { INSTALLED_PACKAGES } from "./bundle-options.ts";

const OWN_PLACE = /\b(__dirname|__filename|import\.meta\.(url|dirname|filename))\b/;
/**
 * Libraries that mention their own path, but can be bundled all the same. Commander does so only in comments.
 * `library-plugins.ts` provides the one file that the UPnP library reads, and replaces the transports of pino.
 */
const SELF_CONTAINED =
  /node_modules\/(commander\/(?!node_modules)|@achingbrain\/ssdp\/dist\/src\/ssdp\.js$|pino\/lib\/transport\.js$)/;

/** Describes the faults of a bundle that would otherwise show only at run time, after an installation. */
export function bundleProblems({ outputs }: Metafile, dependencies: readonly string[]): string[] {
  const files = Object.values(outputs);
  const imported = new Set(files.flatMap(({ imports }) => imports.map(({ path }) => path)));
  const missing = INSTALLED_PACKAGES.filter((name) => imported.has(name) && !dependencies.includes(name));
  const misplaced = files
    .flatMap(({ inputs }) => Object.entries(inputs))
    .filter(([path, { bytesInOutput }]) => bytesInOutput > 0 && path.includes("node_modules/"))
    .map(([path]) => path)
    .filter((path) => !SELF_CONTAINED.test(path))
    .filter((path) => OWN_PLACE.test(readFileSync(resolve(ROOT_DIRECTORY, path), "utf8")));
  return [
    ...missing.map((name) => `the bundle loads ${name}: add it to the dependencies of its package`),
    ...misplaced.map((path) => `${path} looks for files next to itself: add its package to INSTALLED_PACKAGES`),
  ];
}
