import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { onTestFinished } from "vitest";
import { TAR } from "../../../support/helpers/windows.ts";

export const RELEASES = ["0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"];

export interface ReleasedEntry {
  readonly values: readonly string[];
  readonly types: readonly string[];
}

export function releasedFile(release: string, name: string): string {
  return fileURLToPath(new URL(`../releases/${release}/${name}`, import.meta.url));
}

export function releasedEntries(release: string): [string, ReleasedEntry][] {
  const text = readFileSync(releasedFile(release, "exports.json"), "utf8");
  return Object.entries(JSON.parse(text) as Record<string, ReleasedEntry>);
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
