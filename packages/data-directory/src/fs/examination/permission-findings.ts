import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { lacksFileModes } from "@aspenjs/runtime/internal/fs";
import type { DataPaths } from "../../data-paths.ts";
import type { Finding } from "./finding.ts";
import { isOpenToOthers } from "../directory/private-file.ts";

type OpenFile = Extract<Finding, { readonly mode: number }>;

/** A file system without modes gives no findings, because `chmod` cannot help there. */
export async function permissionFindings(directory: string, paths: DataPaths): Promise<readonly Finding[]> {
  const findings = await findOpenFiles(directory, paths);
  const [first] = findings;
  // A private file proves that modes work. That spares the probe, which changes the time stamp of its folder (KE1).
  if (first === undefined || (await hasPrivateFile([directory, paths.log, paths.state]))) return findings;
  return (await lacksFileModes(first.path)) ? [] : findings;
}

async function hasPrivateFile(folders: readonly string[]): Promise<boolean> {
  for (const folder of folders) {
    for (const entry of await readdir(folder, { withFileTypes: true }).catch(() => [])) {
      if (entry.isFile() && (await openMode(join(folder, entry.name))) === undefined) return true;
    }
  }
  return false;
}

/**
 * Finds files that users other than the owner can read. Files with secrets are damage, since a node refuses them. Other
 * files are reported only if the directory itself is open, because others cannot reach them otherwise.
 */
async function findOpenFiles(directory: string, paths: DataPaths): Promise<readonly OpenFile[]> {
  const findings: OpenFile[] = [];
  for (const path of [paths.identity, paths.secrets, paths.ownSecret]) {
    const mode = await openMode(path);
    if (mode !== undefined) findings.push({ severity: "damage", kind: "secretOpenToOthers", path, mode });
  }
  const directoryMode = await openMode(directory);
  if (directoryMode === undefined) return findings;
  for (const folder of [paths.log, paths.state]) {
    if ((await openMode(folder)) === undefined) continue;
    for (const name of await readdir(folder).catch(() => [])) {
      const path = join(folder, name);
      const mode = await openMode(path);
      if (mode !== undefined) findings.push({ severity: "notice", kind: "dataOpenToOthers", path, mode });
    }
  }
  return findings;
}

/** Returns a file's mode if it lets other users in. An error of `stat` is ignored, because another check reports it. */
async function openMode(path: string): Promise<number | undefined> {
  const mode = await stat(path).then(
    (stats) => stats.mode & 0o777,
    () => 0,
  );
  return isOpenToOthers(mode) ? mode : undefined;
}
