/** How `connect` finds its ticket on Node.js. */
import { join } from "node:path";
import { findDefaultTicket, TICKET_FILE_BYTES_MAX, type FoundTicket } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { ifPresent, readTextFile, systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { givenTicket, type OptionsWithTicket } from "./connect-arguments.ts";
import type { TicketSource } from "./renewed-ticket.ts";

const REMEDY = '"aspen cluster ticket" prints one, and connect() without it uses ASPEN_TICKET or .aspen/ticket';

/** Passes the given ticket, or else the default one, to `use`. Errors then say where the default ticket is from. */
export async function withTicket<Result>(
  options: OptionsWithTicket,
  use: (ticket: string | TicketSource) => Promise<Result>,
): Promise<Result> {
  if ("ticket" in options) return use(givenTicket(options.ticket, REMEDY));
  const { text, source } = await defaultTicket();
  try {
    return await use(text);
  } catch (error) {
    if (!(error instanceof AspenError) || error === options.signal?.reason) throw error;
    const { code, message, retryable, details, cause } = error;
    throw new AspenError(code, `${message} (the ticket is from ${source})`, { retryable, details, cause });
  }
}

async function defaultTicket(): Promise<FoundTicket> {
  const found = await findDefaultTicket(process.env, readTicketFile);
  if (found !== undefined) return found;
  const remedy = `call connect(ticket), set ASPEN_TICKET, or run "aspen up" in ${process.cwd()} to create .aspen/ticket`;
  throw new AspenError("invalid_request", `no ticket found: ${remedy}`);
}

async function readTicketFile(relativePath: string): Promise<string | undefined> {
  const path = join(process.cwd(), relativePath);
  try {
    return await ifPresent(
      readTextFile(path, TICKET_FILE_BYTES_MAX, (text) => new AspenError("invalid_request", text)),
    );
  } catch (cause) {
    if (cause instanceof AspenError) throw cause;
    throw new AspenError("invalid_request", `${path} cannot be read (${systemErrorCode(cause)})`, { cause });
  }
}
