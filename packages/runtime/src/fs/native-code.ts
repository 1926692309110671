import { AspenError } from "../errors/aspen-error.ts";
import { assertSqliteCanRun } from "./runtime-flags.ts";
import { systemErrorCode } from "./system-error.ts";

const LINUX_REMEDY =
  "It needs glibc 2.34 or later, or musl (see ldd --version): upgrade to a system or image such as Debian 12, " +
  "Ubuntu 22.04 or RHEL 9. On such a system, install the package again";

/** Explains the system's refusal to load the binary of a package. Returns other errors as they are. */
export function nativeCodeError(packageName: string, cause: unknown): unknown {
  if (systemErrorCode(cause) !== "ERR_DLOPEN_FAILED") return cause;
  const remedy = process.platform === "linux" ? LINUX_REMEDY : "Install the package again on this machine";
  const problem = `the native code of ${packageName} cannot be loaded (${(cause as Error).message})`;
  return new AspenError("unsupported", `${problem}. ${remedy}`, { cause });
}

/**
 * Opens what may be the first database of this thread, for which the driver loads its binary.
 * @throws AspenError `unsupported` if SQLite cannot run here
 */
export function startSqlite<Database>(open: () => Database): Database {
  assertSqliteCanRun();
  try {
    return open();
  } catch (error) {
    throw nativeCodeError("better-sqlite3", error);
  }
}
