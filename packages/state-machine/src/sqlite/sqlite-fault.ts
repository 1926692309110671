import type { StorageFault } from "@aspenjs/ports";
import { isError, isErrorOf } from "@aspenjs/runtime/internal";
import { SqliteError } from "better-sqlite3";

/** Thrown for a damaged row or file. The state machine reports it to its callers as the fault `corrupt`. */
export class CorruptStateError extends Error {
  override readonly name = "CorruptStateError";
}

/** Carries an existing `StorageFault`, such as one of the log store, through code that reports failures by throwing. */
export class FaultError extends Error {
  override readonly name = "FaultError";
  readonly fault: StorageFault;

  constructor(fault: StorageFault) {
    super(fault.message, { cause: fault.cause });
    this.fault = fault;
  }
}

/** An entry, or a part of the index of keys, has changed on the disk. */
export class DamagedEntryError extends CorruptStateError {}

const FULL_CODES: ReadonlySet<string> = new Set(["SQLITE_FULL", "ENOSPC", "EDQUOT", "EFBIG"]);
/**
 * The SQLite codes that mean damage. They include a violated constraint, because the state machine violates one only
 * after it has read a damaged index.
 */
const CORRUPT_CODE_START = /^SQLITE_(CORRUPT|CONSTRAINT|NOTADB|FORMAT)/;

/**
 * The fault that an error of SQLite or of the file system stands for. Any other error is a bug, and is thrown again.
 * This module loads little, because every thread that writes loads it.
 */
export function diskFaultOf(error: unknown): StorageFault {
  if (error instanceof CorruptStateError) return { code: "corrupt", message: error.message };
  if (error instanceof FaultError) return error.fault;
  const code = errorCode(error);
  if (code === undefined || !isError(error)) throw error;
  const message = `${code}: ${error.message}`;
  if (FULL_CODES.has(code)) return { code: "disk_full", message, cause: error };
  if (CORRUPT_CODE_START.test(code)) return { code: "corrupt", message, cause: error };
  return { code: "io_failed", message, cause: error };
}

/** Whether one part of the file cannot be read, while the rest can. */
export function isDamagedPart(error: unknown): boolean {
  if (error instanceof DamagedEntryError) return true;
  return (
    isErrorOf(error, SqliteError) && /^SQLITE_(CORRUPT|CONSTRAINT|IOERR_(READ|SHORT_READ|CORRUPTFS))/.test(error.code)
  );
}

/** Returns the code of an error of SQLite or the system, or `undefined` for a bug such as a wrong SQL statement. */
function errorCode(error: unknown): string | undefined {
  if (isErrorOf(error, SqliteError)) return error.code === "SQLITE_ERROR" ? undefined : error.code;
  if (!isError(error) || !("syscall" in error) || !("code" in error)) return undefined;
  return typeof error.code === "string" ? error.code : undefined;
}

/** The fields of an error of SQLite or of the system that tell a passing shortage from a failure of the disk. */
export interface ErrorOrigin {
  readonly code: string;
  readonly syscall?: string | undefined;
}

/** Extracts the code and the system call of an error as plain data, which can be sent to another thread. */
export function originOf(error: unknown): ErrorOrigin | undefined {
  const code = errorCode(error);
  return code === undefined ? undefined : { code, syscall: (error as NodeJS.ErrnoException).syscall };
}

/** Returns the fault without its `cause`, which cannot be sent to another thread. */
export function withoutCause({ code, message }: StorageFault): StorageFault {
  return { code, message };
}
