import { AspenError } from "@aspenjs/runtime";
import { givenTicket, namesPeers, type OptionsWithTicket } from "./connect-arguments.ts";
import type { TicketSource } from "./renewed-ticket.ts";

const REMEDY = "a page has no default ticket, so let your server issue one and call connect(ticket)";
const RENEWAL = "let your server issue a new one; connect(() => fetchTicket()) asks for one whenever it is needed";

/** Passes the given ticket to `use`. Errors for a missing or expired ticket say how a page gets one. */
export async function withTicket<Result>(
  options: OptionsWithTicket,
  use: (ticket: string | TicketSource) => Promise<Result>,
): Promise<Result> {
  if (namesPeers(options)) {
    throw new AspenError("unsupported", "a page must never hold the cluster secret; let your server issue a ticket");
  }
  try {
    return await use(givenTicket(options.ticket, REMEDY));
  } catch (error) {
    if (!(error instanceof AspenError) || error.details["reason"] !== "expired") throw error;
    const { code, message, retryable, details } = error;
    throw new AspenError(code, `${message}: ${RENEWAL}`, { retryable, details, cause: error });
  }
}
