/**
 * Finds the ticket of an operator, and reads the files that nodes write for operators.
 * @packageDocumentation
 */
export { parseNodeFile, readNodeArgument, readNodeFile, recordOf } from "./node-file.ts";
export { readSmallFile } from "./small-file.ts";
export { DATA_DIRECTORY_DEFAULT, findTicket, loadTicket, takeTicket, TICKET_FILE_NAME } from "./ticket-source.ts";

export type { NodeFile } from "./node-file.ts";
export type { FoundTicket, TicketEnvironment, TicketOptions } from "./ticket-source.ts";
