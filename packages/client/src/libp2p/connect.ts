import type { AspenClient } from "../aspen-client.ts";
import type { LazyClient } from "../lazy/lazy-client.ts";
import { processHost } from "../system/process-host.ts";
import { writeFileOnDemand as writeFile } from "../system/write-file.ts";
import { withPrimitives } from "../with-primitives.ts";
import type { ConnectOptions, ConnectParameters, PeerConnectOptions, WithAnyLogger } from "./connect-arguments.ts";
import { connectLazilyWith } from "./connect-lazily-with.ts";
import { lazyOptionsForPeers } from "./connect-to-peers.ts";
import { connectCore } from "./core/connect.ts";
import { withTicket } from "./default-ticket.ts";
import type { TicketSource } from "./renewed-ticket.ts";

/**
 * Connects to a running cluster. Without a `ticket` it uses the one in the environment variable `ASPEN_TICKET`, or else
 * the file `.aspen/ticket` that `aspen up` writes in the working directory. `close` ends all connections.
 * @throws AspenError as `connectClient` does
 * @example
 * await using aspen = await connect();
 */
export function connect(
  options?: WithAnyLogger<ConnectOptions> & { readonly ticket?: string | TicketSource | undefined },
): Promise<AspenClient>;
/**
 * Connects a worker or a script by the peers and the secret that the instances give to `open`. Without `deadlineMs`, it
 * waits for as long as they are forming their cluster.
 * @throws AspenError `unauthorized` if the nodes have another secret, `conflict` if they are of several clusters, and
 * `unavailable` at the deadline
 * @example
 * const aspen = await connect({ peers: ["app:7600"], secret: process.env.ASPEN_SECRET });
 */
export function connect(options: WithAnyLogger<PeerConnectOptions>): Promise<AspenClient>;
/**
 * Connects to the cluster of a client ticket.
 * @param ticket `undefined`, as from an unset variable, is rejected, because the default ticket may lead to another
 * cluster. A function is asked for a new ticket whenever the client needs one.
 * @throws AspenError as `connectClient` does
 */
export function connect(
  ticket: string | TicketSource | undefined,
  options?: WithAnyLogger<ConnectOptions>,
): Promise<AspenClient>;
export async function connect(...parameters: ConnectParameters): Promise<AspenClient> {
  return withPrimitives(await connectCore(parameters));
}

/**
 * Returns at once a client that connects at its first call, as `connect` does. If that fails, the calls that wait get the error, and
 * the next one tries again. It keeps the process alive only while it has work, so a script need not close it.
 * @example
 * export const aspen = connectLazily();
 */
export function connectLazily(
  options?: WithAnyLogger<ConnectOptions> & { readonly ticket?: string | TicketSource | undefined },
): LazyClient;
/** Returns at once a client that connects by the peers and the secret of its cluster at its first call. */
export function connectLazily(options: WithAnyLogger<PeerConnectOptions>): LazyClient;
/**
 * Returns at once a client that connects to the cluster of this ticket at its first call. If the ticket is missing or
 * wrong, that call fails.
 */
export function connectLazily(
  ticket: string | TicketSource | undefined,
  options?: WithAnyLogger<ConnectOptions>,
): LazyClient;
export function connectLazily(...parameters: ConnectParameters): LazyClient {
  return connectLazilyWith(parameters, { host: processHost(), writeFile, withTicket, forPeers: lazyOptionsForPeers });
}
