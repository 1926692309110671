import type { Transport } from "@aspenjs/ports";
import { SILENT_LOGGER, type Clock } from "@aspenjs/runtime";
import { bindCallbacks, outsideContext } from "@aspenjs/runtime/internal";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import type { ClientTransportOptions } from "@aspenjs/transport/client";
import { createCallingTransport } from "@aspenjs/transport/internal/client";
import type { CoreClient } from "../aspen-client.ts";
import type { WriteFile } from "../backup/remote-backup.ts";
import { connectCoreClient, type ConnectClientOptions } from "../connect-client.ts";
import type { StartContext } from "../lazy/lazy-client.ts";
import type { ConnectOptions } from "./connect-arguments.ts";
import { RenewedTicket, type TicketSource } from "./renewed-ticket.ts";

/**
 * Allows every peer. That is safe because the client listens nowhere, so only nodes that it has dialed can reach it.
 */
const GATE = { mayConnect: () => true, mayUse: () => true };

/** Starts a transport, and connects a client that owns it. */
export async function connectWith(
  ticket: string | TicketSource,
  options: ConnectOptions & { readonly writeFile?: WriteFile },
): Promise<CoreClient> {
  const clock = createSystemClock();
  const bound = bindCallbacks({ ticket, ...(options.logger && { logger: options.logger }) });
  const access = await outsideContext(() => startTransport(bound.ticket, { ...options, ...bound }, clock));
  return connectCoreClient({ ...options, ...access, clock, random: createSystemRandom(), ownsTransport: true });
}

/**
 * Fetches the ticket if it is a function, and starts the transport. The built-in one uses WebSockets under the export
 * condition `browser`.
 */
export async function startTransport(
  ticket: string | TicketSource,
  options: ConnectOptions,
  clock: Clock,
  background?: ClientTransportOptions["background"],
): Promise<Pick<ConnectClientOptions, "ticket" | "transport">> {
  const given = typeof ticket === "string" ? ticket : await RenewedTicket.fetch(ticket, clock, options);
  const transport = await startedTransport(options, clock, background);
  return typeof given === "string"
    ? { ticket: given, transport }
    : { ticket: () => given.text, transport: given.renewingOn(transport) };
}

export async function startedTransport(
  options: ConnectOptions,
  clock: Clock,
  background?: ClientTransportOptions["background"],
): Promise<Transport> {
  const { logger } = options;
  const logging = logger === undefined ? {} : { logger };
  const transport = await (options.transport === undefined
    ? createCallingTransport({ gate: GATE, clock, background, ...logging })
    : options.transport({ gate: GATE, clock, random: createSystemRandom(), logger: logger ?? SILENT_LOGGER }));
  await transport.start();
  return transport;
}

/** Makes one start of a lazy client, over the ticket and the transport that `find` returns. */
export async function connectRoute(
  options: ConnectOptions,
  context: StartContext,
  find: (signal: AbortSignal) => Promise<Pick<ConnectClientOptions, "ticket" | "transport">>,
): Promise<{ stop(): Promise<void> }> {
  const signal = options.signal ? AbortSignal.any([options.signal, context.signal]) : context.signal;
  const route = await find(signal);
  const stop = (): Promise<void> => route.transport.stop();
  try {
    await context.connect(route, signal);
  } catch (error) {
    await stop();
    throw error;
  }
  return { stop };
}
