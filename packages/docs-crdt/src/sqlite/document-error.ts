import { AspenError } from "@aspenjs/runtime";
import { isError } from "@aspenjs/runtime/internal";
import { heldFileError, isHeldFile, isShortage, shortageError, systemErrorCode } from "@aspenjs/runtime/internal/fs";

const FULL_CODES: ReadonlySet<string> = new Set(["ENOSPC", "EDQUOT", "EFBIG", "SQLITE_FULL"]);
/** The SQLite codes that mean damage. The statements are fixed and valid, so only a damaged file makes them fail. */
const DAMAGE_CODES = /^SQLITE_(CORRUPT|NOTADB|CONSTRAINT|TOOBIG|ERROR$)/;

export function damagedError(problem: string, cause?: unknown): AspenError {
  return new AspenError("corrupt", `the document is damaged: ${problem}`, { cause });
}

/**
 * Converts a failed disk operation into an `AspenError`. Errors without a system code, such as bugs, and those that are
 * an `AspenError` already, are returned unchanged.
 */
export function storageError(error: unknown): Error {
  if (!isError(error)) return new Error("the disk of the document failed", { cause: error });
  const code = systemErrorCode(error);
  if (error instanceof AspenError || code === "") return error;
  const { message } = error;
  if (FULL_CODES.has(code)) {
    return new AspenError("disk_full", `the disk of the document is full: ${message}`, { cause: error });
  }
  if (DAMAGE_CODES.test(code)) return damagedError(message, error);
  if (code.startsWith("SQLITE_BUSY")) return openAlreadyError(error);
  if (isShortage(error)) return shortageError(error);
  if (isHeldFile(error)) return heldFileError(error);
  if (code === "EEXIST") return new AspenError("conflict", `the file exists already: ${message}`, { cause: error });
  return new AspenError("internal", `the document cannot use its disk: ${message}`, { cause: error });
}

export function openAlreadyError(cause?: unknown): AspenError {
  return new AspenError("conflict", "the document is open already, in this process or another", {
    cause,
    details: { reason: "alreadyOpen" },
  });
}
