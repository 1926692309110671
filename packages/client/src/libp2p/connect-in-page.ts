import { createSystemClock } from "@aspenjs/runtime/system";
import { warn } from "@aspenjs/store-kit/internal";
import type { AspenClient } from "../aspen-client.ts";
import type { LazyClient } from "../lazy/lazy-client.ts";
import { withPrimitives } from "../with-primitives.ts";
import type { ConnectOptions, ConnectParameters, WithAnyLogger } from "./connect-arguments.ts";
import { connectLazilyWith } from "./connect-lazily-with.ts";
import { connectCore } from "./core/connect-in-page.ts";
import { withTicket } from "./page-ticket.ts";
import type { TicketSource } from "./renewed-ticket.ts";

/**
 * Connects to a running cluster over WebSockets. A page has no default ticket, so `ticket` must be given. `close` ends all
 * connections.
 * @throws AspenError as `connect(ticket)` does
 */
export function connect(
  options?: WithAnyLogger<ConnectOptions> & { readonly ticket?: string | TicketSource | undefined },
): Promise<AspenClient>;
/**
 * Connects to the cluster of a client ticket, at its WebSocket addresses.
 * @param ticket a function is asked for a new ticket whenever the client needs one
 * @throws AspenError `unsupported` if the page can dial none of the addresses, `forbidden` if the nodes reject its origin,
 * and as `connectClient` does
 * @example
 * const aspen = await connect(async () => (await fetch("/ticket")).text());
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
 * the next one tries again. A page has no default ticket, so `ticket` must be given.
 */
export function connectLazily(
  options?: WithAnyLogger<ConnectOptions> & { readonly ticket?: string | TicketSource | undefined },
): LazyClient;
/**
 * Returns at once a client that connects to the cluster of this ticket at its first call.
 * @example
 * export const aspen = connectLazily(async () => (await fetch("/ticket")).text());
 */
export function connectLazily(
  ticket: string | TicketSource | undefined,
  options?: WithAnyLogger<ConnectOptions>,
): LazyClient;
export function connectLazily(...parameters: ConnectParameters): LazyClient {
  // These hooks do nothing, because a page stays open whether or not the client has work.
  const attach = () => ({ keepAlive: () => {}, detach: () => {} });
  return connectLazilyWith(parameters, { host: { backgroundClock: createSystemClock(), attach, warn }, withTicket });
}
