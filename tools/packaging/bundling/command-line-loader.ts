/**
 * This file becomes `process.cjs` of the bundled command line. It runs the program from the compiled code that an
 * earlier command saved when it ended, without which `kv get` would take 50% longer. That code is stored next to the
 * compile cache of Node.js.
 */
import { readFileSync } from "node:fs";
import { getCompileCacheDir } from "node:module";
import { join } from "node:path";
import { compileScript } from "./compiled-code.ts";

interface Program {
  /** Runs one of the joined modules when it is first asked for. */
  readonly part: (name: string) => unknown;
  readonly runProcess: (keepCompiledCode: () => void) => Promise<void>;
}

declare const PROGRAM_FILE: string;

const directory = getCompileCacheDir();
const path = join(__dirname, PROGRAM_FILE);
const script = compileScript(
  readFileSync(path),
  path,
  directory === undefined ? undefined : join(directory, "program"),
);
const program = (script.run() as (load: NodeJS.Require, filename: string) => Program)(require, path);

export const { part } = program;

export function runProcess(): Promise<void> {
  return program.runProcess(() => script.keep());
}
