/**
 * Starts the scripts of threads and processes.
 *
 * A bundler does not see a script that is started by its path, and the program may be moved after it was built. So no built package
 * starts a file. Each script `NAME.ts` has a module `NAME.script.ts` that its starter imports, and the build replaces that module with
 * one that holds the whole script as text (`tools/bundling/script-text.ts`). Any bundler takes it in like other code. Only a checkout,
 * which runs from its sources, starts files.
 */
import { existsSync } from "node:fs";
import { dirname, isAbsolute } from "node:path";
import { fileURLToPath } from "node:url";
import type { Worker, WorkerOptions } from "node:worker_threads";
import { isSingleExecutable, nodeExecutable, type NodeExecutable } from "./node-executable.ts";

export type Script =
  | { readonly kind: "source"; readonly url: URL }
  | {
      readonly kind: "text";
      /** A function that runs the script. Its argument is the file from which the script looks for native modules. */
      readonly code: string;
      /** Makes an error, whose first frame is in the file that holds the text. */
      readonly trace: () => Error;
    };

const SOURCE_FLAG = "--conditions=@aspenjs/source";

/**
 * Starts a script as a thread, without the flags of the program. With them it would run the program's preloaded modules, and
 * under `--watch` post messages that are no answers. The thread is also outside `--permission`, which forbids `fsync`, so the
 * caller must check that the program may use the paths that it gives to the thread.
 */
export function startThread(script: Script, options: WorkerOptions): Worker {
  const { NODE_OPTIONS: _flags, WATCH_REPORT_DEPENDENCIES: _watch, ...env } = process.env;
  // The cache of compiled code is in the user's home, which the permissions of the program need not cover.
  if ("permission" in process) env["NODE_DISABLE_COMPILE_CACHE"] = "1";
  // Every command loads this module, and few start a thread.
  const threads = process.getBuiltinModule("node:worker_threads");
  return script.kind === "source"
    ? new threads.Worker(script.url, { ...options, env, execArgv: [SOURCE_FLAG] })
    : new threads.Worker(programOf(script), { ...options, env, execArgv: [], eval: true });
}

export interface ScriptProcess extends NodeExecutable {
  /** The last arguments of Node.js, before those of the script. */
  readonly words: readonly string[];
  /** What the process must get on its standard input, which must then end. */
  readonly input: string;
}

/** Says how to run a script as a process. @throws AspenError as `nodeExecutable` */
export function processScript(script: Script): ScriptProcess {
  const executable = nodeExecutable();
  return script.kind === "source"
    ? { ...executable, words: [SOURCE_FLAG, fileURLToPath(script.url)], input: "" }
    : { ...executable, words: ["-"], input: programOf(script) };
}

function programOf({ code, trace }: Extract<Script, { kind: "text" }>): string {
  return `(${code})(${JSON.stringify(hostFile(trace))});`;
}

/**
 * The file that holds the text of a script: a file of Aspen, or the user's bundle. Native modules are installed where that file
 * finds them. The engine knows the file, whereas `import.meta.url` is missing in a CommonJS bundle, and webpack replaces it with
 * the path at the time of the build.
 */
function hostFile(trace: () => Error): string {
  if (isSingleExecutable()) return process.execPath;
  const name = firstFrameOf(trace) ?? "";
  const file = name.startsWith("file:") ? fileURLToPath(name) : name;
  // Code that a development server has evaluated has no file. Its modules are then those of the main script.
  return isAbsolute(file) && mayExist(dirname(file)) ? file : (process.argv[1] ?? process.execPath);
}

function mayExist(path: string): boolean {
  try {
    return existsSync(path);
  } catch {
    // The permissions of the program may not cover the folder, although they cover the file in it.
    return true;
  }
}

/** The program may have its own format of stacks, such as one with source maps, or may have switched them off. */
function firstFrameOf(trace: () => Error): string | undefined {
  const prepare: unknown = Reflect.get(Error, "prepareStackTrace");
  const limit = Error.stackTraceLimit;
  let file: string | undefined;
  // Unlike an assignment, `Reflect.set` does not throw under `--frozen-intrinsics`.
  Reflect.set(Error, "stackTraceLimit", 1);
  Reflect.set(Error, "prepareStackTrace", (_: Error, [frame]: NodeJS.CallSite[]) => {
    file = frame?.getFileName() ?? undefined;
    return "";
  });
  try {
    // The engine formats a stack when it is first read.
    return trace().stack === "" ? file : undefined;
  } finally {
    Reflect.set(Error, "prepareStackTrace", prepare);
    Reflect.set(Error, "stackTraceLimit", limit);
  }
}
