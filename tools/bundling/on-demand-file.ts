/**
 * Joins the code of `@aspenjs/coordination` that a page loads on demand into one file without imports.
 *
 * A bundler that writes a single file, as esbuild does by default, must delay the start of every module that an `import()`
 * reaches, and wraps each of them in a function. The on-demand code reaches almost 200 modules, most of which the page has
 * loaded anyway, and their wrappers would add 3 kB. So the joined file exports one function, `link`, and the loader passes it
 * what the code used to import. Node.js loads the plain modules.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join, relative, sep } from "node:path";
import { build, type BuildOptions, type Plugin } from "esbuild";

export const ON_DEMAND_FOLDER = "packages/coordination";

const JOINED = "on-demand-joined.js";
const LOADER = "platform/portable/on-demand.js";
const DOWNLOAD = 'import("../../on-demand.js")';
const IMPORTS = /^import \{([^}]*)\} from "([^"]+)";\n/gm;
const EXPORTS = /^export \{([\w,\s]*)\};\n/m;
/** A bundler cannot know the value of a parameter, so it would keep the messages of assertions. */
const MESSAGE_GUARD = /\bHAS_ASSERTION_MESSAGES\d* &&/g;

/** The names that the on-demand code takes from each module. A relative path starts at `dist`. */
type SharedNames = Map<string, ReadonlySet<string>>;

/** @param output the folder `dist` of the built package */
export async function joinOnDemandCode(output: string): Promise<void> {
  const { metafile } = await build({ ...optionsFor(output, "index.js"), external: ["@aspenjs/*", "#platform/*"] });
  const loadedAtFirst = new Set(Object.keys(metafile.inputs));
  // esbuild repeats an import for each module that has it. The second run merges them into one.
  const shared = namesImportedBy(await bundle(output, loadedAtFirst, undefined));
  const code = await bundle(output, loadedAtFirst, shared);
  const imports = Array.from(code.matchAll(IMPORTS), ([, names = "", from = ""]) => ({ names, from }));
  const parameters = imports.flatMap(({ names }) => names.match(/[\w$]+(?=\s*(?:,|$))/g) ?? []).join(", ");
  const body = code.replaceAll(IMPORTS, "").replace(EXPORTS, "return {$1};\n").replaceAll(MESSAGE_GUARD, "false &&");
  const loader = readFileSync(join(output, LOADER), "utf8");
  if (/^(import|export) /m.test(body) || !loader.includes(DOWNLOAD)) {
    throw new Error(`the on-demand code of ${ON_DEMAND_FOLDER} or its loader has a form that cannot be joined`);
  }
  writeFileSync(join(output, JOINED), `export function link(${parameters}) {\n${body}}\n`);
  const head = imports.map(({ names, from }) => `import {${names}} from "${from.replace(/^\.\//, "../../")}";\n`);
  const download = `import("../../${JOINED}").then(({ link }) => link(${parameters}))`;
  writeFileSync(join(output, LOADER), head.join("") + loader.replace(DOWNLOAD, () => download));
}

function optionsFor(output: string, entry: string) {
  return {
    absWorkingDir: output,
    entryPoints: [entry],
    bundle: true,
    format: "esm",
    write: false,
    metafile: true,
    logLevel: "error",
  } satisfies BuildOptions;
}

function namesImportedBy(code: string): SharedNames {
  const shared: SharedNames = new Map();
  for (const [, names = "", from = ""] of code.matchAll(IMPORTS)) {
    shared.set(from, new Set([...(shared.get(from) ?? []), ...(names.match(/(?<=(?:^|,)\s*)[\w$]+/g) ?? [])]));
  }
  return shared;
}

/** The on-demand code without other packages, and without the modules that the page has loaded at first. */
async function bundle(output: string, loadedAtFirst: Set<string>, shared: SharedNames | undefined): Promise<string> {
  const leaveOut: Plugin = {
    name: "leave-out",
    setup(context) {
      context.onResolve({ filter: /./ }, ({ path, kind, namespace, resolveDir }) => {
        if (namespace === "shared") return { path, external: true };
        const own = path.startsWith(".") ? relative(output, join(resolveDir, path)).replaceAll(sep, "/") : undefined;
        if (kind === "entry-point" || (own !== undefined && !loadedAtFirst.has(own))) return undefined;
        const from = own === undefined ? path : `./${own}`;
        return shared === undefined ? { path: from, external: true } : { path: from, namespace: "shared" };
      });
      context.onLoad({ filter: /./, namespace: "shared" }, ({ path }) => ({
        contents: `export { ${[...(shared?.get(path) ?? [])].join(", ")} } from "${path}";`,
      }));
    },
  };
  const { outputFiles } = await build({ ...optionsFor(output, "on-demand.js"), plugins: [leaveOut] });
  return outputFiles[0]?.text ?? "";
}
