import { join } from "node:path";
import { AspenError } from "@aspenjs/api";
import { findDefaultTicket, TICKET_FILE_BYTES_MAX, type FoundTicket } from "@aspenjs/protocol/internal";
import { ifPresent, readTextFile, systemErrorCode } from "@aspenjs/runtime/internal/fs";
import type { AspenClient } from "../aspen-client.ts";
import type { LazyClient } from "../lazy/lazy-client.ts";
import { processHost } from "../system/process-host.ts";
import { writeFileOnDemand as writeFile } from "../system/write-file.ts";
import {
  givenTicket,
  readOptions,
  type ConnectOptions,
  type ConnectParameters,
  type OptionsWithTicket,
} from "./connect-arguments.ts";
import { connectLazilyWith } from "./connect-lazily-with.ts";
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
 * @param ticket `undefined`, as from an unset variable, is refused, because the default ticket may lead to another
 * cluster. A function is asked for a new ticket whenever the client needs one.
 * @throws AspenError as `connectClient` does
 */
export function connect(ticket: string | TicketSource | undefined, options?: ConnectOptions): Promise<AspenClient>;
export async function connect(...parameters: ConnectParameters): Promise<AspenClient> {
  const options = { ...readOptions(parameters), writeFile };
  return withTicket(options, (ticket) => connectWith(ticket, options));
}

/**
 * Returns at once a client that connects at its first call, as `connect` does. If that fails, the calls that wait get the error, and
 * the next one tries again. It keeps the process alive only while it has work, so a script need not close it.
 * @example
 * export const aspen = connectLazily();
 */
export function connectLazily(
  options?: ConnectOptions & { readonly ticket?: string | TicketSource | undefined },
): LazyClient;
/**
 * Returns at once a client that connects to the cluster of this ticket at its first call. If the ticket is missing or
 * wrong, that call fails.
 */
export function connectLazily(ticket: string | TicketSource | undefined, options?: ConnectOptions): LazyClient;
export function connectLazily(...parameters: ConnectParameters): LazyClient {
  return connectLazilyWith(parameters, { host: processHost(), writeFile, withTicket });
}

async function withTicket<Result>(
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
