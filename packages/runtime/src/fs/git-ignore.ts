import { chmod } from "node:fs/promises";
import { join } from "node:path";
import { replaceFile } from "./durable-file.ts";
import { isPresent } from "./file-access.ts";
import { ifChangeable } from "./file-modes.ts";

/**
 * Writes a `.gitignore` for these names in the directory, and for itself. An existing file belongs to the user and is
 * left alone.
 */
export async function ignoreInGit(directory: string, names: readonly string[]): Promise<void> {
  const path = join(directory, ".gitignore");
  if (await isPresent(path)) return;
  await replaceFile(path, [...names, ".gitignore"].map((name) => `/${name}\n`).join(""));
  await ifChangeable(chmod(path, 0o644));
}
