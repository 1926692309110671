/**
 * A bundler does not see the scripts that a node starts by path. So the build of `@aspenjs/embedded` has them as text too,
 * in a module that the bundle of a user's program takes in like any other.
 */
import { basename } from "node:path";
import { build, type Plugin } from "esbuild";
import { ROOT_DIRECTORY } from "../workspace/workspace.ts";
import { BUNDLE_OPTIONS } from "./bundle-options.ts";
import { SCRIPTS } from "./program-bundle.ts";

export const NODE_THREAD_SOURCE = "packages/embedded/src/system/node-thread.ts";

/** The scripts that a script starts itself. */
const STARTED_BY: Readonly<Record<string, readonly string[]>> = {
  "node-thread": ["store-worker", "probe", "maintenance-worker", "writing-worker", "sql-process"],
  "sql-process": ["sql-watchdog"],
};

async function scriptsJson(names: readonly string[]): Promise<string> {
  return JSON.stringify(
    Object.fromEntries(await Promise.all(names.map(async (name) => [name, await scriptCode(name)]))),
  );
}

export const withBundledScripts: Plugin = {
  name: "bundled-scripts",
  setup(context) {
    context.onLoad({ filter: /embedded.src.system.bundled-scripts\.ts$/ }, async () => ({
      // A standalone build of Next.js would lack what only the texts import.
      contents: `import "better-sqlite3";\nexport const BUNDLED_SCRIPTS = ${await scriptsJson(["node-thread"])};\n`,
    }));
  },
};

async function scriptCode(name: string): Promise<string> {
  const source = [...SCRIPTS, NODE_THREAD_SOURCE].find((path) => basename(path, ".ts") === name);
  if (source === undefined) throw new Error(`there is no script ${name}`);
  const started = STARTED_BY[name];
  const provision =
    started === undefined
      ? ""
      : `import { provideScripts } from "./packages/runtime/src/fs/scripts.ts";
         provideScripts(${await scriptsJson(started)}, bundlePath);`;
  const { outputFiles } = await build({
    ...BUNDLE_OPTIONS,
    stdin: { contents: `${provision} require("./${source}");`, resolveDir: ROOT_DIRECTORY },
    format: "cjs",
    define: { ...BUNDLE_OPTIONS.define, "import.meta.url": "undefined" },
    // `import()` would look for native modules from the working directory.
    supported: { "dynamic-import": false },
    minifyWhitespace: true,
    write: false,
  });
  return outputFiles.map(({ text }) => text).join("");
}
