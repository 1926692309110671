/**
 * Starts the scripts of threads and processes.
 *
 * A bundler does not see a script that is started by its path, and the program may be moved after it was built. So no
 * built package starts a file. Each script `NAME.ts` has a module `NAME.script.ts` that its starter imports, and the
 * build replaces that module with one that holds the whole script as text (`tools/packaging/bundling/script-text.ts`). Any
 * bundler takes it in like other code. Only a checkout, which runs from its sources, starts files.
 */
import { existsSync, realpathSync } from "node:fs";
import { dirname, isAbsolute } from "node:path";
import { fileURLToPath } from "node:url";
import type { Worker, WorkerOptions } from "node:worker_threads";
import { isSingleExecutable, nodeExecutable, type NodeExecutable } from "./node-executable.ts";
import { systemErrorCode } from "./system-error.ts";

export type Script =
  | { readonly kind: "source"; readonly url: URL }
  | {
      readonly kind: "text";
      /**
       * The source text of a function that runs the script. Its argument is the file from which to resolve native
       * modules.
       */
      readonly code: string;
      /** Creates an error whose top stack frame reveals the file that contains this script's text. */
      readonly trace: () => Error;
    };

const SOURCE_FLAG = "--conditions=@aspenjs/source";

/**
 * Starts a script as a thread, without the flags of the program. With them it would run the program's preloaded
 * modules, and under `--watch` it would post unexpected messages. The thread is also outside `--permission`, which
 * forbids `fsync`, so the caller must check that the program may use the paths that it gives to the thread.
 */
export function startThread(script: Script, options: WorkerOptions): Worker {
  const { NODE_OPTIONS: _flags, WATCH_REPORT_DEPENDENCIES: _watch, ...env } = process.env;
  // The compile cache is turned off, because it is in the user's home directory, which the program's permissions may
  // not cover.
  if ("permission" in process) env["NODE_DISABLE_COMPILE_CACHE"] = "1";
  // The module is loaded only here, because every command imports this file and few of them start a thread.
  const threads = process.getBuiltinModule("node:worker_threads");
  // A thread fails at its start if a deploy has removed the working directory. Preloading any module avoids that:
  // Node.js looks the directory up only once for each thread, and its preloader accepts a missing one.
  const isGone = isWorkingDirectoryGone();
  const execArgv = isGone ? ["--require", "node:path"] : [];
  if (script.kind === "source") {
    return new threads.Worker(script.url, { ...options, env, execArgv: [...execArgv, SOURCE_FLAG] });
  }
  if (!isGone) return new threads.Worker(programOf(script), { ...options, env, execArgv, eval: true });
  // `eval` needs the working directory too. The name keeps the long URL out of stack traces.
  const text = encodeURIComponent(`${programOf(script)}\n//# sourceURL=aspen-thread`);
  return new threads.Worker(new URL(`data:text/javascript,${text}`), { ...options, env, execArgv });
}

/** Asks the system, because `process.cwd` remembers its first answer. */
function isWorkingDirectoryGone(): boolean {
  try {
    realpathSync.native(".");
    return false;
  } catch (error) {
    return systemErrorCode(error) === "ENOENT";
  }
}

export interface ScriptProcess extends NodeExecutable {
  /**
   * The arguments for Node.js that select the script. They go after other flags, and before the script's own arguments.
   */
  readonly words: readonly string[];
  /** The text to write to the standard input of the process, which must be closed afterwards. */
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
 * Returns the file that contains the text of a script: a file of Aspen, or the user's bundle. Native modules are
 * resolved from that file. It is taken from a stack trace, because `import.meta.url` is missing in a CommonJS bundle,
 * and webpack replaces it with the path at build time.
 */
function hostFile(trace: () => Error): string {
  if (isSingleExecutable()) return process.execPath;
  // The stacks of a script name no file, so a script that starts another passes on the file that it was given.
  const { aspenHostFile } = globalThis as { readonly aspenHostFile?: string };
  if (aspenHostFile !== undefined) return aspenHostFile;
  const name = firstFrameOf(trace) ?? "";
  const file = name.startsWith("file:") ? fileURLToPath(name) : name;
  // Code that a development server has evaluated has no file, so modules are then resolved from the main script.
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

/**
 * Returns the file of the top frame of `trace()`. It overrides the stack settings meanwhile, because the program may
 * have changed the format of stacks or turned them off.
 */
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
    // Reading `stack` makes the engine call `prepareStackTrace`, which sets `file`.
    return trace().stack === "" ? file : undefined;
  } finally {
    Reflect.set(Error, "prepareStackTrace", prepare);
    Reflect.set(Error, "stackTraceLimit", limit);
  }
}
