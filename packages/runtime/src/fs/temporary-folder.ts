import { accessSync, constants } from "node:fs";
import { tmpdir } from "node:os";
import { resolve, sep } from "node:path";
import { systemErrorCode } from "./system-error.ts";

/**
 * Returns the first folder for temporary files that this user can write, because a container may have no `/tmp`. If
 * there is none, it returns the usual one, so that the caller's error names that.
 */
export function temporaryFolder(lastResort = "."): string {
  const others = process.platform === "win32" ? [] : ["/tmp", "/var/tmp", "/dev/shm"];
  return resolve([tmpdir(), ...others, lastResort].find(isWritableFolder) ?? tmpdir());
}

function isWritableFolder(path: string): boolean {
  try {
    accessSync(path + sep, constants.W_OK | constants.X_OK);
    return true;
  } catch (error) {
    if (systemErrorCode(error) === "") throw error;
    return false;
  }
}
