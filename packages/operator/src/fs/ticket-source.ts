import { isAbsolute, join, resolve } from "node:path";
import {
  DATA_DIRECTORY_DEFAULT,
  findDefaultTicket,
  plainTicket,
  TICKET_FILE_BYTES_MAX,
  TICKET_FILE_NAME,
  type FoundTicket,
} from "@aspenjs/protocol/internal";
import { decodeTextFile, ifPresent } from "@aspenjs/runtime/internal/fs";
import { readSmallFile } from "./small-file.ts";
import { UsageError } from "../usage-error.ts";

export { DATA_DIRECTORY_DEFAULT, TICKET_FILE_NAME, type FoundTicket };

const VARIABLE_PREFIX = "env:";

export interface TicketOptions {
  readonly ticket: string | undefined;
  readonly ticketFile: string | undefined;
}

export interface TicketEnvironment {
  readonly variables: Readonly<Record<string, string | undefined>>;
  readonly workingDirectory: string;
  /** Opens standard input. A program that needs standard input for other data leaves this out. */
  readonly input?: () => AsyncIterable<Uint8Array>;
}

/**
 * Returns the first ticket of `--ticket`, `--ticket-file`, `ASPEN_TICKET`, and the cluster that `aspen up` runs in the
 * working directory.
 * @throws UsageError when there is none
 */
export async function findTicket(options: TicketOptions, environment: TicketEnvironment): Promise<FoundTicket> {
  const { ticket, ticketFile } = options;
  if (ticket !== undefined) return { text: await takeTicket(ticket, environment), source: "--ticket" };
  if (ticketFile !== undefined) {
    return { text: await existingTicket(ticketFile, environment), source: `--ticket-file ${ticketFile}` };
  }
  const found = await findDefaultTicket(environment.variables, (path) =>
    readTicketFile(join(environment.workingDirectory, path)),
  );
  if (found !== undefined) return found;
  throw new UsageError(
    `no ticket found: use --ticket or --ticket-file, set ASPEN_TICKET, give the --data-dir of a running program, ` +
      `or run "aspen up" in this directory to create ` +
      join(DATA_DIRECTORY_DEFAULT, TICKET_FILE_NAME),
  );
}

/**
 * Returns the ticket, of any kind, that an argument gives: as its text, as `@FILE`, as `env:VARIABLE`, or as `-` for
 * standard input.
 * @throws UsageError when the named place has no ticket
 */
export async function takeTicket(argument: string, environment: TicketEnvironment): Promise<string> {
  if (argument === "-" || argument.startsWith(VARIABLE_PREFIX)) return existingTicket(argument, environment);
  return argument.startsWith("@") ? existingTicket(argument.slice(1), environment) : plainTicket(argument);
}

/**
 * Reads the ticket for an option that names a ticket file. Such options also accept `env:VARIABLE`, and `-` for
 * standard input.
 * @returns `undefined` when there is no such file
 * @throws UsageError
 */
export async function loadTicket(place: string, environment: TicketEnvironment): Promise<string | undefined> {
  if (place === "-") return ticketOfInput(environment);
  if (!place.startsWith(VARIABLE_PREFIX)) {
    return readTicketFile(isAbsolute(place) ? place : resolve(environment.workingDirectory, place));
  }
  const name = place.slice(VARIABLE_PREFIX.length);
  const ticket = plainTicket(environment.variables[name] ?? "");
  if (ticket !== "") return ticket;
  throw new UsageError(`the environment variable ${name} has no ticket`);
}

async function existingTicket(place: string, environment: TicketEnvironment): Promise<string> {
  const ticket = await loadTicket(place, environment);
  if (ticket !== undefined) return ticket;
  throw new UsageError(`ticket file ${place} not found`);
}

async function ticketOfInput({ input }: TicketEnvironment): Promise<string> {
  if (input === undefined) throw new UsageError("this program needs standard input itself; use a file or env:VARIABLE");
  const chunks: Uint8Array[] = [];
  let byteLength = 0;
  for await (const chunk of input()) {
    byteLength += chunk.byteLength;
    if (byteLength > TICKET_FILE_BYTES_MAX) throw new UsageError("standard input is too long for a ticket");
    chunks.push(chunk);
  }
  const text = decodeTextFile(Buffer.concat(chunks));
  if (text === undefined) throw new UsageError("standard input is not text in UTF-8 or UTF-16");
  const ticket = plainTicket(text);
  if (ticket !== "") return ticket;
  throw new UsageError("the ticket is empty: standard input has no text");
}

async function readTicketFile(path: string): Promise<string | undefined> {
  const text = await ifPresent(readSmallFile(path, TICKET_FILE_BYTES_MAX));
  return text === undefined ? undefined : plainTicket(text);
}
