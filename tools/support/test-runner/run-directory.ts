/** A temporary directory for what the test files of one run share, such as the installations of earlier releases. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

export const RUN_DIRECTORY_VARIABLE = "ASPEN_TEST_RUN_DIRECTORY";

/** Vitest's global setup. Several Vitest projects call it, and only the first call of a run makes the directory. */
export function setup(): (() => void) | undefined {
  if (process.env[RUN_DIRECTORY_VARIABLE] !== undefined) return undefined;
  const directory = mkdtempSync(join(tmpdir(), "aspen-run-"));
  process.env[RUN_DIRECTORY_VARIABLE] = directory;
  return () => rmSync(directory, { recursive: true });
}
