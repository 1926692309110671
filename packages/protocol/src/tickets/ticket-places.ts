/** Where the command line and `connect` look for a ticket when they are given none. */

/** The default data directory of `aspen up`. */
export const DATA_DIRECTORY_DEFAULT = ".aspen";
/** The name of the file that holds the cluster's ticket, in the data directory of `aspen up` or of an embedded node. */
export const TICKET_FILE_NAME = "ticket";
/** The size limit for reading a ticket file. It is more than the longest ticket needs. */
export const TICKET_FILE_BYTES_MAX = 64 * 1_024;

export interface FoundTicket {
  readonly text: string;
  /**
   * Where the ticket was found. Errors name it, because a ticket from an unexpected source leads to the wrong cluster.
   */
  readonly source: string;
}

/**
 * The ticket in `ASPEN_TICKET`, else that of the cluster that `aspen up` runs in the working directory.
 * @param read gets a relative path, and returns `undefined` if there is no such file
 */
export async function findDefaultTicket(
  variables: Readonly<Record<string, string | undefined>>,
  read: (path: string) => Promise<string | undefined>,
): Promise<FoundTicket | undefined> {
  const variable = plainTicket(variables["ASPEN_TICKET"] ?? "");
  if (variable !== "") return { text: variable, source: "ASPEN_TICKET" };
  const source = `${DATA_DIRECTORY_DEFAULT}/${TICKET_FILE_NAME}`;
  const text = await read(source);
  return text === undefined ? undefined : { text: plainTicket(text), source };
}

/**
 * Normalizes the text of a ticket. It removes the line breaks of a ticket that was copied from a terminal, and lowers
 * the case of a ticket from a QR code, where upper case makes the code smaller.
 */
export function plainTicket(text: string): string {
  const lines = text.split(/[\r\n]/);
  const ticket = lines.map((line) => line.trim()).join("");
  return /^[A-Z2-7]+$/.test(ticket) ? ticket.toLowerCase() : ticket;
}
