/**
 * Replaces each module `NAME.script.ts` with one that has the script `NAME.ts` as text.
 * `packages/runtime/src/fs/scripts.ts` says why.
 *
 * The text is a function: `script-loader.ts`, with the parts of the script. One part has all that the script always
 * needs. The others, such as libp2p, are unpacked when it asks for them. The parts are CommonJS, because only such code
 * can start from what V8 has compiled in an earlier run. They are compressed, which makes them a quarter as large in
 * every bundle and in memory, and keeps the plugins of a user's bundler from replacing words in them.
 */
import { basename, join, relative, sep } from "node:path";
import { deflateRawSync } from "node:zlib";
import { build, transform, type Metafile, type Plugin } from "esbuild";
import { ROOT_DIRECTORY } from "../../support/helpers/workspace.ts";
import { BUNDLE_OPTIONS, COMPACT, INSTALLED_PACKAGES } from "./bundle-options.ts";
import { FOR_LIBRARIES } from "./library-plugins.ts";
import { reachedOutputs } from "./reached-outputs.ts";

interface ScriptText {
  readonly code: string;
  /** The metafiles of esbuild for this script and for the scripts that it starts. */
  readonly metafiles: readonly Metafile[];
}

const SCRIPT_MODULE = /\.script\.ts$/;
/** The metafile of esbuild names the parts by this folder, which is never written. */
const FOLDER = "parts";
const NODE_THREAD = "packages/embedded/src/system/node-thread.ts";
/** An import of a package, or of a computed name. */
const INSTALLED_IMPORT = /(?<![.\w$#])import\(\s*(?:\/\*.*?\*\/\s*)*("[^".][^"]*"|\w+)\s*\)(?!\s*\{)/g;
/**
 * Stands for the text of a script, whose path it has in hexadecimal. It is a name, because the limit on lines would
 * break a string.
 */
const PLACEHOLDER = /\bSCRIPT_TEXT_([\da-f]+)\(\s*\)/g;

const texts = new Map<string, Promise<ScriptText>>();

export const withScriptTexts: Plugin = {
  name: "script-texts",
  setup(context) {
    context.onLoad({ filter: SCRIPT_MODULE }, async ({ path }) => {
      const { code, metafiles } = await textOf(sourceOf(path));
      // Next.js and Nitro copy only the packages that some module imports, and cannot read the text. So the module gets a
      // function that imports them, and is never called. Next.js knows that SQLite is native, but would try to bundle QUIC.
      const hintOf = (name: string): string => (name === "better-sqlite3" ? "" : "/* webpackIgnore: true */ ");
      const imports = tracedBy(metafiles).map((name) => `import(${hintOf(name)}"${name}")`);
      return { contents: scriptModule(JSON.stringify(code), `forFileTracers: () => [${imports.join(", ")}]`) };
    });
  },
};

/** What the texts of these modules were made from. @param modules paths relative to the root, of any kind of file */
export async function scriptMetafiles(modules: readonly string[]): Promise<Metafile[]> {
  const sources = modules
    .filter((path) => SCRIPT_MODULE.test(path))
    .map((path) => sourceOf(join(ROOT_DIRECTORY, path)));
  return (await Promise.all(sources.map(textOf))).flatMap(({ metafiles }) => metafiles);
}

function sourceOf(module: string): string {
  return relative(ROOT_DIRECTORY, module).replaceAll(sep, "/").replace(SCRIPT_MODULE, ".ts");
}

function scriptModule(codeExpression: string, moreMembers = ""): string {
  return `export const script = { kind: "text", trace: () => new Error(), code: ${codeExpression}, ${moreMembers} };`;
}

/** LMDB is left out, because tracers miss its native code, and copy the whole of Node.js for it. */
function tracedBy(metafiles: readonly Metafile[]): string[] {
  const imports = metafiles.flatMap(({ outputs }) => Object.values(outputs)).flatMap((output) => output.imports);
  return INSTALLED_PACKAGES.filter((name) => name !== "lmdb" && imports.some(({ path }) => path === name));
}

function textOf(source: string): Promise<ScriptText> {
  const text = texts.get(source) ?? buildText(source);
  texts.set(source, text);
  return text;
}

async function buildText(source: string): Promise<ScriptText> {
  const name = basename(source, ".ts");
  const { metafile, outputFiles } = await build({
    ...BUNDLE_OPTIONS,
    ...COMPACT,
    entryPoints: [source],
    outdir: FOLDER,
    format: "esm",
    splitting: true,
    entryNames: `aspen-${name}-start`,
    chunkNames: `aspen-${name}-[hash]`,
    plugins: [withPlaceholders, ...FOR_LIBRARIES, inOnePart(source)],
    write: false,
  });
  const firstPart = `aspen-${name}-start.js`;
  const outputs = reachedOutputs(metafile, [`${FOLDER}/${firstPart}`]);
  const used = Object.values(outputs).flatMap(({ inputs }) => Object.keys(inputs));
  const inputs = Object.fromEntries(Object.entries(metafile.inputs).filter(([path]) => used.includes(path)));
  const metafiles: Metafile[] = [{ inputs, outputs }];
  const parts: Record<string, [string, number]> = {};
  for (const { path, text } of outputFiles.filter((file) => `${FOLDER}/${basename(file.path)}` in outputs)) {
    let part = await toPart(text);
    for (const [placeholder, started = ""] of part.matchAll(PLACEHOLDER)) {
      const inner = await textOf(Buffer.from(started, "hex").toString());
      metafiles.push(...inner.metafiles);
      part = part.replace(placeholder, () => JSON.stringify(inner.code));
    }
    parts[`./${basename(path)}`] = [deflateRawSync(part).toString("base64"), Buffer.byteLength(part)];
  }
  const loader = await loaderOf(`./${firstPart}`, source === NODE_THREAD);
  // An `import` of a built-in module would also load all that it loads only on demand.
  const head = `"use strict";const require=process.getBuiltinModule,packedParts=${JSON.stringify(parts)};`;
  return { code: `function(hostFile){${head}\n${loader}}`, metafiles };
}

/**
 * A script may import the module of another script, or its own, through an index without using it. So the texts are
 * filled in afterwards, for the placeholders that the bundler has not dropped.
 */
const withPlaceholders: Plugin = {
  name: "script-placeholders",
  setup(context) {
    context.onLoad({ filter: SCRIPT_MODULE }, ({ path }) => ({
      contents: scriptModule(`/* @__PURE__ */ SCRIPT_TEXT_${Buffer.from(sourceOf(path)).toString("hex")}()`),
    }));
  },
};

async function loaderOf(firstPart: string, keepsCompiledCode: boolean): Promise<string> {
  const { outputFiles } = await build({
    ...BUNDLE_OPTIONS,
    minifyWhitespace: true,
    entryPoints: [join(import.meta.dirname, "script-loader.ts")],
    format: "cjs",
    define: { FIRST_PART: JSON.stringify(firstPart), KEEPS_COMPILED_CODE: String(keepsCompiledCode) },
    logOverride: { "empty-import-meta": "silent" },
    write: false,
  });
  return outputFiles.map(({ text }) => text).join("");
}

async function toPart(text: string): Promise<string> {
  const { code } = await transform(text.replaceAll(INSTALLED_IMPORT, "importInstalled($1)"), {
    ...COMPACT,
    format: "cjs",
    supported: { "dynamic-import": false },
    define: { "import.meta": "{}" },
  });
  return `(function(module,require,importInstalled){"use strict";${code}\n})`;
}

/**
 * Modules share a part if the same entry points reach them, which would cut the node into 15 parts that call each other
 * through getters. So each module that is loaded on demand is made to reach all of the script.
 */
function inOnePart(source: string): Plugin {
  return {
    name: "script-in-one-part",
    setup(context) {
      context.onResolve({ filter: /^@aspenjs\/|^@libp2p\/|\.ts$/ }, async ({ path, kind, resolveDir }) => {
        const isOwn = !relative(ROOT_DIRECTORY, resolveDir).includes("node_modules");
        if (kind !== "dynamic-import" || !isOwn) return undefined;
        const found = await context.resolve(path, { kind: "import-statement", resolveDir });
        return { errors: found.errors, path: relative(ROOT_DIRECTORY, found.path), namespace: "on-demand" };
      });
      context.onResolve({ filter: /^aspen-script$/ }, () => ({ path: join(ROOT_DIRECTORY, source) }));
      context.onLoad({ filter: /./, namespace: "on-demand" }, ({ path }) => ({
        contents: `export * from "aspen-script"; export * from ${JSON.stringify(`./${path}`)};`,
        resolveDir: ROOT_DIRECTORY,
      }));
    },
  };
}
