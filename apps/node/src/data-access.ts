import { access, constants, readdir } from "node:fs/promises";
import { join, resolve } from "node:path";
import { AspenError } from "@aspenjs/runtime";
import { isMissingFile, systemErrorCode } from "@aspenjs/runtime/internal/fs";

/**
 * The paths that a node writes, besides its log files. Some may belong to another user, if the node once ran as that
 * user.
 */
const WRITTEN_PATHS = ["", "log", "state", "state/state.sqlite"];

/**
 * Checks the permissions of the data directory first, because the databases' own errors would be hard to understand.
 * @throws AspenError `forbidden` if this process cannot write the data
 */
export async function assertWritable(dataDirectory: string, checkAccess = access): Promise<void> {
  const root = resolve(dataDirectory);
  const logFiles = await readdir(join(root, "log")).catch(() => []);
  for (const path of [...WRITTEN_PATHS, ...logFiles.map((name) => `log/${name}`)].map((name) => join(root, name))) {
    try {
      await checkAccess(path, constants.R_OK | constants.W_OK);
    } catch (error) {
      if (!isMissingFile(error)) throw accessError(path, error);
    }
  }
}

function accessError(path: string, error: unknown): unknown {
  switch (systemErrorCode(error)) {
    case "EACCES":
      return new AspenError("forbidden", `this user may not write to ${path}; run the node as the user that owns it`);
    case "EROFS":
      return new AspenError("forbidden", `${path} is on a read-only file system; the node must write to it`);
    default:
      return error;
  }
}
