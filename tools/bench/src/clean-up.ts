import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Servers are stopped, and their files removed, by listeners of the exit. Further signals must not cut that short. */
export function exitOnSignals(): void {
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => process.exit(1));
}

/** The latest runs first, so that a process ends before its files go. @returns a function that cleans up at once */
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

/** It is removed on exit at the latest. */
export class TemporaryDirectory {
  readonly path = mkdtempSync(join(tmpdir(), "aspen-bench-"));
  readonly remove = cleanUpOnExit(() => removeDirectory(this.path));
}
