import { isAbsolute, join, resolve } from "node:path";
import { decodeTextFile, ifPresent } from "@aspenjs/runtime/internal/fs";
import { readSmallFile } from "./small-file.ts";
import { UsageError } from "../usage-error.ts";

/** The file in the data directory of `aspen up` that holds the ticket of its cluster. */
export const TICKET_FILE_NAME = "ticket";
/** The default data directory of `aspen up`. */
export const DATA_DIRECTORY_DEFAULT = ".aspen";

const VARIABLE_PREFIX = "env:";
/** More than any ticket has. */
const TICKET_BYTES_MAX = 64 * 1_024;

export interface TicketOptions {
  readonly ticket: string | undefined;
  readonly ticketFile: string | undefined;
}

export interface TicketEnvironment {
  readonly variables: Readonly<Record<string, string | undefined>>;
  readonly workingDirectory: string;
  /** Standard input. Left out by a program that needs it for itself. */
  readonly input?: () => AsyncIterable<Uint8Array>;
}

export interface FoundTicket {
  readonly text: string;
  /** For error messages: a ticket from an unexpected source leads to the wrong cluster. */
  readonly source: string;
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
  const variable = plainTicket(environment.variables["ASPEN_TICKET"] ?? "");
  if (variable !== "") return { text: variable, source: "ASPEN_TICKET" };
  const defaultFile = join(DATA_DIRECTORY_DEFAULT, TICKET_FILE_NAME);
  const text = await readTicketFile(join(environment.workingDirectory, defaultFile));
  if (text !== undefined) return { text, source: defaultFile };
  throw new UsageError(
    `no ticket found: use --ticket or --ticket-file, set ASPEN_TICKET, or run "aspen up" in this directory to create ` +
      defaultFile,
  );
}

/**
 * The ticket, of any kind, that an argument holds or names: its text, `@FILE`, `env:VARIABLE`, or `-` for standard input.
 * @throws UsageError when the named place has none
 */
export async function takeTicket(argument: string, environment: TicketEnvironment): Promise<string> {
  if (argument === "-" || argument.startsWith(VARIABLE_PREFIX)) return existingTicket(argument, environment);
  return argument.startsWith("@") ? existingTicket(argument.slice(1), environment) : plainTicket(argument);
}

/**
 * For the options that name a file with a ticket. They take `env:VARIABLE` and `-` too.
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
    if (byteLength > TICKET_BYTES_MAX) throw new UsageError("standard input is too long for a ticket");
    chunks.push(chunk);
  }
  const text = decodeTextFile(Buffer.concat(chunks));
  if (text === undefined) throw new UsageError("standard input is not text in UTF-8 or UTF-16");
  const ticket = plainTicket(text);
  if (ticket !== "") return ticket;
  throw new UsageError("the ticket is empty: standard input has no text");
}

/**
 * A ticket that was copied from a terminal may have line breaks. One that was scanned from a QR code is in upper case,
 * which makes the code smaller.
 */
function plainTicket(text: string): string {
  const ticket = text.replaceAll(/\s*[\r\n]\s*/g, "").trim();
  return /^[A-Z2-7]+$/.test(ticket) ? ticket.toLowerCase() : ticket;
}

async function readTicketFile(path: string): Promise<string | undefined> {
  const text = await ifPresent(readSmallFile(path, TICKET_BYTES_MAX));
  return text === undefined ? undefined : plainTicket(text);
}
