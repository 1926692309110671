/**
 * Becomes `process.cjs` of the bundled command line, and runs the program with the compiled code that an earlier command
 * has kept.
 *
 * The compile cache of Node.js has only the functions that run while a file is loaded, so each command would compile
 * hundreds of others again, and `kv get` would take half as long again. This one is made after a command has ended, and
 * has all that it has used. It is next to the other, with the same rights. V8 refuses code of another version, or made
 * with other flags.
 */
import { readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { getCompileCacheDir } from "node:module";
import { join } from "node:path";
import { Script } from "node:vm";

interface Program {
  /** Runs one of the joined modules when it is first asked for. */
  readonly part: (name: string) => unknown;
  readonly runProcess: (keepCompiledCode: () => void) => Promise<void>;
}

/** Its name changes with its content, and so does the name of its compiled code. */
declare const PROGRAM_FILE: string;

const OWNER_ONLY = 0o600;
const EXTENSION = ".code";
/** After this time, a release keeps its code again if it is still used. */
const KEPT_MS = 30 * 24 * 3_600_000;

const directory = getCompileCacheDir();
const codeFile = directory === undefined ? undefined : join(directory, `${PROGRAM_FILE}${EXTENSION}`);
const path = join(__dirname, PROGRAM_FILE);
const cachedData = codeFile === undefined ? undefined : readIfPresent(codeFile);
const script = new Script(readFileSync(path, "utf8"), {
  filename: path,
  ...(cachedData === undefined ? {} : { cachedData }),
});
const program = (script.runInThisContext() as (load: NodeJS.Require, filename: string) => Program)(require, path);

export const { part } = program;

export function runProcess(): Promise<void> {
  return program.runProcess(keepCompiledCode);
}

/** The program works without it, so a full disk or a directory without write access is not an error. */
function keepCompiledCode(): void {
  if (directory === undefined || codeFile === undefined || script.cachedDataRejected === false) return;
  try {
    const temporary = `${codeFile}.${process.pid}`;
    writeFileSync(temporary, script.createCachedData(), { mode: OWNER_ONLY, flush: true });
    renameSync(temporary, codeFile);
    removeOldCode(directory);
  } catch {
    // The next command tries again.
  }
}

/** Each release has a file of its own. */
function removeOldCode(folder: string): void {
  for (const name of readdirSync(folder).filter((each) => each.includes(EXTENSION))) {
    const path = join(folder, name);
    if (statSync(path).mtimeMs < Date.now() - KEPT_MS) rmSync(path);
  }
}

function readIfPresent(file: string): Buffer | undefined {
  try {
    return readFileSync(file);
  } catch {
    return undefined;
  }
}
