import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import type { TargetPlace } from "./discovery.ts";

const PROGRAM = fileURLToPath(new URL("uncounted-look.ts", import.meta.url));
/** The flags that the child process always needs. This process may lack them if a test runner has started it. */
const FLAGS = ["--conditions=@aspenjs/source"];
/** The time limit of the child process, far more than it needs to examine an input that hangs. */
const LOOK_MS_MAX = 60_000;

/**
 * Whether an input hangs in a process without coverage, with the same flags and so with the same planted bug, if any.
 * Under coverage or a test runner's module loader a decoder is many times slower, and V8 cannot switch coverage off for
 * code that it has compiled.
 */
export function hangsUncounted({ name }: TargetPlace, input: Uint8Array): boolean {
  const options = { input, encoding: "utf8", timeout: LOOK_MS_MAX } as const;
  const { status, stdout } = spawnSync(process.execPath, [...FLAGS, ...process.execArgv, PROGRAM, name], options);
  // A process that dies without a result counts as a hang.
  return status !== 0 || (JSON.parse(stdout) as readonly string[]).includes("hang");
}
