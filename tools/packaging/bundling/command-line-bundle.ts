/**
 * Bundles the command `aspen`. A typical command spends most of its time loading code, so the code for reading and
 * writing keys (the core) is joined into one file, which `command-line-loader.ts` runs. Other commands load only the
 * additional parts that they need.
 */
import { createHash } from "node:crypto";
import { writeFileSync } from "node:fs";
import { basename, extname, join, sep } from "node:path";
import { build, transform, type BuildOptions, type Metafile, type Plugin } from "esbuild";
import { BUNDLE_OPTIONS } from "./bundle-options.ts";
import { chunkNames, withChunkNames } from "./chunk-names.ts";
import { FOR_LIBRARIES } from "./library-plugins.ts";
import { withScriptTexts } from "./script-text.ts";

const OPTIONS = {
  ...BUNDLE_OPTIONS,
  // The dashboard is a program of its own.
  external: [...BUNDLE_OPTIONS.external, "@aspenjs/tui"],
  define: { ...BUNDLE_OPTIONS.define, "import.meta.url": "importMetaUrl" },
  minifyWhitespace: true,
} as const satisfies BuildOptions;
/** The modules that every command for reading or writing keys loads. */
const CORE_ENTRY_POINTS = [
  "apps/cli/src/process.ts",
  "apps/cli/src/commands/kv/kv.ts",
  "packages/client/src/libp2p/core/index.ts",
];
/** With this setting, esbuild turns each `import()` into a `require`. */
const WITHOUT_IMPORTS = { "dynamic-import": false };
const MODULE_URL = 'const importMetaUrl = require("node:url").pathToFileURL(__filename).href;';

/** Writes `main.cjs`, which only checks the version of Node.js, `process.cjs`, which loads the program, and its parts. */
export async function bundleCommandLine(output: string): Promise<Metafile> {
  const options = { ...OPTIONS, outdir: output };
  const main = await build({
    ...options,
    entryPoints: ["apps/cli/src/main.ts"],
    format: "cjs",
    outExtension: { ".js": ".cjs" },
    banner: { js: MODULE_URL },
    plugins: [processFile],
    supported: WITHOUT_IMPORTS,
  });
  const { metafile, outputFiles } = await build({
    ...options,
    entryPoints: ["apps/cli/src/process.ts"],
    format: "esm",
    splitting: true,
    outExtension: { ".js": ".cjs" },
    plugins: [dataDirectoryModule, quicModule, lazyStringWidth, lazyChildProcess, withScriptTexts, ...FOR_LIBRARIES],
    write: false,
  });
  const files = new Map<string, string>();
  const names = chunkNames({ ...main.metafile.outputs, ...metafile.outputs });
  const fileOf = (path: string): string => `${names.get(basename(path, ".cjs"))}.cjs`;
  for (const { path, text } of outputFiles) {
    files.set(fileOf(path), withChunkNames(await toCommonJs(text), names, "cjs"));
  }
  const core = new Set(Array.from(coreFiles(metafile), fileOf));
  for (const [name, text] of await joinCore(files, core)) writeFileSync(join(output, name), text);
  writeFileSync(join(output, "quic.mjs"), `export * from "@chainsafe/libp2p-quic";\n`);
  return metafile;
}

/**
 * Converts a chunk to CommonJS, which starts faster. It is built as an ES module first, because esbuild splits only
 * those.
 */
async function toCommonJs(text: string): Promise<string> {
  const { code } = await transform(text, {
    format: "cjs",
    target: OPTIONS.target,
    minifySyntax: true,
    minifyWhitespace: true,
    supported: WITHOUT_IMPORTS,
    ...(text.includes("importMetaUrl") ? { banner: MODULE_URL } : {}),
  });
  return code;
}

/** Returns the output files that `CORE_ENTRY_POINTS` import statically, directly or not. */
function coreFiles({ outputs }: Metafile): ReadonlySet<string> {
  const core = new Set<string>();
  const add = (path: string): void => {
    if (core.has(basename(path))) return;
    core.add(basename(path));
    const loaded = outputs[path]?.imports.filter(
      ({ kind, external }) => kind === "import-statement" && external !== true,
    );
    for (const { path: imported } of loaded ?? []) add(imported);
  };
  for (const source of CORE_ENTRY_POINTS) {
    const entry = Object.entries(outputs).find(([, { entryPoint }]) => entryPoint === source);
    if (entry === undefined) throw new Error(`the command line has no part ${source}`);
    add(entry[0]);
  }
  return core;
}

/**
 * Joins the `core` files into one, because Node.js spends more time finding and reading many small files than running
 * them. Each joined file stays a module that runs when it is first required, also by a file outside the core.
 */
async function joinCore(files: ReadonlyMap<string, string>, core: ReadonlySet<string>): Promise<[string, string][]> {
  const parts = [...core].map((name) => `"./${name}"(module,exports,require){${files.get(name)}}`);
  const program = `(function(require,__filename){"use strict";const parts={${parts.join(",\n")}},loaded=new Map();
function part(name){if(!Object.hasOwn(parts,name))return require(name);let module=loaded.get(name);if(module===undefined){
loaded.set(name,module={exports:{}});parts[name](module,module.exports,part)}return module.exports}
return{part,runProcess:part("./process.cjs").runProcess}})`;
  const programFile = `program-${createHash("sha256").update(program).digest("hex").slice(0, 16)}.cjs`;
  const others = [...files].map(([name, text]): [string, string] => {
    return [name, core.has(name) ? `module.exports=require("./process.cjs").part("./${name}");\n` : text];
  });
  return [...others, [programFile, program], ["process.cjs", await loaderOf(programFile)]];
}

async function loaderOf(programFile: string): Promise<string> {
  const { outputFiles } = await build({
    ...OPTIONS,
    entryPoints: [join(import.meta.dirname, "command-line-loader.ts")],
    format: "cjs",
    define: { PROGRAM_FILE: JSON.stringify(programFile) },
    write: false,
  });
  return outputFiles.map(({ text }) => text).join("");
}

const processFile: Plugin = {
  name: "process-file",
  setup(context) {
    context.onResolve({ filter: /^\.\/process\.[jt]s$/ }, ({ path }) => ({
      path: path.replace(extname(path), ".cjs"),
      external: true,
    }));
  },
};

/**
 * Loads the code for data directories from a separate ES module, which `bundleProgram` builds. Inside this bundle it
 * would keep functions of shared files alive that no other command calls, and every start would load them.
 */
const dataDirectoryModule: Plugin = {
  name: "data-directory-module",
  setup(context) {
    context.onResolve({ filter: /^@aspenjs\/data-directory\/fs$/ }, () => ({
      path: "./data-directory.js",
      external: true,
    }));
  },
};

/** Loads the QUIC package through a small ES module, because the package cannot be loaded by `require`. */
const quicModule: Plugin = {
  name: "quic-module",
  setup(context) {
    context.onResolve({ filter: /^@chainsafe\/libp2p-quic$/ }, () => ({ path: "./quic.mjs", external: true }));
  },
};

/** Loads `string-width` at its first use, because it compiles Unicode tables, which ASCII output does not need. */
const lazyStringWidth: Plugin = {
  name: "lazy-string-width",
  setup(context) {
    context.onResolve({ filter: /^string-width$/ }, ({ kind, resolveDir }) =>
      kind === "require-call" ? undefined : { path: "string-width", namespace: "lazy", pluginData: resolveDir },
    );
    context.onLoad({ filter: /./, namespace: "lazy" }, ({ pluginData }) => ({
      contents: `let measure;
        export default (text) => (measure ??= require("string-width").default)(text);`,
      resolveDir: String(pluginData),
    }));
  },
};

/** Delays Commander's import of `child_process`, which it needs only for subcommands that are separate programs. */
const lazyChildProcess: Plugin = {
  name: "lazy-child-process",
  setup(context) {
    context.onResolve({ filter: /^node:child_process$/ }, ({ importer }) =>
      importer.includes(`${sep}commander${sep}`) ? { path: "child-process", namespace: "lazy-builtin" } : undefined,
    );
    context.onLoad({ filter: /./, namespace: "lazy-builtin" }, () => ({
      contents: `export default { spawn: (...parts) => require("node:child_process").spawn(...parts) };`,
    }));
  },
};
