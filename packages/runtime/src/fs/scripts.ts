/**
 * Finds the scripts of threads and processes. A script is a file next to the module that starts it, in the sources and in
 * the build. The bundle of a user's program has no such files, and provides the code instead.
 */
import type { Worker, WorkerOptions } from "node:worker_threads";
import { fileURLToPath } from "node:url";
import { assert } from "../errors/assert.ts";

const provided = new Map<string, string>();

/**
 * @param scripts by name: the body of an async function whose parameters are `require` and `bundlePath`
 * @param bundle the path or URL from which the scripts find native modules
 */
export function provideScripts(scripts: Readonly<Record<string, string>>, bundle: string): void {
  const load = `process.getBuiltinModule("node:module").createRequire(${JSON.stringify(bundle)})`;
  for (const [name, code] of Object.entries(scripts)) {
    provided.set(
      name,
      `(async (require, bundlePath) => {"use strict";\n${code}\n})(${load}, ${JSON.stringify(bundle)});`,
    );
  }
}

/**
 * Starts a script as a thread, without the flags of the program. With them it would run the program's preloaded modules, and
 * under `--watch` post messages that are no answers.
 * @param moduleUrl `import.meta.url` of the caller
 */
export function startThread(name: string, moduleUrl: string | undefined, options: WorkerOptions): Worker {
  const { NODE_OPTIONS: _flags, WATCH_REPORT_DEPENDENCIES: _watch, ...env } = process.env;
  const code = provided.get(name);
  const execArgv = code === undefined && moduleUrl?.endsWith(".ts") === true ? ["--conditions=@aspenjs/source"] : [];
  // Every command loads this module, and few start a thread.
  const threads = process.getBuiltinModule("node:worker_threads");
  return new threads.Worker(code ?? urlOf(name, moduleUrl), { ...options, eval: code !== undefined, env, execArgv });
}
/** How to run a script as a process: the last arguments of `node` before the script's own, and its standard input. */
export function processScript(name: string, moduleUrl: string | undefined): { words: string[]; input: string } {
  const input = provided.get(name);
  if (input !== undefined) return { words: ["-"], input };
  const path = fileURLToPath(urlOf(name, moduleUrl));
  return { words: path.endsWith(".ts") ? ["--conditions=@aspenjs/source", path] : [path], input: "" };
}

function urlOf(name: string, moduleUrl: string | undefined): URL {
  assert(moduleUrl !== undefined, "a CommonJS bundle provides its scripts");
  return new URL(`./${name}.${moduleUrl.endsWith(".ts") ? "ts" : "js"}`, moduleUrl);
}
