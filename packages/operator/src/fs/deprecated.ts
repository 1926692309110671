// Earlier releases exported these names from `@aspenjs/operator/fs`.
export type { /** @deprecated Internal. */ NodeFile } from "./node-file.ts";
export { /** @deprecated Internal. */ parseNodeFile } from "./node-file.ts";
export { /** @deprecated Internal. */ readNodeArgument } from "./node-file.ts";
export { /** @deprecated Internal. */ readNodeFile } from "./node-file.ts";
export { /** @deprecated Internal. */ recordOf } from "./node-file.ts";
export { /** @deprecated Internal. */ readSmallFile } from "./small-file.ts";
export { /** @deprecated Internal. */ DATA_DIRECTORY_DEFAULT } from "./ticket-source.ts";
export { /** @deprecated Internal. */ findTicket } from "./ticket-source.ts";
export type { /** @deprecated Internal. */ FoundTicket } from "./ticket-source.ts";
export { /** @deprecated Internal. */ TICKET_FILE_NAME } from "./ticket-source.ts";
export type { /** @deprecated Internal. */ TicketEnvironment } from "./ticket-source.ts";
export type { /** @deprecated Internal. */ TicketOptions } from "./ticket-source.ts";
