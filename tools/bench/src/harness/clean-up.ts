import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/**
 * Turns signals into a normal exit, so that the `exit` listeners stop servers and remove files. The handlers stay
 * installed, so that a second signal cannot interrupt that.
 */
export function exitOnSignals(): void {
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => process.exit(1));
}

/**
 * Registers a cleanup for the exit of this process. Cleanups run in reverse order, so that a server ends before its
 * files are removed.
 * @returns a function that cleans up at once
 */
export function cleanUpOnExit(cleanUp: () => void): () => void {
  const run = (): void => {
    process.off("exit", run);
    cleanUp();
  };
  process.setMaxListeners(0).prependListener("exit", run);
  return run;
}

export function removeDirectory(directory: string): void {
  rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
}

/** A temporary directory, which is removed by `remove` or when this process exits. */
export class TemporaryDirectory {
  readonly path = mkdtempSync(join(tmpdir(), "aspen-bench-"));
  readonly remove = cleanUpOnExit(() => removeDirectory(this.path));
}
