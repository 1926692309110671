/**
 * Bundles the built libraries in the form that Node.js and server bundlers load from the installed `aspen`. The result
 * is one flat folder of chunks, in which all entry points share one copy of each module. Each chunk also exists as
 * CommonJS, for loaders that cannot require an ES module, such as Jest's.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { build, transform, type Plugin } from "esbuild";
import { readManifest, ROOT_DIRECTORY } from "../../support/helpers/workspace.ts";
import { BUNDLE_OPTIONS, COMPACT, INSTALLED_PACKAGES } from "./bundle-options.ts";
import { bundleProblems } from "./bundle-problems.ts";
import { chunkNames, withChunkNames } from "./chunk-names.ts";
import { FOR_LIBRARIES } from "./library-plugins.ts";
import { licenseTexts } from "./license-texts.ts";
import { reexportOf } from "./reexport.ts";
import { scriptMetafiles } from "./script-text.ts";

const MAIN_MODULE = join("packages", "embedded", "dist", "index.js");

/** @param entryPoints source files by the names of their bundles */
export async function bundleLibrary(entryPoints: Readonly<Record<string, string>>, output: string): Promise<void> {
  const { dependencies = {}, peerDependencies = {} } = readManifest(ROOT_DIRECTORY);
  // `slim-libraries.ts` provides QUIC.
  const installed = [...Object.keys(dependencies), "@chainsafe/libp2p-quic"];
  const { metafile, outputFiles } = await build({
    ...BUNDLE_OPTIONS,
    ...COMPACT,
    conditions: [],
    external: [...INSTALLED_PACKAGES, ...Object.keys(peerDependencies), "yjs"],
    outdir: output,
    format: "esm",
    splitting: true,
    entryPoints: Object.entries(entryPoints).map(([out, source]) => ({ in: builtOf(source), out })),
    write: false,
    inject: [join(import.meta.dirname, "real-timers.ts")],
    // The simulation assigns the global for fault injection, which this build defines away. That is harmless.
    logOverride: { "assign-to-define": "silent" },
    plugins: [...FOR_LIBRARIES, withoutCopies, clientInOneChunk],
  });
  const sources = Object.keys(metafile.inputs).map((built) => built.replace(/\/dist\/(.+)\.js$/, "/src/$1.ts"));
  const metafiles = [metafile, ...(await scriptMetafiles(sources.filter((path) => path.startsWith("packages/"))))];
  const problems = metafiles.flatMap((each) => bundleProblems(each, installed));
  if (problems.length > 0) throw new Error(`the library cannot be bundled:\n${problems.join("\n")}`);
  mkdirSync(output, { recursive: true });
  writeFileSync(join(output, "THIRD-PARTY-LICENSES.txt"), licenseTexts(metafiles));
  const names = chunkNames(metafile.outputs, "client");
  await Promise.all(
    outputFiles.map(({ path, text }) =>
      writeBothFormats(join(output, names.get(basename(path, ".js")) ?? ""), text, names),
    ),
  );
}

function builtOf(source: string): string {
  return source.replace(/\/src\/(.+)\.ts$/, "/dist/$1.js");
}

/**
 * Restores the comments that keep the bundlers of frameworks from following two kinds of import, and which the minifier has removed.
 * They fail at the native code of QUIC, and cannot follow a computed name such as that of iroh.
 */
function withBundlerHints(code: string): string {
  const imports = /\bimport\((?=\s*"@chainsafe\/libp2p-quic")|(?<=\bawait\s+)import\((?=\s*\w+\s*\))/g;
  return code.replaceAll(imports, "import(/* webpackIgnore: true */ /* @vite-ignore */ ");
}

/** @param path where to write the chunk, without the extension */
async function writeBothFormats(path: string, text: string, names: ReadonlyMap<string, string>): Promise<void> {
  writeFileSync(`${path}.js`, withBundlerHints(withChunkNames(text, names, "js")));
  const { code } = await transform(withChunkNames(text, names, "cjs"), {
    ...COMPACT,
    format: "cjs",
    supported: { "dynamic-import": false },
    define: { "import.meta": "importMeta" },
    banner: `"use strict";const importMeta={url:require("node:url").pathToFileURL(__filename).href,filename:__filename};`,
  });
  writeFileSync(`${path}.cjs`, code);
}

/**
 * Redirects an import of code that was copied into a package (`inlined/`) to its original, so that it is bundled once.
 */
const withoutCopies: Plugin = {
  name: "without-copies",
  setup(context) {
    context.onResolve({ filter: /\.\/inlined\// }, ({ path, kind, resolveDir }) => {
      const original = path.replace(/^.*\/inlined\//, "").replace(/^@aspenjs\/([^/]+)/, "./packages/$1/dist");
      // In a checkout, only the package that depends on a library finds it.
      return context.resolve(original, { kind, resolveDir: original.startsWith(".") ? ROOT_DIRECTORY : resolveDir });
    });
  },
};

/**
 * Keeps the client in one chunk. esbuild groups modules by the entry points that reach them, which would cut the client
 * into 60 files that take 50% longer to load. So each entry point, and each module that is loaded on demand, is made to
 * import all of the client.
 */
const clientInOneChunk: Plugin = {
  name: "client-in-one-chunk",
  setup(context) {
    context.onResolve({ filter: /^@aspenjs\/|\.js$/ }, async ({ path, kind, resolveDir }) => {
      const isOwn = !relative(ROOT_DIRECTORY, resolveDir).includes("node_modules");
      if ((kind !== "entry-point" && kind !== "dynamic-import") || !isOwn) return undefined;
      const found = await context.resolve(path, { kind: "import-statement", resolveDir });
      return { errors: found.errors, path: relative(ROOT_DIRECTORY, found.path), namespace: "entry" };
    });
    // The module is resolved without its package.json, because `sideEffects: false` would let esbuild drop the import.
    context.onResolve({ filter: /^aspen-main$/ }, () => ({ path: MAIN_MODULE, namespace: "entry" }));
    context.onLoad({ filter: /./, namespace: "entry" }, ({ path }) => ({
      contents: `import "aspen-main"; ${reexportOf(path, `./${path}`)}`,
      resolveDir: ROOT_DIRECTORY,
    }));
  },
};
