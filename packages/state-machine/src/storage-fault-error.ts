import type { StorageFault } from "@aspenjs/ports";
import { AspenError, type ErrorCode } from "@aspenjs/runtime";

const CODES: Readonly<Record<StorageFault["code"], ErrorCode>> = {
  disk_full: "disk_full",
  io_failed: "internal",
  corrupt: "corrupt",
  in_use: "conflict",
  closed: "shutting_down",
};

/** Converts a storage fault to an `AspenError`, for reads, whose return types have no place for a fault. */
export function storageFaultError(fault: StorageFault): AspenError {
  return new AspenError(CODES[fault.code], fault.message, { cause: fault.cause });
}
