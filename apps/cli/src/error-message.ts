import { printable, UsageError } from "@aspenjs/operator/internal";
import { deniesMembership, leaderHintOf } from "@aspenjs/protocol/internal";
import { AspenError, type ErrorCode } from "@aspenjs/runtime";
import { CommanderError } from "commander";
import { errorCodeOf } from "./exit-code.ts";

/** Errors that a wrong ticket can cause: for these the message names the source of the ticket. */
const TICKET_RELATED: ReadonlySet<ErrorCode> = new Set([
  "forbidden",
  "invalid_request",
  "not_initialized",
  "not_leader",
  "timeout",
  "unauthorized",
  "unavailable",
  "unsupported",
]);

const CAUSES_SHOWN_MAX = 5;

/**
 * Formats an error as `aspen: <code>: <message>`, followed by its causes and by hints. Returns an empty string for an
 * error that commander has already printed.
 */
export function errorMessage(error: unknown, ticketSource: string | undefined): string {
  if (error instanceof CommanderError) return "";
  if (error instanceof UsageError) return `aspen: invalid_request: ${printable(error.message)}\n`;
  const code = errorCodeOf(error);
  const lines = [`aspen: ${code}: ${printable(textOf(error))}`, ...causeLines(error)];
  const leader = error instanceof AspenError ? leaderHintOf(error) : undefined;
  if (leader !== undefined) lines.push(`  node ${leader} is the leader; omit --endpoint to reach it`);
  if (error instanceof AspenError && deniesMembership(error)) {
    lines.push(
      '  connect to a member instead: use its --endpoint, or a ticket that "aspen cluster ticket" makes there',
    );
  }
  if (code === "not_initialized") lines.push('  "aspen health" says what the node waits for');
  if (ticketSource !== undefined && error instanceof AspenError && TICKET_RELATED.has(code)) {
    lines.push(`  the ticket is from ${printable(ticketSource)}`);
  }
  return lines.map((line) => `${line}\n`).join("");
}

function causeLines(error: unknown): string[] {
  const lines: string[] = [];
  let cause = error instanceof Error ? error.cause : undefined;
  while (cause !== undefined && lines.length < CAUSES_SHOWN_MAX) {
    const code = cause instanceof AspenError ? `${cause.code}: ` : "";
    lines.push(`  caused by: ${printable(`${code}${textOf(cause)}`)}`);
    cause = cause instanceof Error ? cause.cause : undefined;
  }
  return lines;
}

function textOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
