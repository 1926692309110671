import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { onTestFinished } from "vitest";
import { TAR } from "../../../support/helpers/windows.ts";

export function releasedFile(release: string, name: string): string {
  return fileURLToPath(new URL(`../releases/${release}/${name}`, import.meta.url));
}

/** An empty directory that is removed after the test. */
export function scratchDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "aspen-release-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

export function unpack(release: string, archive: string): string {
  const directory = scratchDirectory();
  execFileSync(TAR, ["-xzf", releasedFile(release, archive), "-C", directory]);
  return directory;
}
