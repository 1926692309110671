import type { CoreClient } from "../../aspen-client.ts";
import { writeFileOnDemand as writeFile } from "../../system/write-file.ts";
import {
  namesPeers,
  readOptions,
  type ConnectOptions,
  type ConnectParameters,
  type PeerConnectOptions,
  type WithAnyLogger,
} from "../connect-arguments.ts";
import { connectToPeers } from "../connect-to-peers.ts";
import { connectWith } from "../connect-with.ts";
import { withTicket } from "../default-ticket.ts";
import type { TicketSource } from "../renewed-ticket.ts";

/**
 * Connects a client without primitives to a running cluster. Without a `ticket` it uses the one in the environment
 * variable `ASPEN_TICKET`, or else the file `.aspen/ticket`.
 * @throws AspenError as `connect` of the full client does
 */
export function connect(
  options?: WithAnyLogger<ConnectOptions> & { readonly ticket?: string | TicketSource | undefined },
): Promise<CoreClient>;
/** Connects a client without primitives by the peers and the secret of its cluster. */
export function connect(options: WithAnyLogger<PeerConnectOptions>): Promise<CoreClient>;
/**
 * Connects a client without primitives to the cluster of a client ticket.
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
  const options = { ...readOptions(parameters), writeFile };
  if (namesPeers(options)) return connectToPeers(options);
  return withTicket(options, (ticket) => connectWith(ticket, options));
}
