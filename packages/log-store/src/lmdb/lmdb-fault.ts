import type { StorageFault } from "@aspenjs/ports";
import { isError } from "@aspenjs/runtime/internal";
import { availableBytes } from "@aspenjs/runtime/internal/fs";
import { corruptFault } from "../store/storage-faults.ts";

const LMDB_MAP_FULL = -30_792;
const DISK_FULL_CODES: readonly unknown[] = ["ENOSPC", "EDQUOT", 28, 122, LMDB_MAP_FULL];
/**
 * LMDB's error codes for damage: page not found, corrupted, invalid file, version mismatch, incompatible, bad checksum.
 */
const LMDB_CORRUPT_CODES: readonly unknown[] = [-30_797, -30_796, -30_793, -30_794, -30_784, -30_778];

/** Converts an error of LMDB or of the system to a `StorageFault`. */
export function lmdbFault(action: string, error: unknown): StorageFault {
  const code = errorCode(error);
  const reason = isError(error) ? error.message : String(error);
  const message = `${action}: ${reason}`;
  if (DISK_FULL_CODES.includes(code)) return { code: "disk_full", message, cause: error };
  if (LMDB_CORRUPT_CODES.includes(code)) return corruptFault(message, error);
  return { code: "io_failed", message, cause: error };
}

/**
 * An estimate of what one transaction writes besides its rows: branch pages, the header, and the list of free pages.
 */
const COMMIT_OVERHEAD_BYTES = 65_536;

/**
 * Changes an `io_failed` fault to `disk_full` if the disk has no room for the write. A disk that fills up during a
 * write cuts that write short, which LMDB reports only as an I/O error.
 */
export async function namedDiskFull(fault: StorageFault, file: string, rowBytes: number): Promise<StorageFault> {
  if (fault.code !== "io_failed") return fault;
  try {
    const leftBytes = await availableBytes(file);
    if (leftBytes >= rowBytes + COMMIT_OVERHEAD_BYTES) return fault;
    const message = `the disk is full, ${leftBytes} bytes are available: ${fault.message}`;
    return { ...fault, code: "disk_full", message };
  } catch {
    // The free space cannot be read either, so the original fault is reported.
    return fault;
  }
}

function errorCode(error: unknown): unknown {
  return isError(error) && "code" in error ? error.code : undefined;
}

/**
 * Returns the real reason of a failed commit. The `lmdb` package hides it in the error's `commitError`, a rejected
 * promise.
 */
export async function commitError(error: unknown): Promise<unknown> {
  if (!(isError(error) && "commitError" in error)) return error;
  try {
    await error.commitError;
    return error;
  } catch (reason) {
    return reason;
  }
}
