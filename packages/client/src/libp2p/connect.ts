import { join } from "node:path";
import { AspenError } from "@aspenjs/api";
import { findDefaultTicket, TICKET_FILE_BYTES_MAX, type FoundTicket } from "@aspenjs/protocol/internal";
import { ifPresent, readTextFile, systemErrorCode } from "@aspenjs/runtime/internal/fs";
import type { AspenClient } from "../aspen-client.ts";
import type { WriteFile } from "../backup/remote-backup.ts";
import { givenTicket, readOptions, type ConnectOptions, type ConnectParameters } from "./connect-arguments.ts";
import { connectWith } from "./connect-with.ts";
import type { TicketSource } from "./renewed-ticket.ts";

const REMEDY = '"aspen cluster ticket" prints one, and connect() without it uses ASPEN_TICKET or .aspen/ticket';

/**
 * Connects to a running cluster. Without a `ticket` it uses the one in the environment variable `ASPEN_TICKET`, or else
 * the file `.aspen/ticket` that `aspen up` writes in the working directory. `close` ends all connections.
 * @throws AspenError as `connectClient` does
 * @example
 * await using aspen = await connect();
 */
export function connect(
  options?: ConnectOptions & { readonly ticket?: string | TicketSource | undefined },
): Promise<AspenClient>;
/**
 * Connects to the cluster of a client ticket.
 * @param ticket may come from a variable that is not set. That is refused, because another ticket may lead to another
 * cluster. A function is asked for a new ticket whenever the client needs one.
 * @throws AspenError as `connectClient` does
 */
export function connect(ticket: string | TicketSource | undefined, options?: ConnectOptions): Promise<AspenClient>;
export async function connect(...parameters: ConnectParameters): Promise<AspenClient> {
  const options = { ...readOptions(parameters), writeFile };
  if ("ticket" in options) return connectWith(givenTicket(options.ticket, REMEDY), options);
  const { text, source } = await defaultTicket();
  try {
    return await connectWith(text, options);
  } catch (error) {
    if (!(error instanceof AspenError) || error === options.signal?.reason) throw error;
    const { code, message, retryable, details, cause } = error;
    throw new AspenError(code, `${message} (the ticket is from ${source})`, { retryable, details, cause });
  }
}

/** Loaded on demand, because every command of the command line loads this module. */
async function writeFile(...parameters: Parameters<WriteFile>): Promise<void> {
  const { writePrivateOutput } = await import("@aspenjs/runtime/internal/output");
  await writePrivateOutput(...parameters);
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
