/**
 * Adds locks, queues and the other primitives to a client. No other module of the client imports their code, so a bundle
 * that does not reach this one leaves them out.
 */
import { clientPrimitives } from "@aspenjs/coordination/client/internal";
import type { AspenClient, CoreClient } from "./aspen-client.ts";
import { connectCoreClient, createCoreClient, type ConnectClientOptions } from "./connect-client.ts";

/** Changes the given client, and returns it. */
export function withPrimitives(client: CoreClient): AspenClient {
  return Object.assign(client, clientPrimitives(client.store));
}

/**
 * Creates a client, and resolves when a node has accepted its ticket.
 * @throws AspenError `invalid_request` or `unsupported` if the text is not a client ticket, `unauthorized` if every
 * node rejects it, and `timeout` or `unavailable` if no node answers or none can serve the client
 * @example
 * const client = await connectClient({ ticket, transport, clock: createSystemClock(), random: createSystemRandom() });
 */
export async function connectClient(options: ConnectClientOptions): Promise<AspenClient> {
  return withPrimitives(await connectCoreClient(options));
}

/**
 * A client that connects when it is first used. Its calls fail as `connectClient` does.
 * @throws AspenError `invalid_request` or `unsupported` if the text is not a client ticket
 */
export function createClient(options: ConnectClientOptions): AspenClient {
  return withPrimitives(createCoreClient(options));
}
