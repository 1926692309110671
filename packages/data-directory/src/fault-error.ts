import type { StorageFault, StorageOutcome } from "@aspenjs/ports";
import { AspenError, type ErrorCode } from "@aspenjs/runtime";

const FAULT_CODES: Readonly<Record<StorageFault["code"], ErrorCode>> = {
  disk_full: "disk_full",
  corrupt: "corrupt",
  in_use: "conflict",
  io_failed: "internal",
  closed: "internal",
};

/** Converts the fault of a failed disk operation into an `AspenError`. */
export function faultError(fault: StorageFault): AspenError {
  // The fault for a directory that is gone brings its own error.
  if (AspenError.isCode(fault.cause, "conflict")) return fault.cause;
  const details = fault.code === "in_use" ? { reason: "alreadyOpen" } : {};
  return new AspenError(FAULT_CODES[fault.code], fault.message, { cause: fault.cause, details });
}

/** Throws if a write to the log has failed. @throws AspenError */
export function assertDone(outcome: StorageOutcome): void {
  if (outcome.kind === "fault") throw faultError(outcome.fault);
}
