import type { CoreClient } from "../../aspen-client.ts";
import { readOptions, type ConnectOptions, type ConnectParameters, type WithAnyLogger } from "../connect-arguments.ts";
import { connectWith } from "../connect-with.ts";
import { withTicket } from "../page-ticket.ts";
import type { TicketSource } from "../renewed-ticket.ts";

/**
 * Connects a client without primitives over WebSockets. A page has no default ticket, so `ticket` must be given.
 * @throws AspenError as `connect` of the full client does
 */
export function connect(
  options?: WithAnyLogger<ConnectOptions> & { readonly ticket?: string | TicketSource | undefined },
): Promise<CoreClient>;
/**
 * Connects a client without primitives to the cluster of a client ticket, at its WebSocket addresses.
 * @param ticket a function is asked for a new ticket whenever the client needs one
 * @throws AspenError as `connect` of the full client does
 */
export function connect(
  ticket: string | TicketSource | undefined,
  options?: WithAnyLogger<ConnectOptions>,
): Promise<CoreClient>;
export function connect(...parameters: ConnectParameters): Promise<CoreClient> {
  return connectCore(parameters);
}

export async function connectCore(parameters: ConnectParameters): Promise<CoreClient> {
  const options = readOptions(parameters);
  return withTicket(options, (ticket) => connectWith(ticket, options));
}
