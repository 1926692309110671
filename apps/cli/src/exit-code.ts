import { AspenError, type ErrorCode } from "@aspenjs/runtime";
import { systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { UsageError } from "@aspenjs/operator/internal";
import { CommanderError } from "commander";

/** The exit codes of `aspen`, on which scripts rely. docs/reference/command-line.md has the same table. */
export const EXIT_CODES = {
  ok: 0,
  failed: 1,
  /** The command line is invalid. */
  usage: 2,
  /** Something was not found, or a condition did not hold. */
  negative: 3,
  /** No quorum, no answer, or a deadline exceeded: the same command may succeed later. */
  unavailable: 4,
  /**
   * The next four codes are for commands such as `aspen lock`, which run another program and pass its exit code on.
   * They are far from the codes that programs usually return.
   */
  busy: 75,
  lost: 76,
  commandNotStarted: 126,
  commandNotFound: 127,
} as const;

/** One of `EXIT_CODES`, or the exit code of a command that `aspen` has run. */
export type ExitCode = number;

const NEGATIVE: ReadonlySet<ErrorCode> = new Set(["not_found", "conflict"]);
const UNAVAILABLE: ReadonlySet<ErrorCode> = new Set([
  "not_leader",
  "resource_exhausted",
  "shutting_down",
  "timeout",
  "unavailable",
]);

/**
 * Maps errors of the operating system to Aspen's codes. Paths and ports come from the command line, so most of them are
 * usage errors.
 */
const SYSTEM_CODES: Readonly<Record<string, ErrorCode>> = {
  EACCES: "invalid_request",
  EADDRINUSE: "unavailable",
  EADDRNOTAVAIL: "invalid_request",
  EBUSY: "resource_exhausted",
  EDQUOT: "disk_full",
  EEXIST: "invalid_request",
  EISDIR: "invalid_request",
  ELOOP: "invalid_request",
  EMFILE: "resource_exhausted",
  ENAMETOOLONG: "invalid_request",
  ENFILE: "resource_exhausted",
  ENOENT: "invalid_request",
  ENOMEM: "resource_exhausted",
  ENOSPC: "disk_full",
  ENOTDIR: "invalid_request",
  EPERM: "invalid_request",
  EROFS: "invalid_request",
};

export function errorCodeOf(error: unknown): ErrorCode {
  if (error instanceof UsageError) return "invalid_request";
  if (error instanceof AspenError) return error.code;
  const isSystemError = error instanceof Error && "syscall" in error;
  return (isSystemError ? SYSTEM_CODES[systemErrorCode(error)] : undefined) ?? "internal";
}

export function exitCodeOf(error: unknown): ExitCode {
  if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT_CODES.ok : EXIT_CODES.usage;
  const code = errorCodeOf(error);
  if (NEGATIVE.has(code)) return EXIT_CODES.negative;
  // A cluster that has reached its size limit needs an operator, like a full disk, so the exit code must not suggest a
  // retry.
  const isFull = AspenError.isCode(error, "resource_exhausted") && !error.retryable && "limit" in error.details;
  if (isFull) return EXIT_CODES.failed;
  if (UNAVAILABLE.has(code)) return EXIT_CODES.unavailable;
  return code === "invalid_request" ? EXIT_CODES.usage : EXIT_CODES.failed;
}
