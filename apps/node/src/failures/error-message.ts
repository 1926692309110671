import { AspenError } from "@aspenjs/runtime";
import { systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { knownFailureOf } from "./known-failures.ts";

const CAUSES_SHOWN_MAX = 5;

/** Describes why the node did not start or has stopped: the error, its causes and what to do, or the stack for a bug. */
export function errorMessage(error: unknown): string {
  if (!(error instanceof AspenError) && !isSystemError(error)) {
    return `aspen-node: internal: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}\n`;
  }
  const lines = [textOf(error)];
  let { cause } = error;
  while (cause !== undefined && lines.length <= CAUSES_SHOWN_MAX) {
    lines.push(`  caused by: ${textOf(cause)}`);
    cause = cause instanceof Error ? cause.cause : undefined;
  }
  const known = knownFailureOf(lines.join("\n"));
  if (known !== undefined && known.isSaid !== true) lines.push(`  what to do: ${known.remedy}`);
  return lines.map((line, position) => `${position === 0 ? "aspen-node: " : ""}${line}\n`).join("");
}

/** Whether the error comes from the operating system. The message of such an error names the call and the path. */
function isSystemError(error: unknown): error is Error {
  return error instanceof Error && "syscall" in error && systemErrorCode(error) !== "";
}

function textOf(error: unknown): string {
  if (error instanceof AspenError) return `${error.code}: ${error.message}`;
  if (error instanceof Error) return error.message;
  const hasMessage = typeof error === "object" && error !== null && "message" in error;
  return hasMessage ? String(error.message) : String(error);
}
