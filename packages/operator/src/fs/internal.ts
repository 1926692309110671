// For the other packages of Aspen. Any release may change or remove these names.
export { parseNodeFile, readNodeArgument, readNodeFile, recordOf, type NodeFile } from "./node-file.ts";
export { readSmallFile } from "./small-file.ts";
export {
  DATA_DIRECTORY_DEFAULT,
  findTicket,
  loadTicket,
  takeTicket,
  TICKET_FILE_NAME,
  type FoundTicket,
  type TicketEnvironment,
} from "./ticket-source.ts";
