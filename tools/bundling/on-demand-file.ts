/**
 * Joins the code of `@aspenjs/coordination` that a page loads on demand into one file without imports.
 *
 * A bundler that writes a single file, as esbuild does by default, must delay the start of every module that an `import()`
 * reaches, and wraps each of them in a function. The on-demand code reaches almost 200 modules, most of which the page has
 * loaded anyway, and their wrappers would add 3 kB. So the joined file exports one function, `link`, and the loader passes it
 * what the code used to import. Node.js loads the plain modules.
 */
import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { join, relative, sep } from "node:path";
import { build, type BuildOptions, type Plugin } from "esbuild";

export const ON_DEMAND_FOLDER = "packages/coordination";

const JOINED = "on-demand-joined.js";
const LOADER = "platform/portable/on-demand.js";
const IMPORTS = /^import \{([^}]*)\} from "([^"]+)";\n/gm;
const EXPORTS = /^export \{([\w,\s]*)\};\n/m;
/**
 * Matches the guard of an assertion's message, which is replaced by `false`. The constant becomes a parameter of
 * `link`, whose value a bundler cannot know, so it would keep the messages.
 */
const MESSAGE_GUARD = /\bHAS_ASSERTION_MESSAGES\d* &&/g;

interface Import {
  readonly name: string;
  readonly local: string;
  /** The module that is imported. A relative path starts at the folder `dist`. */
  readonly from: string;
}

/** @param output the folder `dist` of the built package */
export async function joinOnDemandCode(output: string): Promise<void> {
  const { metafile } = await build({ ...optionsFor(output, "index.js"), external: ["@aspenjs/*", "#platform/*"] });
  const loadedAtFirst = new Set(Object.keys(metafile.inputs));
  // The code is bundled twice, because esbuild repeats an import for each module that has it. The first run finds the
  // imports, and the second merges the duplicates.
  const shared = importsOf(await bundle(output, loadedAtFirst, undefined));
  const code = await bundle(output, loadedAtFirst, shared);
  writeFileSync(join(output, JOINED), code);
  replaceIn(join(output, LOADER), 'import("../../on-demand.js")', `import("../../${JOINED}")`);
  passImports(output, JOINED, LOADER);
}

/**
 * Wraps a file's code in a function `link`, which takes the file's imports as parameters. The loader, which is the
 * module that loads the file with `import()`, is changed to import those values and pass them.
 * @param file the name of a file directly in `output`
 * @param loader the loader's path, relative to `output`
 */
export function passImports(output: string, file: string, loader: string): void {
  const code = readFileSync(join(output, file), "utf8");
  const body = code.replaceAll(IMPORTS, "").replace(EXPORTS, "return {$1};\n").replaceAll(MESSAGE_GUARD, "false &&");
  if (/^(import|export) /m.test(body)) throw new Error(`${file} has an import or export of an unknown form`);
  const imports = importsOf(code);
  const parameters = imports.map(({ local }) => local).join(", ");
  writeFileSync(join(output, file), `export function link(${parameters}) {\n${body}}\n`);

  const toOutput = "../".repeat(loader.split("/").length - 1) || "./";
  const passed = imports.map(({ local }) => `linked_${local}`).join(", ");
  const download = `import("${toOutput}${file}")`;
  replaceIn(join(output, loader), download, `${download}.then(({ link }) => link(${passed}))`);
  for (const { name, local, from } of imports) {
    const statement = `import { ${name} as linked_${local} } from "${from.replace(/^\.\//, toOutput)}";\n`;
    appendFileSync(join(output, loader), statement);
  }
}

function importsOf(code: string): Import[] {
  return [...code.matchAll(IMPORTS)].flatMap(([, list = "", from = ""]) =>
    Array.from(list.matchAll(/([\w$]+)(?: as ([\w$]+))?/g), ([, name = "", local = name]) => ({ name, local, from })),
  );
}

function replaceIn(path: string, before: string, after: string): void {
  const text = readFileSync(path, "utf8");
  if (!text.includes(before)) throw new Error(`${path} must contain ${before}`);
  writeFileSync(
    path,
    text.replace(before, () => after),
  );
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

/**
 * Bundles the code that is loaded on demand. Other packages, and the modules that the page loads at its start, stay
 * imports.
 * @param shared the imports that an earlier run found, which are then merged into one statement for each module
 */
async function bundle(output: string, loadedAtFirst: Set<string>, shared: Import[] | undefined): Promise<string> {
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
      context.onLoad({ filter: /./, namespace: "shared" }, ({ path }) => {
        const names = new Set(shared?.filter(({ from }) => from === path).map(({ name }) => name));
        return { contents: `export { ${[...names].join(", ")} } from "${path}";` };
      });
    },
  };
  const { outputFiles } = await build({ ...optionsFor(output, "on-demand.js"), plugins: [leaveOut] });
  return outputFiles[0]?.text ?? "";
}
