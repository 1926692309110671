import { realpathSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { systemErrorCode } from "./system-error.ts";

/**
 * Returns the absolute path of a directory without symbolic links, as far as it exists. A store resolves its path once,
 * because deploy tools replace and remove the links to it, and the working directory, while it is open.
 */
export function realDirectory(directory: string): string {
  const path = resolve(directory);
  try {
    // On Windows the native call fails on RAM disks. Elsewhere only the native call works under `--permission`.
    return process.platform === "win32" ? realpathSync(path) : realpathSync.native(path);
  } catch (error) {
    if (systemErrorCode(error) === "") throw error;
    // The store creates a missing directory, and reports any other problem when it uses the path.
    return path === dirname(path) ? path : join(realDirectory(dirname(path)), basename(path));
  }
}
