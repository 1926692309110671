import { AspenError } from "@aspenjs/runtime";
import { isError } from "@aspenjs/runtime/internal";
import { heldFileError, isHeldFile, isShortage, shortageError, systemErrorCode } from "@aspenjs/runtime/internal/fs";

const FULL_CODES: ReadonlySet<string> = new Set(["ENOSPC", "EDQUOT", "EFBIG", "SQLITE_FULL"]);

/** Runs work on the disk. Its failures reach the caller as `AspenError`. */
export async function onDisk<Result>(work: () => Promise<Result>): Promise<Result> {
  try {
    return await work();
  } catch (error) {
    throw storageError(error);
  }
}

/** Converts a failed disk operation into an `AspenError`. An error that is one already is returned unchanged. */
export function storageError(error: unknown): AspenError {
  if (error instanceof AspenError) return error;
  if (isShortage(error)) return shortageError(error);
  if (isHeldFile(error)) return heldFileError(error);
  const code = systemErrorCode(error);
  const message = isError(error) ? error.message : String(error);
  if (FULL_CODES.has(code)) {
    return new AspenError("disk_full", `the disk of the blob store is full: ${message}`, { cause: error });
  }
  if (code.startsWith("SQLITE_CORRUPT") || code === "SQLITE_NOTADB") {
    return new AspenError("corrupt", `the catalog of the blob store is damaged: ${message}`, { cause: error });
  }
  return new AspenError("internal", `the blob store cannot use its disk: ${message}`, { cause: error });
}
