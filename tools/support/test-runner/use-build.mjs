/**
 * `--import=…/use-build.mjs?BUILD` makes a process use what `bundle-programs.ts` has built, although tests name the
 * sources. Every Node.js process of the tests loads this file first. A program of `apps` then runs from its bundle, and
 * any other program that runs on the sources starts its threads and child processes from the shipped scripts. A
 * test that must look into the modules of a thread sets `ASPEN_TEST_SCRIPTS=sources` for its program.
 */
import { realpathSync } from "node:fs";
import module from "node:module";
import { basename, dirname, join, sep } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";

const root = new URL("../../../", import.meta.url);
const build = new URL(`node_modules/.cache/programs/${new URL(import.meta.url).search.slice(1)}/`, root);
const main = process.argv[1] ?? "";
const isOnSources = process.execArgv.some((flag) => flag.endsWith("@aspenjs/source"));

if (main.startsWith(fileURLToPath(new URL("apps/", root))) && main.endsWith(join(sep, "src", "main.ts"))) {
  useBuiltProgram();
} else if (isOnSources && process.env["ASPEN_TEST_SCRIPTS"] !== "sources") {
  useBuiltScripts();
}

function useBuiltProgram() {
  const name = basename(dirname(dirname(main)));
  const bundle = new URL(`node_modules/@aspenjs/${name}/dist/main.${name === "cli" ? "cjs" : "js"}`, build);
  // The bundle's path replaces the source's, because the programs print their own path and start themselves with it.
  process.argv[1] = fileURLToPath(bundle);
  const source = pathToFileURL(realpathSync(main)).href;
  const hooks = module.registerHooks({
    resolve(specifier, context, nextResolve) {
      const resolved = nextResolve(specifier, context);
      // Other preloaded modules may be resolved before the main file, and pass unchanged.
      if (resolved.url !== source) return resolved;
      hooks.deregister();
      return nextResolve(bundle.href, context);
    },
  });
}

/** From the sources, the thread of each node would load hundreds of modules, which takes longer than most tests. */
function useBuiltScripts() {
  // An earlier release that a test has unpacked elsewhere keeps its own scripts.
  const packages = new URL("packages/", root).href;
  module.registerHooks({
    resolve(specifier, context, nextResolve) {
      const resolved = nextResolve(specifier, context);
      if (!resolved.url.startsWith(packages) || !resolved.url.endsWith(".script.ts")) return resolved;
      return nextResolve(new URL(`scripts/${basename(resolved.url, ".ts")}.mjs`, build).href, context);
    },
  });
}
