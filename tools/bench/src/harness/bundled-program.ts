import { symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { build } from "esbuild";
import { TemporaryDirectory } from "./clean-up.ts";

/** The project that contains the clients of Redis. */
export const REDIS_PROJECT = join(import.meta.dirname, "../..");

/**
 * Builds a program whose start or memory is measured into one JavaScript file, and returns the URL of that file. Run
 * from its sources, the program would also load the type stripper of Node.js. Packages stay outside the file, and the
 * program finds them in the project.
 */
export async function bundleInto(project: string, program: URL): Promise<URL> {
  const { path } = new TemporaryDirectory();
  const outfile = join(path, "program.mjs");
  const entryPoints = [fileURLToPath(program)];
  await build({ entryPoints, outfile, bundle: true, packages: "external", platform: "node", format: "esm" });
  symlinkSync(resolve(project, "node_modules"), join(path, "node_modules"));
  return pathToFileURL(outfile);
}
