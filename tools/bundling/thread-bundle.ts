/**
 * Bundles the thread in which `open` runs its node, for `thread-loader.ts`. Only a script can start from code that was compiled
 * after it has run, and a module cannot, so the parts are CommonJS. One part has all that every node needs. The others, such as
 * libp2p, are read when a node asks for them.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { build, transform, type BuildOptions, type Metafile, type Plugin } from "esbuild";
import { ROOT_DIRECTORY } from "../workspace/workspace.ts";
import { BUNDLE_OPTIONS, COMPACT } from "./bundle-options.ts";
import { clientWithoutPrimitives } from "./command-line-bundle.ts";

const INSTALLED_IMPORT = /\bimport\(\s*(?:\/\*.*?\*\/\s*)?("[^".][^"]*")\s*\)/g;

/**
 * Writes `node-thread.js` and its parts.
 * @param entryPoint the script of the thread, relative to the root
 */
export async function bundleNodeThread(entryPoint: string, options: BuildOptions, output: string): Promise<Metafile> {
  const { metafile, outputFiles } = await build({
    ...options,
    entryPoints: [entryPoint],
    outdir: output,
    format: "esm",
    splitting: true,
    entryNames: "thread-[name]",
    chunkNames: "thread-[name]-[hash]",
    outExtension: { ".js": ".cjs" },
    plugins: [clientWithoutPrimitives, ...(options.plugins ?? []), nodeInOnePart(entryPoint)],
    metafile: true,
    write: false,
  });
  mkdirSync(output, { recursive: true });
  const imported = new Set<string>();
  for (const { path, text } of outputFiles) {
    for (const [, name = ""] of text.matchAll(INSTALLED_IMPORT)) imported.add(name);
    writeFileSync(path, await toPart(text.replaceAll(INSTALLED_IMPORT, "installedImports[$1]()")));
  }
  await writeLoader(`./thread-${basename(entryPoint).replace(/\.[jt]s$/, ".cjs")}`, [...imported], output);
  return metafile;
}

/** @param imported the names of the packages that the parts import on demand, in quotes */
async function writeLoader(firstPart: string, imported: readonly string[], output: string): Promise<void> {
  const imports = imported.map((name) => `${name}: () => import(${name})`);
  await build({
    ...BUNDLE_OPTIONS,
    entryPoints: [join(import.meta.dirname, "thread-loader.ts")],
    outfile: join(output, "node-thread.js"),
    // The file is an ES module, but an `import` of a built-in module would also load all that it loads only on demand.
    format: "cjs",
    banner: {
      js: `const require = process.getBuiltinModule, importMeta = import.meta, installedImports = { ${imports.join(", ")} };`,
    },
    define: { FIRST_PART: JSON.stringify(firstPart), "import.meta": "importMeta" },
  });
}

async function toPart(text: string): Promise<string> {
  const { code } = await transform(text, {
    ...COMPACT,
    format: "cjs",
    supported: { "dynamic-import": false },
    define: { "import.meta": "importMeta" },
    banner: `"use strict";`,
  });
  return code;
}

/**
 * Modules share a part if the same entry points reach them, which would cut the node into 15 parts that call each other through
 * getters. So each module that is loaded on demand is made to reach all of the node.
 */
function nodeInOnePart(entryPoint: string): Plugin {
  return {
    name: "node-in-one-part",
    setup(context) {
      context.onResolve({ filter: /^@aspenjs\/|\.[jt]s$/ }, async ({ path, kind, resolveDir }) => {
        const isOwn = !relative(ROOT_DIRECTORY, resolveDir).includes("node_modules");
        if (kind !== "dynamic-import" || !isOwn) return undefined;
        const found = await context.resolve(path, { kind: "import-statement", resolveDir });
        return { errors: found.errors, path: relative(ROOT_DIRECTORY, found.path), namespace: "on-demand" };
      });
      context.onResolve({ filter: /^aspen-thread$/ }, () => ({ path: join(ROOT_DIRECTORY, entryPoint) }));
      context.onLoad({ filter: /./, namespace: "on-demand" }, ({ path }) => ({
        contents: `export * from "aspen-thread"; export * from ${JSON.stringify(`./${path}`)};`,
        resolveDir: ROOT_DIRECTORY,
      }));
    },
  };
}
