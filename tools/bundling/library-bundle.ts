/**
 * The built libraries as Node.js loads them from the installed `aspen`: one flat folder of chunks, in which all entry points share one
 * copy of each module. Each chunk also exists as CommonJS, for loaders that cannot require an ES module, such as Jest's.
 */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { basename, join, relative } from "node:path";
import { build, transform, type BuildOptions, type Metafile, type Plugin } from "esbuild";
import { readManifest, ROOT_DIRECTORY } from "../workspace/workspace.ts";
import { anyRealm } from "./any-realm.ts";
import { BUNDLE_OPTIONS, COMPACT, INSTALLED_PACKAGES } from "./bundle-options.ts";
import { bundleProblems } from "./bundle-problems.ts";
import { NODE_THREAD_SOURCE } from "./bundled-scripts.ts";
import { licenseTexts } from "./license-texts.ts";
import { SCRIPTS } from "./program-bundle.ts";
import { bundleNodeThread } from "./thread-bundle.ts";

const MAIN_MODULE = join("packages", "embedded", "dist", "index.js");
const INSTANCE_CHECK = new RegExp(`\\binstanceof (${Object.keys(anyRealm).join("|")})\\b(?![.$])`, "g");

/**
 * @param entryPoints source files by the names of their bundles
 * @param scriptTexts the built `bundled-scripts.ts`, relative to `output`
 */
export async function bundleLibrary(
  entryPoints: Readonly<Record<string, string>>,
  scriptTexts: string,
  output: string,
): Promise<void> {
  const { dependencies = {}, peerDependencies = {} } = readManifest(ROOT_DIRECTORY);
  const options = {
    ...BUNDLE_OPTIONS,
    ...COMPACT,
    conditions: [],
    external: [...INSTALLED_PACKAGES, ...Object.keys(peerDependencies), "yjs"],
    outdir: output,
    format: "esm",
    splitting: true,
    plugins: [requiredBuiltins, onlyBlake3, withoutCopies],
  } satisfies BuildOptions;
  const [library, scripts, thread] = await Promise.all([
    build({
      ...options,
      entryPoints: Object.entries(entryPoints).map(([out, source]) => ({ in: builtOf(source), out })),
      write: false,
      inject: [join(import.meta.dirname, "any-realm.ts")],
      // The simulation installs the fault points, of which the build has none.
      logOverride: { "assign-to-define": "silent" },
      plugins: [...options.plugins, withoutScriptTexts, clientInOneChunk, acrossRealms],
    }),
    // A thread shares no module with its host, so it gets only the code that it uses.
    build({ ...options, entryPoints: SCRIPTS.map(builtOf), entryNames: "[name]", chunkNames: "script-[name]-[hash]" }),
    bundleNodeThread(builtOf(NODE_THREAD_SOURCE), options, output),
  ]);
  const metafiles = [library.metafile, scripts.metafile, thread];
  const problems = metafiles.flatMap((metafile) => bundleProblems(metafile, Object.keys(dependencies)));
  if (problems.length > 0) throw new Error(`the library cannot be bundled:\n${problems.join("\n")}`);
  mkdirSync(output, { recursive: true });
  writeFileSync(join(output, "THIRD-PARTY-LICENSES.txt"), licenseTexts(metafiles));
  await Promise.all(library.outputFiles.map(({ path, text }) => writeBothFormats(path, withClassNames(text))));
  writeFileSync(join(output, "bundled-scripts.js"), scriptList(scriptTexts, thread));
}

function builtOf(source: string): string {
  return source.replace(/\/src\/(.+)\.ts$/, "/dist/$1.js");
}

/** A standalone build of Next.js copies only the files that some module imports. */
function scriptList(scriptTexts: string, thread: Metafile): string {
  const scripts = [NODE_THREAD_SOURCE, ...SCRIPTS].map((source) => `${basename(source, ".ts")}.js`);
  const imports = [...scripts, ...Object.keys(thread.outputs)].map((path) => `import("./${basename(path)}")`);
  return `export * from "${scriptTexts}";\nconst forFileTracers = () => [${imports.join(", ")}];\n`;
}

/** A class that names itself becomes `AspenError = class _AspenError`, and logs would show that name. */
function withClassNames(code: string): string {
  const names = new Set(Array.from(code.matchAll(/\b([A-Z]\w+)=\s*class _\1\b/g), ([, name]) => name));
  return code.replaceAll(/\b_([A-Z]\w+)/g, (whole, name: string) => (names.has(name) ? name : whole));
}

async function writeBothFormats(path: string, text: string): Promise<void> {
  writeFileSync(path, text);
  const { code } = await transform(text.replaceAll(/("\.\/[\w.-]+-[A-Z\d]{8}|"\.\/aspen\.[\w.-]+)\.js"/g, '$1.cjs"'), {
    ...COMPACT,
    format: "cjs",
    supported: { "dynamic-import": false },
    define: { "import.meta": "importMeta" },
    banner: `"use strict";const importMeta={url:require("node:url").pathToFileURL(__filename).href,filename:__filename};`,
  });
  writeFileSync(path.replace(/\.js$/, ".cjs"), code);
}

/** For dependencies that are CommonJS modules. `createRequire` would fail once a user bundles the chunks as CommonJS. */
const requiredBuiltins: Plugin = {
  name: "required-builtins",
  setup(context) {
    context.onResolve({ filter: /^[a-z][\w:/]*$/ }, ({ path, kind }) =>
      kind === "require-call" && isBuiltin(path) ? { path, namespace: "builtin" } : undefined,
    );
    context.onLoad({ filter: /./, namespace: "builtin" }, ({ path }) => ({
      contents: `module.exports = process.getBuiltinModule("${path}");`,
    }));
  },
};

/** Here the packages are at hand of which others contain a part. */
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

const withoutScriptTexts: Plugin = {
  name: "without-script-texts",
  setup(context) {
    context.onResolve({ filter: /\/bundled-scripts\.js$/ }, () => ({ path: "./bundled-scripts.js", external: true }));
  },
};

const acrossRealms: Plugin = {
  name: "across-realms",
  setup(context) {
    context.onLoad({ filter: /packages.[\w-]+.dist..*\.js$/ }, ({ path }) => ({
      contents: readFileSync(path, "utf8").replaceAll(INSTANCE_CHECK, "instanceof anyRealm.$1"),
    }));
  },
};

/** The package has twenty hash functions, of which a bundler drops none. An import of another one fails the build. */
const onlyBlake3: Plugin = {
  name: "only-blake3",
  setup(context) {
    context.onLoad({ filter: /hash-wasm.dist.index\.[\w.]+$/ }, () => ({
      contents: `export { createBLAKE3 } from "./blake3.umd.min.js";`,
    }));
  },
};

/**
 * Modules share a chunk if the same entry points reach them, which would cut the client into 60 files that take half as long
 * again to load. So each entry point, and each module that is loaded on demand, is made to reach all of the client.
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
    // Without a manifest that denies side effects, so that the import stays.
    context.onResolve({ filter: /^aspen-main$/ }, () => ({ path: MAIN_MODULE, namespace: "entry" }));
    context.onLoad({ filter: /./, namespace: "entry" }, ({ path }) => ({
      contents: `import "aspen-main"; export * from ${JSON.stringify(`./${path}`)};`,
      resolveDir: ROOT_DIRECTORY,
    }));
  },
};
