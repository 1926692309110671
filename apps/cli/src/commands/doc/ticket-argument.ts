import { UsageError } from "@aspenjs/operator/internal";
import { ticketKindOf } from "@aspenjs/protocol";
import { readTicketOf } from "../../arguments/ticket-argument.ts";
import type { Invocation } from "../../invocation/invocation.ts";

/**
 * Reads the ticket of a document from the argument, or from the file, variable or input that it names.
 * @throws UsageError if it is empty, or is a ticket for a cluster
 */
export async function readTicketArgument(invocation: Invocation, argument: string): Promise<string> {
  const ticket = await readTicketOf(invocation, argument);
  if (ticket === "") throw new UsageError('the ticket is empty; "aspen doc share" prints one');
  if (ticketKindOf(ticket) !== undefined) {
    throw new UsageError('this ticket is for a cluster; a document has tickets of its own, from "aspen doc share"');
  }
  return ticket;
}
