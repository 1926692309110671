/**
 * `--import=…/start-bundled-program.mjs?BUILD` runs a program of `apps` from its build instead of its sources. Every
 * Node process that tests start loads this file first (`bundle-programs.ts`); it changes nothing for other programs.
 */
import { realpathSync } from "node:fs";
import module from "node:module";
import { basename, dirname, join, sep } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";

const main = process.argv[1] ?? "";
const apps = fileURLToPath(new URL("../../apps/", import.meta.url));

if (main.startsWith(apps) && main.endsWith(join(sep, "src", "main.ts"))) {
  const folder = new URL(import.meta.url).search.slice(1);
  const name = basename(dirname(dirname(main)));
  const built = new URL(`../../node_modules/.cache/programs/${folder}/node_modules/@aspenjs/${name}/`, import.meta.url);
  const bundle = new URL(name === "cli" ? "dist/main.cjs" : "dist/main.js", built);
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
