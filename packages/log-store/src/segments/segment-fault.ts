import type { StorageFault } from "@aspenjs/ports";
import { isError } from "@aspenjs/runtime/internal";
import { isShortage, systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { corruptFault, interruptedFault } from "../store/storage-faults.ts";

const DISK_FULL_CODES = ["ENOSPC", "EDQUOT"];

/** Thrown when a segment file is shorter than the log says that it is. */
export class SegmentCutError extends Error {
  override readonly name = "SegmentCutError";
}

/** Converts an error of the system to a `StorageFault`. */
export function segmentFault(action: string, error: unknown): StorageFault {
  const code = systemErrorCode(error);
  const message = `${action}: ${isError(error) ? error.message : String(error)}`;
  if (DISK_FULL_CODES.includes(code)) return { code: "disk_full", message, cause: error };
  if (isShortage(error)) return interruptedFault(message, error);
  if (error instanceof SegmentCutError) return corruptFault(message, error);
  return { code: "io_failed", message, cause: error };
}
