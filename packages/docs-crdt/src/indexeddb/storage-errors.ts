import { AspenError } from "@aspenjs/runtime";
import { isError } from "@aspenjs/runtime/internal";

/** Converts a failure of the browser's storage into the `AspenError` that callers see. */
export function storageError(error: unknown): AspenError {
  if (error instanceof AspenError) return error;
  const { name, message } = isError(error) ? error : { name: "Error", message: String(error) };
  const options = { cause: error };
  if (name === "QuotaExceededError") {
    const text =
      "the browser's storage for this site is full, so the change was not stored. Free some space and repeat it";
    return new AspenError("disk_full", text, options);
  }
  if (name === "VersionError") return newerFormatError();
  if (name === "SecurityError") {
    const text = "the browser does not let this page store data. Allow site data, or use createMemoryDocument";
    return new AspenError("unsupported", text, options);
  }
  return new AspenError("unavailable", `the browser's storage has failed: ${name}: ${message}`, options);
}

export function newerFormatError(): AspenError {
  return new AspenError(
    "unsupported",
    "a newer release of Aspen uses this document. Reload the page to get that release",
  );
}

export function removedError(): AspenError {
  return new AspenError(
    "not_found",
    "the stored copy of the document was deleted, or the browser has cleared the storage of this site. " +
      "Changes that were not synchronized are lost. Open the document again to start a new copy",
  );
}

export function damagedError(problem: string): AspenError {
  const advice =
    "Remove the copy with deleteDocument, and open it again with a ticket. " +
    "Changes that were not synchronized are lost, and without another copy the whole document is";
  return new AspenError("corrupt", `the document is damaged: ${problem}. ${advice}`);
}
